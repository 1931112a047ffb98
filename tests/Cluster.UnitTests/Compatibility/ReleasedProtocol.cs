using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Cluster.UnitTests.Compatibility;

/// <summary>The protocol of a release: what its programs understand, and what people's programs are compiled from.</summary>
internal sealed class ReleasedProtocol(FileDescriptorSet files)
{
    public FileDescriptorSet Files { get; } = files;

    private Dictionary<string, DescriptorProto> Messages { get; } = MessagesOf(files);

    private Dictionary<string, EnumDescriptorProto> Enums { get; } = EnumsOf(files);

    /// <summary>Names that are not on the wire, but in programs and in JSON.</summary>
    public IEnumerable<string> RenamedIn(FileDescriptorSet newer)
    {
        Dictionary<string, DescriptorProto> messages = MessagesOf(newer);
        Dictionary<string, EnumDescriptorProto> enums = EnumsOf(newer);
        return
        [
            .. from message in Messages
               where messages.ContainsKey(message.Key)
               from field in message.Value.Field
               let now = messages[message.Key].Field.FirstOrDefault(other => other.Number == field.Number)
               where now is not null && now.Name != field.Name
               select $"{message.Key[1..]}.{field.Name} is called {now.Name}",
            .. from type in Enums
               where enums.ContainsKey(type.Key)
               from value in type.Value.Value
               let now = enums[type.Key].Value.FirstOrDefault(other => other.Number == value.Number)
               where now is not null && now.Name != value.Name
               select $"{type.Key[1..]}.{value.Name} is called {now.Name}",
        ];
    }

    /// <summary>The first field or value in a message that the release does not know, by its path; null: it reads all of it.</summary>
    /// <param name="type">Such as <c>.cluster.storage.v1.Entry</c>.</param>
    public string? FindUnknown(string type, ReadOnlySpan<byte> bytes)
    {
        using CodedInputStream input = new(bytes.ToArray());
        for (uint tag; (tag = input.ReadTag()) != 0;)
        {
            int number = WireFormat.GetTagFieldNumber(tag);
            if (Messages[type].Field.FirstOrDefault(known => known.Number == number) is not { } field) return $"{type[1..]}: field {number}";
            bool isMessage = field.Type == FieldDescriptorProto.Types.Type.Message, isEnum = field.Type == FieldDescriptorProto.Types.Type.Enum;
            if (isMessage && FindUnknown(field.TypeName, input.ReadBytes().Span) is { } inner) return inner;
            if (isEnum && FindUnknownValue(field, input, WireFormat.GetTagWireType(tag)) is { } value)
                return $"{type[1..]}.{field.Name}: value {value}";
            if (!isMessage && !isEnum) input.SkipLastField();
        }

        return null;
    }

    private int? FindUnknownValue(FieldDescriptorProto field, CodedInputStream input, WireFormat.WireType type)
    {
        using CodedInputStream values = type == WireFormat.WireType.Varint ? new(VarintOf(input.ReadEnum())) : new(input.ReadBytes().ToByteArray());
        while (!values.IsAtEnd)
        {
            int value = values.ReadEnum();
            if (Enums[field.TypeName].Value.All(known => known.Number != value)) return value;
        }

        return null;
    }

    private static byte[] VarintOf(int value)
    {
        byte[] bytes = new byte[CodedOutputStream.ComputeEnumSize(value)];
        using CodedOutputStream output = new(bytes);
        output.WriteEnum(value);
        return bytes;
    }

    private static Dictionary<string, DescriptorProto> MessagesOf(FileDescriptorSet set)
    {
        Dictionary<string, DescriptorProto> found = new(StringComparer.Ordinal);
        foreach (FileDescriptorProto file in set.File) Add(file.MessageType, $".{file.Package}");
        return found;

        void Add(IEnumerable<DescriptorProto> messages, string path)
        {
            foreach (DescriptorProto message in messages)
            {
                found.Add($"{path}.{message.Name}", message);
                Add(message.NestedType, $"{path}.{message.Name}");
            }
        }
    }

    private static Dictionary<string, EnumDescriptorProto> EnumsOf(FileDescriptorSet set) => new(
        [
            .. set.File.SelectMany(file => file.EnumType.Select(type => KeyValuePair.Create($".{file.Package}.{type.Name}", type))),
            .. MessagesOf(set).SelectMany(message => message.Value.EnumType.Select(type => KeyValuePair.Create($"{message.Key}.{type.Name}", type))),
        ],
        StringComparer.Ordinal);
}

using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Checks every field of a message against <see cref="FieldTable"/>. It reads the encoded message, which has exactly the
/// fields that are set, including those that this version does not know.
/// </summary>
internal static class FieldAllowlist
{
    public static ClusterError? Check(IMessage message, bool allowsHost) =>
        Check(message.ToByteString(), message.Descriptor, allowsHost, path: "");

    private static ClusterError? Check(ByteString encoded, MessageDescriptor type, bool allowsHost, string path)
    {
        MessageFields? fields = FieldTable.Messages.GetValueOrDefault(type.Name);
        using CodedInputStream input = encoded.CreateCodedInput();
        while (input.ReadTag() is var tag and not 0)
        {
            int number = WireFormat.GetTagFieldNumber(tag);
            FieldDescriptor? field = type.FindFieldByNumber(number);
            if (field is null)
            {
                return Denial.Of($"field {number} of {type.Name} is unknown to this manager, and cannot be checked");
            }

            if (CheckField(fields, field.Name, path + field.Name, allowsHost) is { } denied)
            {
                return denied;
            }

            bool isNested =
                field is { FieldType: FieldType.Message, IsMap: false }
                && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited;
            if (!isNested)
            {
                input.SkipLastField();
            }
            else if (Check(input.ReadBytes(), field.MessageType, allowsHost, $"{path}{field.Name}.") is { } inside)
            {
                return inside;
            }
        }

        return null;
    }

    private static ClusterError? CheckField(MessageFields? fields, string name, string path, bool allowsHost)
    {
        if (fields?.Allowed.Contains(name) == true)
        {
            return null;
        }

        if (fields?.OfHost.Contains(name) == true)
        {
            return allowsHost ? null : Denial.OfHost($"the field {path}");
        }

        return Denial.Of($"the field {path} is only for identities without a scope");
    }
}

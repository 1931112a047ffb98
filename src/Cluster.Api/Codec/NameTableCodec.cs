using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Cluster.Api.Codec;

/// <summary>Encodes what a node's name server needs to resolve the names of its networks.</summary>
public static class NameTableCodec
{
    public static ByteString Encode(
        IEnumerable<NetworkAssignment> networks,
        IEnumerable<ServiceEndpoint> services,
        IEnumerable<TaskEndpoint> tasks
    )
    {
        V1.NameTable table = new();
        foreach (NetworkAssignment network in networks)
        {
            table.Networks[network.Id.ToString()] = network.ToProto();
        }

        foreach (ServiceEndpoint service in services)
        {
            table.Services[service.Id.ToString()] = service.ToProto();
        }

        foreach (TaskEndpoint task in tasks)
        {
            table.Tasks[task.Id.ToString()] = task.ToProto();
        }

        return table.ToByteString();
    }

    /// <summary>Each list is sorted by id.</summary>
    /// <exception cref="CodecException">A field is malformed.</exception>
    public static (
        ValueList<NetworkAssignment> Networks,
        ValueList<ServiceEndpoint> Services,
        ValueList<TaskEndpoint> Tasks
    ) Decode(ByteString bytes)
    {
        V1.NameTable table = V1.NameTable.Parser.ParseFrom(bytes);
        return (
            Read(table.Networks, static (V1.NetworkAssignment network, NetworkId id) => network.ToModel(id)),
            Read(table.Services, static (V1.ServiceEndpoint service, ServiceId id) => service.ToModel(id)),
            Read(table.Tasks, static (V1.TaskEndpoint task, TaskId id) => task.ToModel(id, needsNode: false))
        );
    }

    private static ValueList<TModel> Read<TProto, TId, TModel>(
        MapField<string, TProto> protos,
        Func<TProto, TId, TModel> read
    )
        where TId : struct, ITypedId<TId> =>
        protos
            .Select(static item => (Id: FieldReader.RequiredId<TId>(item.Key, "id"), Proto: item.Value))
            .OrderBy(static item => item.Id)
            .Select(item => read(item.Proto, item.Id))
            .ToValueList();
}

using Cluster.Agent.Networking;
using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Network.NameServer;

/// <summary>A change to what a name server serves, or all that it serves.</summary>
internal sealed record NameServerUpdate
{
    /// <summary>The encoded names of the cluster's networks. Null leaves them as they are.</summary>
    public ByteString? ClusterNames { get; init; }

    /// <summary>The encoded names of this machine's own networks. Null leaves them as they are.</summary>
    public ByteString? LocalNames { get; init; }

    public IReadOnlyList<TaskId> Removed { get; init; } = [];

    public IReadOnlyList<ServedTask> Added { get; init; } = [];

    /// <summary>Identifies the name server's binary. Only the name server sets it.</summary>
    public string Program { get; init; } = "";

    public static ByteString EncodeNames(NetworkTable table) =>
        NameTableCodec.Encode(table.Networks, table.Services, table.Tasks);

    public static NetworkTable DecodeNames(ByteString names)
    {
        (ValueList<NetworkAssignment> networks, ValueList<ServiceEndpoint> services, ValueList<TaskEndpoint> tasks) =
            NameTableCodec.Decode(names);
        return new NetworkTable(networks, services, tasks);
    }
}

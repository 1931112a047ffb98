using System.Collections.Immutable;
using Cluster.Agent.Networking;
using Google.Protobuf;

namespace Cluster.Network.NameServer;

/// <summary>All that a name server serves. A table is null until it is known. Immutable.</summary>
internal sealed record NameServerState(
    NetworkTable? ClusterNames,
    NetworkTable? LocalNames,
    ImmutableDictionary<TaskId, ServedTask> Tasks
)
{
    public static readonly NameServerState Empty = new(null, null, ImmutableDictionary<TaskId, ServedTask>.Empty);

    /// <summary>Returns the state of a name server that has introduced itself with this update.</summary>
    public static NameServerState Of(NameServerUpdate all) =>
        new(
            all.ClusterNames is { } cluster ? NameServerUpdate.DecodeNames(cluster) : null,
            all.LocalNames is { } local ? NameServerUpdate.DecodeNames(local) : null,
            all.Added.ToImmutableDictionary(static task => task.Id)
        );

    /// <summary>Returns the update that leads from the earlier state to this one.</summary>
    public NameServerUpdate Since(NameServerState before) =>
        new()
        {
            ClusterNames = EncodeIfChanged(before.ClusterNames, ClusterNames),
            LocalNames = EncodeIfChanged(before.LocalNames, LocalNames),
            Removed = [.. before.Tasks.Keys.Where(taskId => !Tasks.ContainsKey(taskId))],
            Added = [.. Tasks.Values.Where(task => task != before.Tasks.GetValueOrDefault(task.Id))],
        };

    private static ByteString? EncodeIfChanged(NetworkTable? before, NetworkTable? after) =>
        after is null || after == before ? null : NameServerUpdate.EncodeNames(after);
}

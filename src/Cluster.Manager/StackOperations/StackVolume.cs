using Cluster.Model.StackSnapshots;

namespace Cluster.Manager.StackOperations;

/// <summary>A local volume that a stack mounts, on a node that has its live data.</summary>
/// <param name="Name">The name on the node, with placeholders filled in.</param>
/// <param name="Node">A volume of a global service has an entry for each node.</param>
/// <param name="Services">The services of the stack that mount it.</param>
/// <param name="OtherServices">The services outside the stack that mount it.</param>
internal sealed record StackVolume(
    string Name,
    V1.NodeVolumes Node,
    IReadOnlyList<string> Services,
    IReadOnlyList<string> OtherServices
)
{
    /// <summary>Whether no service of the stack can write to it.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Null if the node no longer has it.</summary>
    public V1.Volume? Listed => Node.Volumes.FirstOrDefault(one => one.Name == Name);

    /// <summary>The id of the data, which moves and restores keep. Empty if the node runs an older version.</summary>
    public string DataId => Listed?.Identity?.Id ?? "";

    /// <summary>Whether the volume is outside the pool, so that a snapshot copies all its files.</summary>
    public bool NeedsFullCopy => Node.Unprepared.Contains(Name);

    /// <summary>Returns the snapshot, if the volume had it when its node was queried.</summary>
    public V1.NodeSnapshot? Find(string snapshot) =>
        Node.Snapshots.FirstOrDefault(one => one.Volume == Name && one.Name == snapshot);

    public SnapshotVolume ToSaved() => new(Name, Node.NodeName, DataId);

    public override string ToString() => $"volume {Name} on {Node.NodeName}";
}

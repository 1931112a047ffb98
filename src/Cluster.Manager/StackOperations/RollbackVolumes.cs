using Cluster.Manager.Api;
using Cluster.Model.StackSnapshots;

namespace Cluster.Manager.StackOperations;

/// <summary>The volumes that a rollback with data replaces.</summary>
internal sealed class RollbackVolumes
{
    private readonly IReadOnlyList<V1.NodeVolumes> _nodes;
    private readonly string _snapshot;

    /// <exception cref="Grpc.Core.RpcException">A volume is unavailable, or is not the one of which the snapshot was taken.</exception>
    public RollbackVolumes(StackVolumes found, StackSnapshot target)
    {
        _nodes = found.Nodes;
        _snapshot = target.Name;
        All = [.. target.Volumes.Select(saved => Locate(found, saved))];
        Unchanged = [.. found.Volumes.Where(static volume => !volume.IsReadOnly).Except(All)];
        Skipped = found.Skipped;
    }

    public IReadOnlyList<StackVolume> All { get; }

    /// <summary>The other volumes that the stack writes to.</summary>
    public IReadOnlyList<StackVolume> Unchanged { get; }

    public IReadOnlyList<string> Skipped { get; }

    /// <summary>Refuses the rollback unless each volume has the snapshot. A failover takes none along, and a move may have left one.</summary>
    public void RequireSnapshots()
    {
        if (All.FirstOrDefault(volume => volume.Find(_snapshot) is null) is not { } without)
        {
            return;
        }

        // Each node has its own volume of a global service.
        IEnumerable<V1.NodeVolumes> others = _nodes.Where(node =>
            !All.Any(volume => volume.Name == without.Name && volume.Node == node)
        );
        if (others.FirstOrDefault(node => (without with { Node = node }).Find(_snapshot) is not null) is { } former)
        {
            throw Replies.Unmet(
                $"volume {without.Name} is on {without.Node.NodeName} now, but its snapshot is on {former.NodeName}: "
                    + $"first run 'cluster volume move {without.Name} {former.NodeName}'"
            );
        }

        string silent = string.Join(
            ", ",
            others.Where(static node => node.Error.Length > 0).Select(static node => node.NodeName)
        );
        string otherwise = silent.Length > 0 ? $", or is on a node that does not respond: {silent}" : "";
        throw Replies.Unmet($"snapshot {_snapshot} of {without} was removed{otherwise}");
    }

    private static StackVolume Locate(StackVolumes found, SnapshotVolume saved)
    {
        V1.NodeVolumes? node = found.Nodes.FirstOrDefault(one => one.NodeName == saved.Node);
        if (node is not { Error.Length: 0 })
        {
            throw Replies.Unmet(
                $"the snapshot of volume {saved.Name} is on node {saved.Node}, but {node?.Error ?? "it is not in the cluster"}"
            );
        }

        StackVolume[] used = [.. found.Volumes.Where(one => one.Name == saved.Name)];
        StackVolume? volume = used.FirstOrDefault(one => one.Node == node);
        if (volume is null && used.Length > 0)
        {
            throw Replies.Unmet($"the stack now uses {used[0]}, but the snapshot is of the one on {saved.Node}");
        }

        // The current revision may no longer mount it.
        volume ??= new StackVolume(saved.Name, node, [], []);
        return volume.DataId == saved.DataId
            ? volume
            : throw Replies.Unmet($"{volume} was removed or replaced by another since the snapshot");
    }
}

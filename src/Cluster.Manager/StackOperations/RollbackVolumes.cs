using Cluster.Manager.Api;
using Cluster.Model.StackSnapshots;

namespace Cluster.Manager.StackOperations;

/// <summary>The volumes that a rollback with data replaces.</summary>
internal sealed class RollbackVolumes
{
    /// <exception cref="Grpc.Core.RpcException">A volume is unavailable, or is not the one of which the snapshot was taken.</exception>
    public RollbackVolumes(StackVolumes found, StackSnapshot target)
    {
        All = [.. target.Volumes.Select(saved => Locate(found, saved))];
        Unchanged = [.. found.Volumes.Where(static volume => !volume.IsReadOnly).Except(All)];
        Skipped = [.. found.Skipped.Where(static one => !one.Mount.ReadOnly)];
    }

    public IReadOnlyList<StackVolume> All { get; }

    /// <summary>The other volumes that the stack writes to.</summary>
    public IReadOnlyList<StackVolume> Unchanged { get; }

    public IReadOnlyList<SkippedMount> Skipped { get; }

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

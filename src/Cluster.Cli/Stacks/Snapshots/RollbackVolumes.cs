using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>The volumes that a rollback with data replaces, with the checks that only their nodes can make.</summary>
internal sealed class RollbackVolumes
{
    /// <exception cref="CliException">A volume is unavailable, or is not the one of which the snapshot was taken.</exception>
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

    public static async Task<RollbackVolumes> FindAsync(DaemonConnection daemon, Stack stack, CancellationToken ct) =>
        new(await StackVolumes.FindAsync(daemon, stack.Name, planned: [], ct), stack.DataRollback.Target);

    /// <summary>Reads the snapshot of each volume, and compares it with its checksums.</summary>
    public async Task RequireSoundAsync(string snapshot, CancellationToken ct)
    {
        foreach (StackVolume volume in All)
        {
            SnapshotVerdict verdict = await volume.VerifyAsync(snapshot, ct)
                ?? throw new CliException($"snapshot {snapshot} of {volume} was removed");
            if (verdict.Condition is SnapshotCondition.Damaged or SnapshotCondition.Unspecified)
            {
                throw new CliException($"snapshot {snapshot} of {volume} is damaged or unreadable: {verdict.Detail}");
            }
        }
    }

    /// <summary>Closes each volume for a moment, which a node refuses while a standalone container uses it.</summary>
    public async Task RequireReplaceableAsync(TimeProvider time, CancellationToken ct)
    {
        foreach (StackVolume volume in All)
        {
            VolumeRequest close = new() { Action = VolumeAction.Close, Volume = volume.Name };
            await using HeldVolumeCall call = new(volume.Node, close, time);
            await call.ReadAsync(ct);
        }
    }

    private static StackVolume Locate(StackVolumes found, SnapshotVolume saved)
    {
        VolumeNode? node = found.Nodes.FirstOrDefault(one => one.Name == saved.Node);
        if (node is not { Found.Error.Length: 0 })
        {
            throw new CliException(
                $"the snapshot of volume {saved.Name} is on node {saved.Node}, but {node?.Found.Error ?? "it is not in the cluster"}"
            );
        }

        StackVolume[] used = [.. found.Volumes.Where(one => one.Name == saved.Name)];
        StackVolume? volume = used.FirstOrDefault(one => one.Node == node);
        if (volume is null && used.Length > 0)
        {
            throw new CliException($"the stack now uses {used[0]}, but the snapshot is of the one on {saved.Node}");
        }

        // The current revision may no longer mount it.
        volume ??= new StackVolume(saved.Name, node, [], []);
        return volume.DataId == saved.DataId
            ? volume
            : throw new CliException($"{volume} was removed or replaced by another since the snapshot");
    }
}

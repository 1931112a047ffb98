using Cluster.Control.Clones;
using Cluster.Control.Volumes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Volumes;
using Cluster.Model.Clones;
using Cluster.Model.Objects;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Clones;

/// <summary>
/// While this manager leads, has the nodes delete the volumes of removed clones. It deletes only a volume that has both
/// the clone's prefix and its id as a label, and tries again until none is left.
/// </summary>
internal sealed partial class CloneVolumeRemover(
    ManagerEventLoop control,
    NodeExec nodes,
    VolumeDataService volumes,
    TimeProvider time,
    ILogger<CloneVolumeRemover> logger
)
{
    private const string Actor = "clones";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromMinutes(2);

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await control.Leadership.WhenAsync(static leadership => leadership.IsHere, ct);
            Task changed = control.Committed.Next;
            StackRecord[] due = [.. CloneCleanup.FindDue(control.Committed.Current)];
            await Task.WhenAll(due.Select(clone => CleanAsync(clone, ct)));
            await Task.Delay(Period, time, ct);
            if (due.Length == 0)
            {
                await changed.WaitAsync(ct);
            }
        }
    }

    private async Task CleanAsync(StackRecord clone, CancellationToken ct)
    {
        try
        {
            CloneNames names = new(clone);

            // The copy of an interrupted command may not be reported yet.
            IEnumerable<NodeRecord> holders = control.Committed.Current.Nodes.Where(node =>
                !clone.CloneInfo!.IsStarted || names.MayHaveVolumesOn(node)
            );
            bool[] areClean = await Task.WhenAll(holders.Select(node => CleanAsync(clone, node, ct)));

            // A volume that is moving may be on no node at the moment.
            bool isMoving = control.Committed.Current.Volumes.Any(volume =>
                volume.Move is not null && names.IsOwn(volume.Name)
            );
            if (!isMoving && !areClean.Contains(false))
            {
                await control.SubmitAsync(Actor, tx => CloneCleanup.Finish(tx, clone.Id), ct);
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the edge: a clone must not end the manager
        {
            LogFailed(clone.Name, e.Message);
        }
    }

    /// <summary>Returns whether the node has no volume of the clone, and has reported that.</summary>
    private async Task<bool> CleanAsync(StackRecord clone, NodeRecord node, CancellationToken ct)
    {
        CloneNames names = new(clone);
        V1.NodeVolumes found = await volumes.AskAsync(node, new V1.ListNodeVolumesRequest(), ct);
        if (found.Error.Length > 0)
        {
            return !names.MayHaveVolumesOn(node);
        }

        V1.Volume[] own = [.. found.Volumes.Where(volume => names.IsOwnVolume(volume.Name, volume.Labels))];
        foreach (V1.Volume volume in own.Where(static volume => volume.Containers.Count == 0))
        {
            if (await RemoveAsync(node.Id, volume.Name, ct) is { } error)
            {
                LogFailed(clone.Name, error);
            }
        }

        // An outdated report would refuse the next clone of this name.
        bool isReported = node
            .Description.Inventory.Names.Where(names.IsOwn)
            .All(name => found.Volumes.Any(volume => volume.Name == name));
        return own.Length == 0 && isReported;
    }

    /// <summary>Returns why the volume was not removed, or null.</summary>
    private async Task<string?> RemoveAsync(NodeId node, string volume, CancellationToken ct)
    {
        if (control.Committed.Current.FindVolume(node, volume) is { IsDeleted: false })
        {
            return (await control.SubmitAsync(Actor, tx => VolumeCommands.Remove(tx, volume, node), ct)).Error?.Message;
        }

        using CancellationTokenSource timeout = new(RemovalTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        V1.VolumeRequest request = new() { Action = V1.VolumeAction.Remove, Volume = volume };
        return await nodes.ReadAsync(
            VolumeDataService.StartOf(node, request),
            static (_, _) => Task.CompletedTask,
            either.Token
        );
    }

    [LoggerMessage(LogLevel.Warning, "the volumes of clone {Stack} are not deleted yet: {Reason}")]
    private partial void LogFailed(string stack, string reason);
}

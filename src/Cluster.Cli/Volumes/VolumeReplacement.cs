using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Client.Volumes;
using Grpc.Core;

namespace Cluster.Cli.Volumes;

/// <summary>
/// Replaces the files of a volume that services may be using. The node holds back new containers, and the managers
/// restart the volume's tasks. So the services continue by themselves as soon as this process lets go of the node,
/// however it ends.
/// </summary>
internal sealed class VolumeReplacement(CliContext context, VolumeNode node, string volume)
{
    /// <summary>After this, the replicas are left to catch up by themselves.</summary>
    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromMinutes(2);

    private readonly SortedSet<string> _services = new(StringComparer.Ordinal);
    private ManagedVolume? _replicated;

    /// <summary>Whether the work is maintenance, which obeys the limit on unavailable members. A restore does not.</summary>
    public bool IsPlanned { get; init; }

    private DaemonConnection Daemon => node.Daemon;

    /// <summary>Stops the volume's tasks, runs the work, and lets them start again.</summary>
    public async Task WhileStoppedAsync(Func<Task> work, CancellationToken ct)
    {
        VolumeRequest close = new() { Action = VolumeAction.Close, Volume = volume };
        await using HeldVolumeCall closed = new(node, close, context.Time);
        bool isInUse;
        try
        {
            isInUse = await IsInUseAsync(closed, ct);
        }
        catch (NodeTooOldException)
        {
            // Such a node refuses the work while the volume is in use.
            await work();
            return;
        }

        try
        {
            if (isInUse)
            {
                await RestartTasksAsync(ct);
                await IsInUseAsync(closed, ct);
            }

            await work();
        }
        catch when (_services.Count > 0)
        {
            await context.Error.WriteLineAsync($"starting {string.Join(", ", _services)} again");
            throw;
        }
    }

    /// <summary>Tells the managers that the replicas have the files from before. Must follow every restore at once.</summary>
    public async Task NoteRestoreAsync()
    {
        if (!node.IsInCluster)
        {
            if (node.SnapshotsOf(volume).Any(static one => Model.Volumes.VolumeSnapshotNames.IsCopy(one.Name)))
            {
                await WarnOfFailoverAsync("no manager was asked");
            }

            return;
        }

        NoteVolumeRestoreRequest request = new() { Name = volume, Node = node.Found.NodeId };
        try
        {
            NoteVolumeRestoreResponse response = await Daemon.ChangeAsync(
                _ => Daemon.Control.NoteVolumeRestoreAsync(request, Daemon.Soon(CancellationToken.None)),
                CancellationToken.None
            );
            _replicated = response.Volume;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound || !node.Found.Managed.Contains(volume))
        {
            // The volume has no replicas.
        }
        catch (RpcException e)
        {
            await WarnOfFailoverAsync(RpcErrorText.Of(e));
        }
    }

    /// <summary>Waits until the restarted services and these others run, and the replicas have the new files.</summary>
    public async Task WaitAsync(IEnumerable<string> waitingServices, CancellationToken ct)
    {
        _services.UnionWith(waitingServices);
        if (_services.Count > 0)
        {
            Service[] services =
            [
                .. (await Daemon.ListServicesAsync(ct))
                    .Select(static one => one.Service)
                    .Where(service => service.Job is null && _services.Contains(service.Spec.Name)),
            ];
            await ServiceWaiter.WaitAsync(Daemon, context, isQuiet: false, services, timeout: null, ct);
        }

        await WaitForReplicasAsync(_replicated, timeout: null, ct);
    }

    /// <summary>Waits for the replicas after a restore of which the managers already know.</summary>
    public async Task WaitForReplicasAsync(TimeSpan? timeout, CancellationToken ct)
    {
        var states = await VolumeNode.StatesAsync([node], ct);
        await WaitForReplicasAsync(states.GetValueOrDefault((node.Found.NodeId, volume))?.Volume, timeout, ct);
    }

    private async Task WaitForReplicasAsync(ManagedVolume? replicated, TimeSpan? timeout, CancellationToken ct)
    {
        if (replicated is { Policy.Copies: > 1 })
        {
            await WaitTimeout.WaitAsync(
                context,
                timeout,
                $"to replicate volume {volume}, which cannot fail over until then",
                ending => WaitForReplicaAsync(replicated, ending),
                ct
            );
        }
    }

    private static async Task<bool> IsInUseAsync(HeldVolumeCall closed, CancellationToken ct) =>
        VolumeUsage.Parser.ParseFrom(await closed.ReadAsync(ct)).State == VolumeUsage.Types.State.InUse;

    private Task WarnOfFailoverAsync(string reason) =>
        context.Error.WriteLineAsync(
            $"warning: a failover before the next replication would undo the restore: {reason}"
        );

    private async Task RestartTasksAsync(CancellationToken ct)
    {
        CliException inUse = new($"volume {volume} is in use: stop its containers first");
        if (!node.IsInCluster)
        {
            throw inUse;
        }

        RestartVolumeTasksRequest request = new()
        {
            Name = volume,
            Node = node.Found.NodeId,
            Planned = IsPlanned,
        };
        try
        {
            RestartVolumeTasksResponse response = await Daemon.ChangeAsync(
                _ => Daemon.Control.RestartVolumeTasksAsync(request, Daemon.Soon(ct)),
                ct
            );
            _services.UnionWith(response.Services);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw inUse;
        }

        if (_services.Count == 0)
        {
            throw inUse;
        }

        await context.Error.WriteLineAsync($"stopping {string.Join(", ", _services)} on {node.Name}");
    }

    private async Task WaitForReplicaAsync(ManagedVolume restored, CancellationToken ct)
    {
        await context.Error.WriteLineAsync($"replicating volume {volume}");
        long since = context.Time.GetTimestamp();
        while (true)
        {
            ManagedVolumeState? state = (
                await VolumeMoves.ListAsync(Daemon, new() { Name = volume }, ct)
            )?.FirstOrDefault(one => one.Volume.Id == restored.Id);
            if (state is null || state.Volume.Holders.Any(holder => holder.Copy?.Stamp?.Epoch >= restored.Epoch))
            {
                return;
            }

            bool hasReceiver = state.Volume.Holders.Any(static holder => !holder.Leaving && holder.Error.Length == 0);
            if (!hasReceiver || context.Time.GetElapsedTime(since) > ReplicaTimeout)
            {
                await context.Error.WriteLineAsync(
                    $"warning: volume {volume} cannot fail over until a replica has the restored files; it {state.Copies}"
                );
                return;
            }

            await Task.Delay(VolumeMoves.Period, context.Time, ct);
        }
    }
}

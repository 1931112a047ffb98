using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Model.Time;
using Cluster.Rpc.Server;
using Cluster.Store.Replication;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>
/// Streams each committed change once and in order, from the replica's bounded history. A reader that falls behind the
/// history is told to list again.
/// </summary>
internal sealed class WatchService(ManagerEventLoop control, TimeProvider timeProvider) : Watch.WatchBase
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    public override async System.Threading.Tasks.Task Watch(
        WatchRequest request, IServerStreamWriter<WatchBatch> responseStream, ServerCallContext context)
    {
        WatchEvents events = new(request);
        ClusterTime until = ReadTime(request.UntilTicks, "until_ticks");
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, context.GetStopToken());
        CancellationToken ct = ending.Token;
        WatchBatch start = await StartAsync(request, ct);
        if (request.AfterVersion != 0 || request.SinceTicks != 0) NameFormerNodes(start);
        ulong version = start.Version;
        await responseStream.WriteAsync(start, ct);
        while (true)
        {
            System.Threading.Tasks.Task next = control.Committed.NextAsync(ct);
            bool isOver = !until.IsNone && timeProvider.GetUtcNow() >= until.ToUtc();
            WatchWindow window = control.Core.Replica.WatchFrom(version);
            if (window.Compacted)
            {
                throw new RpcException(new Status(
                    StatusCode.OutOfRange,
                    $"compacted: changes after version {version} are no longer kept; list again and watch from the list's version"));
            }

            foreach (ChangeBatch batch in window.Batches)
            {
                if (!until.IsNone && batch.Time >= until) return;
                version = batch.Version;
                WatchBatch message =
                    new() { Version = batch.Version, ClusterTimeTicks = batch.Time.Ticks, Actor = batch.Actor, Events = { events.Of(batch) } };
                if (message.Events.Count > 0) await responseStream.WriteAsync(message, ct);
            }

            if (!window.Batches.IsEmpty) continue;
            if (isOver) return;
            await (until.IsNone ? next : System.Threading.Tasks.Task.WhenAny(next, DelayUntilAsync(until, ct)));
            ct.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Past changes mention nodes by their ids.</summary>
    private void NameFormerNodes(WatchBatch start)
    {
        foreach (Model.Logs.RemovedNode node in control.Committed.Current.RemovedNodes) start.FormerNodes[node.Key.NodeId.ToString()] = node.Name;
    }

    private async Task<WatchBatch> StartAsync(WatchRequest request, CancellationToken ct)
    {
        ClusterTime since = ReadTime(request.SinceTicks, "since_ticks");
        if (request.AfterVersion != 0)
        {
            if (!since.IsNone) throw Replies.Refused(ErrorKind.Invalid, "since_ticks: allowed without after_version only");
            return new WatchBatch { Version = await ReachedAsync(request.AfterVersion, ct) };
        }

        // Changes acknowledged before the call are not new events, and a watch since a given time needs them applied
        // here first.
        ulong now = (await Replies.Of(() => control.ReadForUserAsync(ct))).Version;
        if (since.IsNone) return new WatchBatch { Version = now };
        ulong start = control.Core.Replica.VersionBefore(since, out bool isComplete);
        return new WatchBatch { Version = start, Incomplete = !isComplete };
    }

    /// <summary>
    /// Checks that the cluster has reached the version. A restore from a backup moves the version back, and a watcher
    /// waiting for a lost version would miss all changes until then.
    /// </summary>
    private async Task<ulong> ReachedAsync(ulong version, CancellationToken ct)
    {
        if (version <= control.Committed.Current.Version) return version;
        ulong now = (await Replies.Of(() => control.ReadForUserAsync(ct))).Version;
        return version <= now
            ? version
            : throw new RpcException(new Status(
                StatusCode.OutOfRange,
                $"after_version: the cluster is at version {now} and has not reached {version}; perhaps it was restored from a backup: "
                    + "list again and watch from the list's version"));
    }

    private System.Threading.Tasks.Task DelayUntilAsync(ClusterTime until, CancellationToken ct)
    {
        TimeSpan left = until.ToUtc() - timeProvider.GetUtcNow();
        return System.Threading.Tasks.Task.Delay(left < TimeSpan.Zero ? TimeSpan.Zero : left > LongestDelay ? LongestDelay : left, timeProvider, ct);
    }

    private static ClusterTime ReadTime(long ticks, string field) =>
        ticks is >= 0 && ticks <= DateTime.MaxValue.Ticks
            ? new ClusterTime(ticks)
            : throw Replies.Refused(ErrorKind.Invalid, $"{field}: {ticks} is not a valid time");
}

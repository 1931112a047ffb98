using Cluster.Model.Parsing;

namespace Cluster.Control.Volumes;

/// <summary>
/// Decides which replicas of one volume are current, from the reports that this leader has received. Lists, metrics
/// and events all use this verdict. Ages are measured on the leader's clock, so a node's wrong clock makes no replica
/// stale, and hides none that is. One owner calls it on the event loop.
/// </summary>
/// <param name="since">When this leader first heard of the volume.</param>
internal sealed class ReplicaMonitor(ClusterTime since)
{
    /// <summary>A replica may be late by its interval, within these limits: snapshot and transfer take time.</summary>
    private static readonly TimeSpan MinSlack = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxSlack = TimeSpan.FromMinutes(30);

    /// <summary>After a change of leader or primary, the nodes get this long to report and to replicate.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeId, Report> _reports = [];

    /// <summary>The primary whose clock was measured, and how far that clock is behind the leader's.</summary>
    private (NodeId Node, TimeSpan Lag) _clock;

    /// <summary>Takes a report of the current epoch.</summary>
    public void Hear(WorkingTransaction view, VolumeRecord volume, NodeId node, VolumeStatus status)
    {
        Report? last = _reports.GetValueOrDefault(node);
        Report report = (last ?? new()) with { Status = status };
        if (status.Copy is not { } copy)
        {
            _reports[node] = report with { IsNew = true };
            return;
        }

        if (copy.Stamp != last?.Status?.Copy?.Stamp)
        {
            // Nodes report every second, so the primary has only just taken a snapshot that its last report lacked.
            bool isJustTaken = node == volume.NodeId && last is not null && copy.Stamp.Epoch == volume.Epoch;
            if (isJustTaken)
            {
                _clock = (node, view.Now - copy.TakenAt);
            }

            report = report with { TakenAt = OnOwnClock(view, volume, copy, view.Now), ArrivedAt = view.Now };
        }

        bool hasCaughtUp = view.Now - report.TakenAt <= MaxAge(volume, isStale: false);
        _reports[node] = report with { IsNew = report.IsNew && !hasCaughtUp };
    }

    public VolumeHealth Judge(StoreView view, VolumeRecord volume, ClusterTime now)
    {
        bool isMissing = _reports.GetValueOrDefault(volume.NodeId) is { Status.IsMissing: true };
        IEnumerable<VolumeHolder> replicas = volume.Holders.Where(static holder => !holder.IsLeaving);
        return new(
            volume,
            HasPrimary: IsUp(view, volume.NodeId) && !isMissing,
            [.. replicas.Select(replica => Judge(view, volume, replica, now))]
        );
    }

    private ReplicaHealth Judge(StoreView view, VolumeRecord volume, VolumeHolder holder, ClusterTime now)
    {
        Report? report = _reports.GetValueOrDefault(holder.NodeId);
        TimeSpan? age = AgeOf(view, volume, holder, report, now);
        ReplicaHealth health = new(holder.NodeId, VolumeTexts.NameOf(view, holder.NodeId), ReplicaState.Current, age);
        if (!IsUp(view, holder.NodeId))
        {
            return Stale(health, "its node is down");
        }

        if (holder.Error.Length > 0)
        {
            return Stale(health, holder.Error);
        }

        // Nodes do not report snapshots that have failed their checksums.
        if (age is null && holder.Copy is not null)
        {
            return Stale(health, "its data is damaged or gone");
        }

        if (age is null)
        {
            return health with { State = ReplicaState.Syncing };
        }

        TimeSpan maxAge = MaxAge(volume, holder.IsStale);
        if (report is not null && age <= maxAge)
        {
            return health;
        }

        // The data of a long first transfer is already old when it arrives, and the next transfer is long too.
        if (report is { IsNew: true } && IsProgressing(report, maxAge, now))
        {
            return health with { State = ReplicaState.Syncing };
        }

        // The stored age lags by minutes, so the last verdict stands until the nodes have had time to report.
        bool isSettling = now < since + Settling || now < volume.Since + Settling;
        if (isSettling && !holder.IsStale)
        {
            return health;
        }

        return Stale(health, report is null ? "its node has not reported it" : DescribeDelay(volume));
    }

    /// <summary>A stale replica must be well within the limit to recover, so that the verdict does not flap.</summary>
    private static TimeSpan MaxAge(VolumeRecord volume, bool isStale)
    {
        TimeSpan interval = volume.Policy.Every;
        TimeSpan slack = new(Math.Clamp(interval.Ticks, MinSlack.Ticks, MaxSlack.Ticks));
        return interval + (isStale ? slack / 2 : slack);
    }

    private TimeSpan? AgeOf(StoreView view, VolumeRecord volume, VolumeHolder holder, Report? report, ClusterTime now)
    {
        if (report is not null)
        {
            return report.Status?.Copy is null ? null : now - report.TakenAt;
        }

        return holder.Copy is { } stored ? now - OnOwnClock(view, volume, stored, now) : null;
    }

    /// <summary>Until this leader has seen the primary take a snapshot, it relies on the node's stored skew.</summary>
    private ClusterTime OnOwnClock(StoreView view, VolumeRecord volume, VolumeCopy copy, ClusterTime now)
    {
        TimeSpan skew = view.GetNode(volume.NodeId)?.Status.ClockSkew ?? TimeSpan.Zero;
        TimeSpan lag = _clock.Node == volume.NodeId ? _clock.Lag : -skew;
        return new(Math.Clamp(copy.TakenAt.Ticks + lag.Ticks, 0, now.Ticks));
    }

    private static bool IsProgressing(Report report, TimeSpan maxAge, ClusterTime now) =>
        report.Status is { Fetching.IsNone: false } || now - report.ArrivedAt <= maxAge;

    private static string DescribeDelay(VolumeRecord volume) =>
        volume.Error.Length > 0
            ? $"the primary cannot replicate: {volume.Error}"
            : $"it is older than the interval of {GoDuration.Format(volume.Policy.Every)} allows";

    private static ReplicaHealth Stale(ReplicaHealth health, string reason) =>
        health with
        {
            State = ReplicaState.Stale,
            Reason = reason,
        };

    private static bool IsUp(StoreView view, NodeId node) => view.GetNode(node) is { Status.State: not NodeState.Down };

    /// <summary>What is known of one node. Times are on the leader's clock, and refer to its newest snapshot.</summary>
    private sealed record Report
    {
        public VolumeStatus? Status { get; init; }

        public ClusterTime TakenAt { get; init; }

        public ClusterTime ArrivedAt { get; init; }

        /// <summary>Whether the node was seen without a snapshot, and has not had a current one since.</summary>
        public bool IsNew { get; init; }
    }
}

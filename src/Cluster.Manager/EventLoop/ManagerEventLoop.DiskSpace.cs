using System.Collections.Immutable;
using Cluster.Manager.Membership;
using Cluster.Manager.Raft;
using Cluster.Raft;

namespace Cluster.Manager.EventLoop;

/// <summary>Rejects users' changes while the leader's disk, or the disks of half of the managers, are full.</summary>
internal sealed partial class ManagerEventLoop
{
    /// <summary>A manager whose disk is full reports that every second.</summary>
    private static readonly TimeSpan DiskReportLifetime = TimeSpan.FromSeconds(5);

    private readonly Observed<ImmutableDictionary<MemberId, FullDisk>> _fullDisks = new(ImmutableDictionary<MemberId, FullDisk>.Empty);

    /// <summary>Whether no full disk keeps this leader from committing. Safe on any thread.</summary>
    public bool CanStoreChanges => WhyNoRoom("") is null;

    /// <summary>Records another manager's disk report. Runs on the event loop.</summary>
    /// <param name="reason">The reason why the disk accepts no more data, or empty if there is room.</param>
    public void TakeDisk(MemberId manager, string reason) => _fullDisks.Publish(
        reason.Length == 0
            ? _fullDisks.Current.Remove(manager)
            : _fullDisks.Current.SetItem(manager, new FullDisk(reason, _timeProvider.GetTimestamp())));

    /// <summary>Returns null if there is room, or if another manager leads and so makes this check.</summary>
    private ClusterError? WhyNoRoom(string consequence)
    {
        if (_raft is not { } raft || !IsLeading) return null;
        List<(MemberId Manager, string Obstacle)> full = [.. FindFullDisks(raft)];
        if (full.Count == 0 || (raft.Room.Current.Obstacle is null && 2 * full.Count < raft.Membership.Voters.Length)) return null;
        string[] names = [.. full.Select(disk => Committed.Current.NameOf(disk.Manager))];
        string disks = names is [var only] ? $"the disk of manager {only} is" : $"the disks of managers {string.Join(", ", names)} are";
        return ClusterError.FailedPrecondition(
            $"{disks} full, and {consequence}; all acknowledged changes are safe, and can be read ({full[0].Obstacle.TrimEnd('.')})");
    }

    private IEnumerable<(MemberId Manager, string Obstacle)> FindFullDisks(RaftHost raft)
    {
        if (raft.Room.Current.Obstacle is { } reason) yield return (raft.Self, reason);
        foreach ((MemberId manager, FullDisk disk) in _fullDisks.Current.OrderBy(static pair => pair.Key.Value))
        {
            if (manager != raft.Self && raft.Membership.IsVoter(manager) && _timeProvider.GetElapsedTime(disk.ReportedAt) < DiskReportLifetime)
                yield return (manager, disk.Obstacle);
        }
    }

    private sealed record FullDisk(string Obstacle, long ReportedAt);
}

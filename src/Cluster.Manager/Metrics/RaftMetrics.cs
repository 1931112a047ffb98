using Cluster.Manager.Membership;
using Cluster.Metrics;
using Cluster.Raft;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of this manager's Raft member. Only a leader also reports on the other members.</summary>
internal static class RaftMetrics
{
    public static void Write(MetricsText text, RaftStatus status, ulong appliedIndex, StoreSnapshot committed)
    {
        bool leads = status.Role == RaftRole.Leader;
        text.Gauge("cluster_raft_term", "Current Raft term of this manager.", status.Term);
        text.Gauge("cluster_raft_is_leader", "1 if this manager is the leader.", leads ? 1 : 0);
        text.Gauge("cluster_raft_has_leader", "1 while this manager has contact with a leader.", status.Leader.IsNone ? 0 : 1);
        text.Gauge("cluster_raft_last_index", "Index of the newest entry in this manager's log.", status.LastIndex);
        text.Gauge("cluster_raft_commit_index", "Index of the newest entry that this manager knows to be committed.", status.CommitIndex);
        text.Gauge("cluster_raft_applied_index", "Index of the newest entry that this manager has applied.", appliedIndex);
        text.Gauge("cluster_raft_snapshot_index", "Index of the last entry in this manager's newest snapshot.", status.SnapshotIndex);
        text.Gauge("cluster_raft_members", "Members of the Raft group, by kind (voter or learner).", [
            new Sample(status.Membership.Members.Count(status.Membership.IsVoter), ("kind", "voter")),
            new Sample(status.Membership.Members.Count(status.Membership.IsLearner), ("kind", "learner")),
        ]);
        if (!leads) return;

        int active = status.Membership.Voters.Count(id => id == status.Self || status.Members.Any(member => member.Id == id && member.IsActive));
        text.Gauge(
            "cluster_raft_spare_voters", "Reported by the leader: how many more voters can fail before the quorum is lost.",
            active - (status.Membership.Voters.Length / 2) - 1);
        IReadOnlyList<(string Name, MemberStatus Status)> peers = [.. status.Members.Where(member => member.Id != status.Self)
            .Select(member => (committed.NameOf(member.Id), member))];
        text.Gauge(
            "cluster_raft_peer_active", "Reported by the leader: 1 for a manager that is reachable.",
            peers.Select(peer => new Sample(peer.Status.IsActive ? 1 : 0, ("peer", peer.Name))));
        text.Gauge(
            "cluster_raft_peer_lag_entries", "Reported by the leader: entries of its log that a manager is not known to have.",
            peers.Select(peer => new Sample(status.LastIndex - Math.Min(status.LastIndex, peer.Status.Match), ("peer", peer.Name))));
    }
}

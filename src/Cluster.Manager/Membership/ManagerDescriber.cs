using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Objects;
using Cluster.Raft;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Manager.Membership;

/// <summary>Reports the status of this manager's Raft member to users.</summary>
internal sealed class ManagerDescriber(RaftHost raft, ManagerEventLoop control, AgentSessions sessions, AssignmentMessages assignments)
{
    public async Task<DescribeManagerResponse> DescribeAsync(CancellationToken ct)
    {
        RaftStatus status = await raft.DescribeAsync(ct);
        int served = await control.AskAsync(() => sessions.Count, ct);
        DescribeManagerResponse response = new()
        {
            RaftMemberId = status.Self.Value,
            RaftRole = status.Role.ToString().ToLowerInvariant(),
            Term = status.Term,
            LeaderMemberId = status.Leader.Value,
            FirstIndex = status.FirstIndex,
            LastIndex = status.LastIndex,
            SyncedIndex = status.SyncedIndex,
            CommitIndex = status.CommitIndex,
            AppliedIndex = control.Core.AppliedIndex,
            SnapshotIndex = status.SnapshotIndex,
            Version = control.Committed.Current.Version,
            AgentSessions = (uint)served,
            AssignmentsSent = (ulong)assignments.Sent.Items,
            AssignmentBytesSent = (ulong)assignments.Sent.Bytes,
            Memory = DescribeMemory(status, control.Core.Replica.History),
        };
        foreach (MemberId id in status.Membership.Members) response.Members.Add(Describe(id, status));
        return response;
    }

    private static ManagerMemory DescribeMemory(RaftStatus status, HistorySize history)
    {
        GCMemoryInfo heap = GC.GetGCMemoryInfo();
        return new ManagerMemory
        {
            ResidentBytes = (ulong)Environment.WorkingSet,
            HeapBytes = (ulong)(heap.HeapSizeBytes - heap.FragmentedBytes),
            HeapUnusedBytes = (ulong)heap.FragmentedBytes,
            HeapCommittedBytes = (ulong)heap.TotalCommittedBytes,
            LogEntries = status.LastIndex + 1 - status.FirstIndex,
            LogBytes = (ulong)status.LogBytes,
            HistoryBatches = (ulong)history.Batches,
            HistoryRows = (ulong)history.Rows,
            HistoryBytes = (ulong)history.Bytes,
        };
    }

    private RaftMember Describe(MemberId id, RaftStatus status)
    {
        NodeRecord? node = control.Committed.Current.FindManager(id.Value);
        MemberStatus? seen = status.Members.FirstOrDefault(member => member.Id == id);
        return new RaftMember
        {
            Id = id.Value,
            Voter = status.Membership.IsVoter(id),
            NodeId = node?.Id.ToString() ?? "",
            Address = node?.Manager?.Address ?? "",
            MatchIndex = id == status.Self ? status.SyncedIndex : seen?.Match ?? 0,
            Active = id == status.Self || (seen?.IsActive ?? false),
            InFlight = (uint)(seen?.InFlight ?? 0),
        };
    }
}

internal static class MemberNames
{
    /// <summary>Returns the name of the manager's node, or the member id while no record has that member.</summary>
    public static string NameOf(this StoreView view, MemberId id) =>
        view.FindManager(id.Value)?.Spec.Name is { Length: > 0 } name ? name : id.ToString();
}

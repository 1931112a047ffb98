using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Membership;
using Cluster.Model.Certificates;

namespace Cluster.Control.Dispatcher;

/// <summary>Applies commits to the sessions. A commit wakes only the sessions of the nodes that it affects.</summary>
public sealed partial class AgentSessions
{
    private readonly List<AgentSession> _awaited = [];
    private volatile ClusterAssignments _assignments = ClusterAssignments.Of(StoreSnapshot.Empty);

    /// <summary>
    /// Changes that are committed but not yet published. They are processed together, since each round costs time
    /// proportional to the number of affected nodes.
    /// </summary>
    private readonly List<Change> _changes = [];

    /// <summary>
    /// The nodes' assignments in the newest published state. Safe on any thread; a session that was woken finds the
    /// change here.
    /// </summary>
    public ClusterAssignments Assignments => _assignments;

    /// <summary>
    /// Notes that the leader has marked the node as ready. The agent is welcomed once that version is published on this
    /// manager.
    /// </summary>
    public void Begin(AgentSession session, ulong readyAt, StoreView published)
    {
        session.ReadyAt = readyAt;
        _awaited.Add(session);
        WelcomeAwaited(published);
    }

    /// <summary>
    /// Handles a replaced state: each session rechecks all assignments of its node. Also called before the first
    /// commit.
    /// </summary>
    public void Restored(StoreView view)
    {
        _assignments = ClusterAssignments.Of(view);
        _changes.Clear();
        foreach (AgentSession session in _sessions.Values.ToArray())
        {
            if (view.GetNode(session.NodeId) is null) End(session);
            else if (session.IsWelcome) session.Stream.ChangeAssignments();
        }

        TellIdentities(view);
        WelcomeAwaited(view);
    }

    /// <summary>Receives a committed batch. <see cref="Published"/> follows after one or more batches.</summary>
    public void Committed(StoreView view, IReadOnlyList<Change> changes)
    {
        _changes.AddRange(changes);
        bool managersChanged = false, rootsChanged = false;
        foreach (Change change in changes)
        {
            rootsChanged |= change is { After: ClusterRecord cluster } && cluster.RootGeneration != (change.Before as ClusterRecord)?.RootGeneration;
            if (change is { Before: ClusterRecord lower, After: ClusterRecord higher } && higher.FeatureLevel > lower.FeatureLevel)
                foreach (AgentSession session in _sessions.Values.Where(static one => one.EndsWithLevel).ToArray())
                    End(session);
            if (change.Row is not NodeRecord node) continue;
            NodeRecord? before = change.Before as NodeRecord;
            managersChanged |= (change.IsDeletion ? null : node.Manager) != before?.Manager;
            if (change.IsDeletion && _sessions.TryGetValue(node.Id, out AgentSession? removed)) End(removed);
            else if (before is not null && PartOf(before) != PartOf(node)) Find(node.Id)?.Stream.ChangeIdentity(IdentityOf(node, view));
        }

        if (rootsChanged) TellIdentities(view);
        if (!managersChanged) return;
        string[] managers = [.. ManagerAddresses.Of(view)];
        foreach (AgentSession session in _sessions.Values.Where(session => session.IsWelcome)) session.Stream.ChangeManagers(managers);
    }

    /// <summary>Called after all committed batches have been delivered.</summary>
    public void Published(StoreView view)
    {
        if (_changes.Count > 0)
        {
            _assignments = _assignments.After(view, _changes, batcher.Pending);
            _changes.Clear();
        }

        WelcomeAwaited(view);
    }

    /// <summary>Wakes the sessions whose assignments have changed, if their batch is due. Called in each iteration of the event loop.</summary>
    /// <returns>The monotonic time at which an iteration must run even without work, or null.</returns>
    public TimeSpan? SendAssignments(TimeSpan now) => batcher.Send(Find, now);

    private void WelcomeAwaited(StoreView view)
    {
        if (_awaited.Count == 0) return;
        foreach (AgentSession session in _awaited.Where(session => session.ReadyAt <= view.Version && IsPresent(session)))
        {
            session.IsWelcome = true;
            session.FeatureLevel = view.Cluster?.FeatureLevel ?? FeatureLevels.First;
            _unreported.Add(session.NodeId);
            session.Stream.Welcome(session, ManagerAddresses.Of(view), IdentityOf(view.GetNode(session.NodeId)!, view));
        }

        _awaited.RemoveAll(session => session.IsWelcome || !IsPresent(session));
    }

    private void TellIdentities(StoreView view)
    {
        foreach (AgentSession session in _sessions.Values)
        {
            if (session.IsWelcome && view.GetNode(session.NodeId) is { } node) session.Stream.ChangeIdentity(IdentityOf(node, view));
        }
    }

    /// <summary>
    /// Includes the member id, because a manager that is demoted and at once promoted keeps its role but must become a
    /// new member.
    /// </summary>
    private static (NodeRole Role, ulong Member) PartOf(NodeRecord node) => (ManagerCommands.RoleOf(node), node.Manager?.RaftMemberId ?? 0);

    private static DesiredIdentity IdentityOf(NodeRecord node, StoreView view) => new(PartOf(node).Role)
    {
        RootsDigest = view.Cluster is { } cluster ? TrustedRoots.DigestOf(RootChain.Trusted(cluster)) : [],
        RaftMemberId = PartOf(node).Member,
        Incarnation = view.Incarnation,
    };
}

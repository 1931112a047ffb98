using Cluster.Control.Assignments;
using Cluster.Control.Commands;
using Cluster.Control.Members;
using Cluster.Model.Certificates;

namespace Cluster.Control.Dispatch;

/// <summary>What commits mean for sessions. One wakes the sessions of the nodes that it concerns, never the others.</summary>
public sealed partial class AgentSessions
{
    private readonly SortedSet<NodeId> _concerned = [];
    private readonly List<AgentSession> _awaited = [];
    private volatile ClusterAssignments _assignments = ClusterAssignments.Of(StoreSnapshot.Empty);

    /// <summary>Committed and not published yet: looked at all at once, since each look costs as much as there are nodes that hear of it.</summary>
    private readonly List<Change> _changes = [];

    /// <summary>What the nodes are to hold, by the newest published state. Any thread: a session that was woken finds there why.</summary>
    public ClusterAssignments Assignments => _assignments;

    /// <summary>The leader has taken the node in: its agent is welcome when that is known here too.</summary>
    public void Begin(AgentSession session, ulong readyAt, StoreView published)
    {
        session.ReadyAt = readyAt;
        _awaited.Add(session);
        WelcomeAwaited(published);
    }

    /// <summary>The state is another one: each session looks at all that its node should hold. Called before the first commit too.</summary>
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

    /// <summary>What was committed; after one or several batches comes <see cref="Published"/>.</summary>
    public void Committed(StoreView view, IReadOnlyList<Change> changes)
    {
        _changes.AddRange(changes);
        bool managersChanged = false, rootsChanged = false;
        foreach (Change change in changes)
        {
            rootsChanged |= change is { After: ClusterRecord cluster } && cluster.RootGeneration != (change.Before as ClusterRecord)?.RootGeneration;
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

    /// <summary>All that was committed has been told of.</summary>
    public void Published(StoreView view)
    {
        if (_changes.Count > 0) _assignments = _assignments.After(view, _changes, _concerned);
        _changes.Clear();
        foreach (NodeId node in _concerned) Find(node)?.Stream.ChangeAssignments();
        _concerned.Clear();
        WelcomeAwaited(view);
    }

    private void WelcomeAwaited(StoreView view)
    {
        if (_awaited.Count == 0) return;
        foreach (AgentSession session in _awaited.Where(session => session.ReadyAt <= view.Version && IsPresent(session)))
        {
            session.IsWelcome = true;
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

    /// <summary>A manager that is demoted and promoted at once has the same role before and after, and is to be another member.</summary>
    private static (NodeRole Role, ulong Member) PartOf(NodeRecord node) => (ManagerCommands.RoleOf(node), node.Manager?.RaftMemberId ?? 0);

    private static WantedIdentity IdentityOf(NodeRecord node, StoreView view) => new(PartOf(node).Role)
    {
        RootsDigest = view.Cluster is { } cluster ? TrustedRoots.DigestOf(RootChain.Trusted(cluster)) : [],
        RaftMemberId = PartOf(node).Member,
        Incarnation = view.Incarnation,
    };
}

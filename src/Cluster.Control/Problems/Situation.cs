using Cluster.Control.Api;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Everything that the rules may look at in one pass.</summary>
internal sealed class Situation
{
    /// <summary>For this long after a node went down, it is the suspect when one of its services begins to fail.</summary>
    private static readonly TimeSpan SuspectedFor = TimeSpan.FromMinutes(5);

    /// <summary>Long enough for the command to find a manager again after it has restarted one.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(2);

    private readonly IReadOnlyDictionary<string, ProblemRecord> _known;
    private ILookup<string, ServiceFacts>? _stoppedByStack;

    /// <param name="known">The problems after the last pass, by id.</param>
    public Situation(StoreView view, IReadOnlyDictionary<string, ProblemRecord> known)
    {
        _known = known;
        View = view;
        Limits = (view.Cluster?.Spec.ProblemLimits ?? default).OrDefaults();
        UnavailableNodes = [.. view.Nodes.Where(static node => !node.Status.HasLeft && !IsAvailable(node))];
    }

    public StoreView View { get; }

    public ProblemLimits Limits { get; }

    public required ProblemSignals Signals { get; init; }

    public required ClusterTime Now { get; init; }

    /// <summary>The time that schedules and certificates follow.</summary>
    public required ClusterTime WallClock { get; init; }

    /// <summary>The services that can have problems, in the order of their ids.</summary>
    public required IReadOnlyList<ServiceFacts> Services { get; init; }

    /// <summary>The members that are down, drained, paused or unable to start tasks.</summary>
    public IReadOnlyList<NodeRecord> UnavailableNodes { get; }

    /// <summary>Whether some node is being restarted on purpose.</summary>
    public bool HasMaintenance =>
        FindRestartedNode() is not null
        || UnavailableNodes.Any(node => Known(ProblemKinds.NodeDown, node.Id) is { IsExpected: true });

    public static string IdOf<TId>(string kind, TId subject)
        where TId : notnull => ProblemRecord.IdOf(kind, subject.ToString()!);

    /// <summary>Returns the problem as the last pass has left it, or null.</summary>
    public ProblemRecord? Known<TId>(string kind, TId subject)
        where TId : notnull => _known.Count == 0 ? null : _known.GetValueOrDefault(IdOf(kind, subject));

    /// <summary>Returns the known problems of a kind, by the id of their subject.</summary>
    public ILookup<string, ProblemRecord> KnownBySubject(string kind) =>
        _known.Values.Where(problem => problem.Kind == kind).ToLookup(static problem => problem.Subject.Id);

    /// <summary>Whether the node is drained, or <c>upgrade</c> or <c>node reboot</c> is at work on it.</summary>
    public bool IsInMaintenance(NodeRecord node) =>
        node.Spec.Availability == NodeAvailability.Drain || node.Id.ToString() == FindRestartedNode();

    /// <summary>
    /// Returns the problems of those nodes that have just gone down, and the known cause while its node is down. A node
    /// that has been down for days does not explain, and so hide, a new problem.
    /// </summary>
    public IEnumerable<string> Suspect(IEnumerable<NodeId> nodes, ProblemRecord? known)
    {
        foreach (NodeRecord node in nodes.Select(View.GetNode).OfType<NodeRecord>())
        {
            string id = IdOf(ProblemKinds.NodeDown, node.Id);
            if (Now - node.Status.Since < SuspectedFor || known?.CausedBy == id)
            {
                yield return id;
            }
        }
    }

    /// <summary>Returns the other services of its stack, or outside of stacks its dependencies, that have no running task.</summary>
    public IEnumerable<ServiceFacts> FindStoppedNeighbours(ServiceRecord service)
    {
        _stoppedByStack ??= Services
            .Where(static facts => facts is { Service.Job: null, Health: { Available: 0, Wanted: > 0 } })
            .ToLookup(static facts => StackMembers.StackOf(facts.Service) ?? "");
        if (StackMembers.StackOf(service) is { } stack)
        {
            return _stoppedByStack[stack].Where(other => other.Service.Id != service.Id);
        }

        return service.Spec.DependsOn.SelectMany(dependency =>
            _stoppedByStack[""].Where(other => other.Service.Spec.Name == dependency.Service)
        );
    }

    /// <summary>The baseline outlives an interrupted command, so it counts only while the command shows that it runs.</summary>
    private string? FindRestartedNode()
    {
        if (View.FindSecretByName(SecretKind.Config, MaintenanceMarks.BaselineConfig) is not { } baseline)
        {
            return null;
        }

        bool IsRecent(SecretRecord? mark) => mark is not null && Now - mark.Meta.UpdatedAt < AbandonedAfter;
        bool isRunning =
            IsRecent(baseline) || IsRecent(View.FindSecretByName(SecretKind.Config, MaintenanceMarks.LockConfig));
        return isRunning ? baseline.Labels.Get(MaintenanceMarks.NodeLabel) : null;
    }

    private static bool IsAvailable(NodeRecord node) =>
        node is { Status.State: not NodeState.Down, Spec.Availability: NodeAvailability.Active, IsObstructed: false };
}

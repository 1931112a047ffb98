using Cluster.Control.Api;
using Cluster.Control.Problems;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Raft;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Managers;

/// <summary>Runs a leader's <see cref="ProblemLoop"/> as the product's <c>ProblemRunner</c> does, and checks its list.</summary>
internal sealed class ProblemDriver(SimulationWorld world, ManagerProcess process)
{
    private ProblemLoop? _loop;
    private ProblemPass? _pass;

    public void Start()
    {
        process.Control.Core.LeadershipChanged += leads =>
        {
            _loop = leads ? new(process.Control.Published) : null;
            _pass = null;
        };
        process.Control.Core.BatchCommitted += (_, changes) => _loop?.Committed(changes);
    }

    /// <summary>Must run in a turn of the event loop.</summary>
    public void Turn()
    {
        if (_loop is null)
        {
            return;
        }

        StoreSnapshot view = process.Control.Published;
        SendSignals(_loop.Signals);
        ProblemPass pass = _loop.Run(view, process.Control.Core.Now, process.Control.Core.ScheduleNow);
        Check(view, pass);
        _pass = pass;
        if (pass.Writes is { } writes)
        {
            process.Control.Core.Submit(ProblemWrites.Actor, transaction => writes.Apply(transaction));
        }
    }

    /// <summary>Returns what has yet to come right in a cluster that has converged, or null.</summary>
    public string? FindWrong(StoreSnapshot state)
    {
        if (_pass is null || _pass.Problems.Any(problem => problem.IsRoot && state.GetProblem(problem.Id) != problem))
        {
            return "the problems are not stored";
        }

        return state.Problems.FirstOrDefault(problem => IsOver(state, problem)) is { } over
            ? $"a problem has not ended: {over.Summary}"
            : null;
    }

    private static bool IsOver(StoreSnapshot state, ProblemRecord problem)
    {
        if (problem.Subject.Kind == ProblemSubject.Node)
        {
            return state.GetNode(NodeId.Parse(problem.Subject.Id)) is not { Status.State: NodeState.Down };
        }

        if (problem.Subject.Kind != ProblemSubject.Service)
        {
            return problem.Kind == ProblemKinds.QuorumAtRisk;
        }

        if (state.GetService(ServiceId.Parse(problem.Subject.Id)) is not { Removing: false } service)
        {
            return true;
        }

        bool isComplete =
            service.Spec.Mode == ServiceMode.Replicated
            && ServiceCounts.Of(state, service).Running >= service.Spec.Replicas;
        return problem.Kind == ProblemKinds.MissingReplicas && isComplete;
    }

    private void SendSignals(ProblemSignals signals)
    {
        RaftStatus status = process.Raft.Core.DescribeStatus();
        signals.Managers =
        [
            .. Control
                .Membership.MembershipLoop.MembersOf(status)
                .Select(static member => new ManagerSignal(member.Id, member.IsVoter, member.IsActive)),
        ];
        signals.Sites = [];
    }

    private void Check(StoreSnapshot view, ProblemPass pass)
    {
        Dictionary<string, ProblemRecord> problems = pass.Problems.ToDictionary(static problem => problem.Id);
        foreach (
            NodeRecord node in view.Nodes.Where(static node => node.Status is { State: NodeState.Down, HasLeft: false })
        )
        {
            bool isListed = problems.ContainsKey(ProblemRecord.IdOf(ProblemKinds.NodeDown, node.Id.ToString()));
            BreachException.Require(isListed, Breach.Product, $"node {node.Name} is down, and no problem says so");
        }

        foreach (ProblemRecord problem in pass.Problems.Where(static problem => problem.CausedBy.Length > 0))
        {
            bool hasCause =
                problems.GetValueOrDefault(problem.CausedBy) is { CausedBy: "" } cause
                && cause.IsExpected == problem.IsExpected;
            BreachException.Require(
                hasCause,
                Breach.Product,
                $"'{problem.Summary}' has no proper cause: {problem.CausedBy}"
            );
        }

        foreach (ProblemRecord problem in pass.Problems.Except(_pass?.Problems ?? []))
        {
            string role =
                problem.IsRoot ? ""
                : problem.IsExpected ? ", expected"
                : ", a consequence";
            world.Counts.Add($"problem: {problem.Kind}{role}");
            world.Trace.Line(process.Name, $"finds that {problem.Summary}{role}");
        }
    }
}

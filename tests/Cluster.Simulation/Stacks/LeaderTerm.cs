using Cluster.Control.Api;
using Cluster.Control.StackOperations;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Sequencing;

namespace Cluster.Simulation.Stacks;

/// <summary>What a leader's operations can do. No callback runs after the term has ended, as if it were cancelled.</summary>
internal sealed class LeaderTerm(SimulationWorld world, ManagerProcess process, Random random)
{
    private bool _isOver;

    public StoreSnapshot View => process.Control.Published;

    public NodeId Node => world.AgentOf(process.Machine).Id;

    public void End() => _isOver = true;

    /// <summary>Repeats a command until its outcome is known. The checks of rows accept it as a deployment.</summary>
    public void Submit<T>(
        Func<WorkingTransaction, Result<T>> command,
        Action<ClusterError?>? then = null,
        RequestId request = default
    )
    {
        RequestId id = request.IsNone ? new(world.Ids.Next()) : request;
        RequestKind<bool> kind = new(StackCommands.DeployRequest.Operation, static _ => 1, static (_, _) => true);
        After(TimeSpan.Zero, () => process.Control.Submit("leader", Run, Answer, id, kind));

        Result<bool> Run(WorkingTransaction transaction) => command(transaction).Error is { } error ? error : true;

        void Answer(SubmitOutcome outcome, Result<bool> result)
        {
            if (outcome.Status is SubmitStatus.Committed or SubmitStatus.Refused)
            {
                After(TimeSpan.Zero, () => then?.Invoke(outcome.Error));
            }
            else
            {
                After(TimeSpan.FromSeconds(1), () => Submit(command, then, id));
            }
        }
    }

    /// <summary>Stands for the work on volumes, which takes time and may fail.</summary>
    public void CallNodes(StackRecord locked, Action<ClusterError?> then) =>
        After(random.Between(1, 6), () => then(StackLocks.Check(View, locked) ?? world.Stacks!.DrawNodeError(locked)));

    public void After(TimeSpan delay, Action action)
    {
        process.After(delay, () => process.Control.Post(Run));

        void Run()
        {
            if (!_isOver)
            {
                action();
            }
        }
    }
}

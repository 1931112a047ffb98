using Cluster.Control.Clones;
using Cluster.Control.Releases;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.StackSnapshots;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Stacks;

/// <summary>
/// For one term, the twin of the product's <c>StackOperationRunner</c>, <c>StackDeployments</c>, <c>CloneCopier</c> and
/// <c>DataRollbacks</c>. Change it together with them.
/// </summary>
internal sealed class StackLeader(SimulationWorld world, LeaderTerm term)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly HashSet<RequestId> _working = [];
    private readonly Dictionary<StackId, TimeSpan> _idleSince = [];

    public bool WorksOn(StackRecord stack) => stack.Lock is { } held && _working.Contains(held.Request);

    public void Start() => term.After(TimeSpan.Zero, () =>
        {
            foreach (StackRecord stack in term.View.Stacks.Where(static stack => stack.Lock is not null))
            {
                world.Counts.Add($"new leader: finds {stack.Lock!.Operation}");
            }

            Supervise();
        });

    public void SaveAndDeploy(DeployOrder order, Action<ClusterError?> answer) => Once(order.Request, answer, end =>
        {
            StackRecord? stack = term.View.FindStackByName(order.Spec.Name);
            if (stack is null || ReleaseRequests.Find(term.View, stack, order.Request) is not null)
            {
                end(null);
                return;
            }

            if (order.Apply(new(term.View, term.View.Time), world.Ids).Error is { } refused)
            {
                end(refused);
                return;
            }

            NodeRecord node = term.View.Nodes.First();
            SnapshotVolume volume = new($"{stack.Name}_data", node.Name, stack.Id.ToString());
            DeployOrder saved = order with { Snapshot = new($"s-{order.Request}", stack.Revision.Number, [volume]) };
            term.Submit(
                tx => StackLocks.TakeForSnapshot(tx, stack.Id, order.Request),
                _ => WorkLocked(stack.Name, order.Request, (tx, _) => saved.Apply(tx, world.Ids), end)
            );
        });

    public void Clone(CloneRequest clone, RequestId request, Action<ClusterError?> answer)
    {
        Once(request, answer, end =>
            term.Submit(
                tx => CloneCommands.CreateLocked(tx, clone, request, world.Ids),
                _ => WorkLocked(clone.Name, request, StartClone, end),
                request
            )
        );

        Result<ClonePlan> StartClone(WorkingTransaction transaction, StackRecord locked) =>
            StackLocks.Check(transaction, locked)
            ?? CloneCommands.Start(transaction, locked.Id, clone.Content, world.Ids);
    }

    /// <summary>Starts the work for a request unless it is in progress.</summary>
    private void Once(RequestId request, Action<ClusterError?> answer, Action<Action<ClusterError?>> work)
    {
        if (_working.Add(request))
        {
            term.After(TimeSpan.Zero, () => work(End));
        }

        void End(ClusterError? error)
        {
            _working.Remove(request);
            answer(error);
        }
    }

    /// <summary>Has the nodes work, and then stores the result or gives the operation up.</summary>
    private void WorkLocked<T>(
        string name,
        RequestId request,
        Func<WorkingTransaction, StackRecord, Result<T>> finish,
        Action<ClusterError?> end
    )
    {
        if (term.View.FindStackByName(name) is not { Lock: { } held } locked || held.Request != request)
        {
            end(ClusterError.FailedPrecondition("the request does not have the lock"));
            return;
        }

        term.CallNodes(locked, error => term.Submit(tx => error ?? finish(tx, locked), Conclude));

        void Conclude(ClusterError? error)
        {
            world.Counts.Add($"stack operation: {held.Operation} {(error is null ? "done" : "failed")}");
            if (error is null)
            {
                end(null);
                return;
            }

            term.Submit(tx => StackLocks.Fail(tx, locked, error.Message), _ => end(error));
        }
    }

    private void Supervise()
    {
        foreach (StackRecord stack in term.View.Stacks)
        {
            if (stack is { DataRollback: not null, Lock: { } held } && _working.Add(held.Request))
            {
                TakeRollbackStep(stack, failingSince: null);
            }

            RecoverIfAbandoned(stack);
        }

        foreach (StackRecord clone in CloneCleanup.FindDue(term.View))
        {
            term.Submit(tx => CloneCleanup.Finish(tx, clone.Id));
        }

        term.After(Period, Supervise);
    }

    private void RecoverIfAbandoned(StackRecord stack)
    {
        if (!StackLocks.MayBeAbandoned(term.View, stack) || WorksOn(stack))
        {
            _idleSince.Remove(stack.Id);
            return;
        }

        _idleSince.TryAdd(stack.Id, world.Queue.Elapsed);
        if (world.Queue.Elapsed - _idleSince[stack.Id] >= StackLocks.AbandonedAfter)
        {
            world.Counts.Add($"stack operation: {stack.Lock?.Operation ?? StackOperation.DataRollback} abandoned");
            term.Submit(tx => StackLocks.Recover(tx, stack, world.Ids));
        }
    }

    private void TakeRollbackStep(StackRecord locked, TimeSpan? failingSince)
    {
        if (StackLocks.Check(term.View, locked) is not null)
        {
            _working.Remove(locked.Lock!.Request);
            return;
        }

        StackRecord stack = term.View.GetStack(locked.Id)!;
        Result<RollbackWork> work = DataRollbackSteps.Next(term.View, stack);
        if (!work.IsOk || work.Value == RollbackWork.Wait)
        {
            Continue(work.Error);
            return;
        }

        term.CallNodes(locked, error =>
            term.Submit(tx => error ?? DataRollbackSteps.Complete(tx, locked, work.Value, world.Ids), Continue)
        );

        void Continue(ClusterError? error)
        {
            if (error is null)
            {
                world.Counts.Add($"data rollback: {work.Value}");
                term.After(Period, () => TakeRollbackStep(locked, failingSince: null));
                return;
            }

            TimeSpan since = failingSince ?? world.Queue.Elapsed;
            if (world.Queue.Elapsed - since >= DataRollbackSteps.Patience)
            {
                world.Counts.Add(stack.DataRollback!.IsRestoring ? "data rollback: stuck" : "data rollback: given up");
                term.Submit(tx => StackLocks.Fail(tx, locked, error.Message));
            }

            term.After(3 * Period, () => TakeRollbackStep(locked, since));
        }
    }
}

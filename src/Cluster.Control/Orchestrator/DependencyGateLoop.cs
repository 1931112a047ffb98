namespace Cluster.Control.Orchestrator;

/// <summary>
/// Opens the <see cref="DependencyGate"/> of a service whose dependencies hold, and records in the other gates what
/// they wait for or what has failed. It runs before the loops that create and start tasks.
/// </summary>
internal sealed class DependencyGateLoop : IControlLoop
{
    private readonly SortedSet<ServiceId> _gated = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.After is ServiceRecord { Removing: false, Gate: not null } service)
        {
            _gated.Add(service.Id);
        }
        else if (change.Row is ServiceRecord other)
        {
            _gated.Remove(other.Id);
        }

        queue.Other |= _gated.Count > 0 && MayAffectGates(change);
    }

    public void Reset() => _gated.Clear();

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other)
        {
            queue.Services.UnionWith(_gated);
            queue.Other = false;
        }

        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            queue.Services.Remove(id);
            if (transaction.GetService(id) is not { } service)
            {
                continue;
            }

            ServiceRecord next = DependencyGates.Follow(transaction, service);
            if (!ReferenceEquals(next, service))
            {
                context.Put(service, next);
            }
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
        };
    }

    private static bool MayAffectGates(Change change) =>
        change switch
        {
            { Before: TaskRecord before, After: TaskRecord after } => before.DesiredState != after.DesiredState
                || before.IsReady != after.IsReady
                || (before.Status.State != after.Status.State && after.Status.State >= TaskState.Starting),
            { Before: NodeRecord before, After: NodeRecord after } => !NodeFacts.AreSame(before, after),
            _ => change.Table is Table.Services or Table.Tasks or Table.Nodes,
        };
}

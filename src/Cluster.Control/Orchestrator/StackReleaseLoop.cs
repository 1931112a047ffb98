using Cluster.Control.Api;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Records whether a stack's latest deployment has succeeded or failed. A failed release is still watched, because a
/// paused update can be resumed and a crash loop can end. A release that has succeeded stays so.
/// </summary>
internal sealed class StackReleaseLoop : IControlLoop
{
    /// <summary>Stacks with more replicas than this are examined once per <see cref="LargeStackPeriod"/>.</summary>
    private const int LargeStackReplicas = 500;

    private static readonly TimeSpan LargeStackPeriod = TimeSpan.FromSeconds(1);

    /// <summary>When to examine a stack again although nothing has changed.</summary>
    private readonly SortedDictionary<string, ClusterTime> _due = new(StringComparer.Ordinal);

    /// <summary>The time before which a large stack is not examined again.</summary>
    private readonly SortedDictionary<string, ClusterTime> _notBefore = new(StringComparer.Ordinal);

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change.After ?? change.Before)
        {
            case StackRecord stack:
                queue.Stacks.Add(stack.Name);
                break;
            case ServiceRecord service when StackMembers.StackOf(service) is { } name:
                queue.Stacks.Add(name);
                break;
            case TaskRecord task:
                queue.Services.Add(task.ServiceId);
                break;

            // Nodes decide which tasks of a global service count.
            case NodeRecord node
                when change is not { Before: NodeRecord before, After: not null } || !NodeFacts.AreSame(before, node):
                queue.Other = true;
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        CollectStacks(transaction, queue, context.Now);
        foreach (string name in queue.Stacks.ToArray())
        {
            if (!context.MayStart(1) || !Examine(transaction, name, context))
            {
                return ReconcileResult.Done with { MoreWork = true };
            }

            queue.Stacks.Remove(name);
        }

        return ReconcileResult.Done with
        {
            NextWake = _due.Count == 0 ? null : _due.Values.Min(),
        };
    }

    public void Reset()
    {
        _due.Clear();
        _notBefore.Clear();
    }

    private void CollectStacks(StoreView view, WorkQueue queue, ClusterTime now)
    {
        foreach (ServiceId id in queue.Services)
        {
            if (StackMembers.StackOf(view.GetService(id)) is { } name)
            {
                queue.Stacks.Add(name);
            }
        }

        queue.Services.Clear();
        if (queue.Other)
        {
            queue.Stacks.UnionWith(view.Stacks.Select(static stack => stack.Name));
            queue.Other = false;
        }

        foreach ((string name, ClusterTime at) in _due)
        {
            if (at <= now)
            {
                queue.Stacks.Add(name);
            }
        }
    }

    /// <summary>Returns false if the budget ran out.</summary>
    private bool Examine(WorkingTransaction view, string name, ReconcileContext context)
    {
        if (_notBefore.TryGetValue(name, out ClusterTime notBefore) && context.Now < notBefore)
        {
            _due[name] = notBefore;
            return true;
        }

        _due.Remove(name);
        _notBefore.Remove(name);
        StackRecord? stack = view.FindStackByName(name);
        if (
            stack
            is not { Removing: false, DataRollback: null, Release.State: ReleaseState.Deploying or ReleaseState.Failed }
        )
        {
            return true;
        }

        ServiceOutcome outcome = StackReleases.OutcomeOf(view, stack, context.Now);
        bool prunes = outcome.State == ReleaseState.Succeeded && stack.Release.PrunesLeftovers;
        if (prunes && !DeferredPruning.Prune(view, stack, context))
        {
            return false;
        }

        StackRelease release = stack.Release with { State = outcome.State, Reason = outcome.Reason };

        // A crash loop alternates between failing and starting, which must not look like a new attempt each time.
        bool isUndecided = outcome.State == ReleaseState.Deploying && !HasResumed(view, stack);

        // A failed release keeps its first cause.
        if (!isUndecided && release.State != stack.Release.State)
        {
            context.Put(stack, stack with { Release = release });
        }

        if (outcome.DecidedAt is { } decidedAt)
        {
            _due[name] = decidedAt;
        }

        if (StackMembers.ServicesOf(view, name).Sum(static service => (long)service.Spec.Replicas) > LargeStackReplicas)
        {
            _notBefore[name] = context.Now + LargeStackPeriod;
        }

        return true;
    }

    private static bool HasResumed(StoreView view, StackRecord stack) =>
        StackMembers
            .ServicesOf(view, stack.Name)
            .Any(static service => service.Update is { State: UpdateState.Updating, IsCatchingUp: false });
}

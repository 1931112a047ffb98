using Cluster.Control.Api;
using Cluster.Control.Orchestrator;

namespace Cluster.Control.Releases;

/// <summary>
/// Gives the latest release of each stack its verdict. If the targets of a failed release come up after all, as when a
/// paused update is resumed, that is a new release: a rollback needs to know that this version has worked.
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

        ReleaseVerdict verdict =
            context.Now < stack.Release.OpenUntil
                ? new(ReleaseState.Deploying, DueAt: stack.Release.OpenUntil)
                : ReleaseJudge.Judge(view, stack, context.Now);
        if (!Record(view, stack, verdict, context))
        {
            return false;
        }

        if (verdict.DueAt is { } dueAt)
        {
            _due[name] = dueAt;
        }

        if (StackMembers.ServicesOf(view, name).Sum(static service => (long)service.Spec.Replicas) > LargeStackReplicas)
        {
            _notBefore[name] = context.Now + LargeStackPeriod;
        }

        return true;
    }

    /// <summary>Returns false if the budget ran out.</summary>
    private static bool Record(
        WorkingTransaction view,
        StackRecord stack,
        ReleaseVerdict verdict,
        ReconcileContext context
    )
    {
        StackRelease release = stack.Release!;
        bool hasSucceeded = verdict.State == ReleaseState.Succeeded;

        // Without recorded targets, it is not known whether the version that runs is the one that had failed.
        bool recovers =
            hasSucceeded
            && !stack.IsLocked
            && release is { State: ReleaseState.Failed, Origin: not ReleaseOrigin.Unspecified };
        recovers = recovers && !ReleaseTargets.HasIdle(view, release);
        bool isDecided = release.State == ReleaseState.Deploying && verdict.State != ReleaseState.Deploying;
        if (!recovers && !isDecided)
        {
            return true;
        }

        if (hasSucceeded && release.PrunesLeftovers && !DeferredPruning.Prune(view, stack, context))
        {
            return false;
        }

        StackRecord judged = recovers ? BeginRecovery(stack, context) : stack;
        context.Put(stack, judged with { Release = StackReleases.WithVerdict(view, judged, verdict) });
        return true;
    }

    private static StackRecord BeginRecovery(StackRecord stack, ReconcileContext context)
    {
        RevisionHistory.Keep(context.View, RevisionHistory.Present(context.View, stack), context);
        StackRelease failed = stack.Release!;
        return stack with
        {
            Revision = stack.Revision with { Number = stack.Revision.Number + 1, At = context.Now },
            Release = new()
            {
                Origin = ReleaseOrigin.Recovery,
                Targets = failed.Targets,
                Commit = failed.Commit,
                Images = failed.Images,
                Leftovers = failed.Leftovers,
            },
        };
    }
}

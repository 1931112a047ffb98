using Cluster.Control.Api;
using Cluster.Model.Validation;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Keeps stack records in sync with stack labels. A stack exists as long as any object has its label, because Docker
/// clients create and remove a stack's services, networks, secrets and configs individually. The loop creates a record
/// for each stack that has a service, and removes a stack that has no objects left.
/// </summary>
internal sealed class StackPresenceLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        string? before = NameOf(change.Before), after = NameOf(change.After);
        if (before == after) return;
        if (before is not null) queue.Stacks.Add(before);
        if (after is not null) queue.Stacks.Add(after);
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Stacks.Count == 0) return ReconcileResult.Done;
        HashSet<string?> present = transaction.Services.Concat<object>(transaction.Networks).Concat(transaction.Secrets)
            .Select(StackMembers.StackOf).ToHashSet(StringComparer.Ordinal);
        foreach (string name in queue.Stacks.ToArray())
        {
            if (!context.MayStart(1)) return ReconcileResult.Done with { MoreWork = true };
            queue.Stacks.Remove(name);
            StackRecord? stack = transaction.FindStackByName(name);
            if (stack is null && present.Contains(name)) Begin(transaction, name, context);
            else if (stack is { Removing: false, AwaitsFirstDeployment: false } && !present.Contains(name))
                context.Put(stack, stack with { Removing = true });
        }

        return ReconcileResult.Done;
    }

    /// <summary>Creates the stack record, attributing the deployment to the creator of the service.</summary>
    private static void Begin(StoreView view, string name, ReconcileContext context)
    {
        if (StackSpecValidator.Name(name) is not null || StackMembers.ServicesOf(view, name).FirstOrDefault() is not { } service) return;
        context.Put(new StackRecord { Id = context.NewStackId(), Name = name, Revision = service.Revision with { Number = 1 } });
    }

    private static string? NameOf(object? row) => row is StackRecord stack ? stack.Name : StackMembers.StackOf(row);
}

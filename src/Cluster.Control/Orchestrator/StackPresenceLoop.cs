using Cluster.Control.Commands;
using Cluster.Model.Validation;

namespace Cluster.Control.Orchestration;

/// <summary>
/// A stack is there as long as something has its label, whoever made it: Docker's clients make and remove the services, networks, secrets and configs
/// of one by themselves. So there is a row for each stack that has a service, and one of which nothing is left is removed.
/// </summary>
internal sealed class StackPresenceLoop : IControlLoop
{
    public void Note(Change change, DirtySet dirty)
    {
        string? before = NameOf(change.Before), after = NameOf(change.After);
        if (before == after) return;
        if (before is not null) dirty.Stacks.Add(before);
        if (after is not null) dirty.Stacks.Add(after);
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        if (dirty.Stacks.Count == 0) return Decision.Done;
        HashSet<string?> present = transaction.Services.Concat<object>(transaction.Networks).Concat(transaction.Files)
            .Select(StackMembers.StackOf).ToHashSet(StringComparer.Ordinal);
        foreach (string name in dirty.Stacks.ToArray())
        {
            if (!context.MayStart(1)) return Decision.Done with { MoreWork = true };
            dirty.Stacks.Remove(name);
            StackRecord? stack = transaction.FindStackByName(name);
            if (stack is null && present.Contains(name)) Begin(transaction, name, context);
            else if (stack is { Removing: false } && !present.Contains(name)) context.Put(stack, stack with { Removing = true });
        }

        return Decision.Done;
    }

    /// <summary>As it was deployed by whoever made the service.</summary>
    private static void Begin(StoreView view, string name, DecisionContext context)
    {
        if (StackSpecValidator.Name(name) is not null || StackMembers.ServicesOf(view, name).FirstOrDefault() is not { } service) return;
        context.Put(new StackRecord { Id = context.NewStackId(), Name = name, Revision = service.Revision with { Number = 1 } });
    }

    private static string? NameOf(object? row) => row is StackRecord stack ? stack.Name : StackMembers.StackOf(row);
}

using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Commands;

/// <summary>What the API's calls on stacks do. A refused command has written nothing.</summary>
public static class StackCommands
{
    public static readonly RequestKind<StackDeployment> DeployRequest = new(
        "stack.deploy",
        deployment => deployment.Stack.Id.Value,
        (view, id) => view.GetStack(new StackId(id)) is { } stack
            ? new StackDeployment(stack, [])
            : Refusal.NotFound($"stack {new StackId(id)} was deployed by this request and removed since"));

    public static readonly RequestKind<StackDeployment> RollbackRequest = DeployRequest with { Operation = "stack.rollback" };

    public static readonly RequestKind<StackId> RemoveRequest = new("stack.remove", id => id.Value, (_, id) => new StackId(id));

    /// <summary>
    /// All of a stack in one transaction: what is new is made, what differs is changed, and what is as it was is not
    /// written, but that a paused update goes on.
    /// </summary>
    /// <param name="transaction">Nothing is left in it by a refusal.</param>
    /// <param name="prune">Also remove what the stack has and the spec does not.</param>
    public static Result<StackDeployment> Deploy(WorkingTransaction transaction, StackSpec spec, bool prune, IIdSource ids)
    {
        if (StackSpecValidator.Validate(spec) is { } refusal) return refusal;
        StackRecord? stack = transaction.FindStackByName(spec.Name);
        if (stack is { Removing: true })
            return Refusal.FailedPrecondition($"stack {spec.Name} is still being removed: 'cluster stack rm {spec.Name}' returns when it is gone");
        Revision? former = stack is null ? null : RevisionHistory.Present(transaction, stack);
        Savepoint before = transaction.Mark();
        StackDeployer deployer = new(transaction, spec, ids);
        if (deployer.Deploy(prune) is { } refused)
        {
            transaction.RollbackTo(before);
            return refused with { Message = $"stack {spec.Name} was not deployed: {refused.Message}" };
        }

        StackRecord next = stack ?? new StackRecord { Id = new StackId(ids.Next()), Name = spec.Name };
        if (stack is null) next = next with { Revision = new RevisionStamp(1, transaction.Now, transaction.Actor) };
        else if (deployer.Changes.Count > 0) next = next with { Revision = next.Revision.Next(transaction.Now, transaction.Actor) };
        if (former is not null && next.Revision.Number != former.Key.Number)
            RevisionHistory.Keep(transaction, former, new TransactionWriter(transaction));
        transaction.Put(next with { Leaving = deployer.Leaving(next) });
        return new StackDeployment(transaction.FindStackByName(spec.Name)!, deployer.Changes);
    }

    /// <summary>Back to what the stack was before its last deployment; again: forward. What came since goes.</summary>
    /// <param name="transaction">Nothing is left in it by a refusal.</param>
    /// <param name="id">Of the stack.</param>
    /// <param name="revision">To this one instead; 0: the last.</param>
    /// <param name="ids">For what is made again.</param>
    public static Result<StackDeployment> Rollback(WorkingTransaction transaction, StackId id, int revision, IIdSource ids)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        int number = revision == 0 ? stack.Revision.Number - 1 : revision;
        if (transaction.GetRevision(new(id.Value, number)) is not { } former)
            return Refusal.NotFound(
                $"stack {stack.Name} has no revision {number} to go back to: 'cluster stack history {stack.Name}' shows what there is");
        FileRecord?[] files = [.. former.Files.Select(transaction.GetFile)];
        if (files.Contains(null))
            return Refusal.FailedPrecondition($"stack {stack.Name} cannot go back to revision {number}: a secret or config that it had was removed");
        StackSpec spec = new()
        {
            Name = stack.Name,
            Networks = former.Networks,
            Files = files.Select(static file => file!.ToSpec()).ToValueList(),
            Services = former.Services.Select(ServiceBinding.Unbind).ToValueList(),
        };
        return Deploy(transaction, spec, prune: true, ids);
    }

    /// <summary>Marks the stack and its services; the kernel deletes them and what they used, the stack's row last. Repeating is no error.</summary>
    public static Result<StackId> Remove(WorkingTransaction transaction, StackId id)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        if (OutsideUser(transaction, stack.Name) is { } refusal) return refusal;
        if (!stack.Removing) transaction.Put(stack with { Removing = true });
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, stack.Name))
            ServiceCommands.Remove(transaction, service.Id, isWithOthers: true);
        return id;
    }

    /// <summary>Who is not of the stack and needs something of it would keep it from ever being gone.</summary>
    private static Refusal? OutsideUser(StoreView view, string stack)
    {
        IEnumerable<(string Member, ServiceRecord User)> uses = StackMembers.NetworksOf(view, stack)
            .SelectMany(network => view.ServicesOfNetwork(network.Id).Select(user => ($"network {network.Spec.Name}", user)))
            .Concat(StackMembers.FilesOf(view, stack)
                .SelectMany(file => view.ServicesOfFile(file.Id).Select(user => ($"{FileReferenceSyntax.Name(file.Kind)} {file.Name}", user))));
        foreach ((string member, ServiceRecord user) in uses)
        {
            if (!StackMembers.IsOf(stack, user.Spec.Labels) && !user.Removing)
                return Refusal.FailedPrecondition(
                    $"stack {stack} cannot be removed: its {member} is in use by service {user.Spec.Name}, which is not of the stack; "
                        + "change or remove that service first");
        }

        return null;
    }
}

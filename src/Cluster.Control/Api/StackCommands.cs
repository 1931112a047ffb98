using Cluster.Control.Routes;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>Implements the API's commands on stacks. A command that fails writes nothing.</summary>
public static class StackCommands
{
    public static readonly RequestKind<StackDeployment> DeployRequest = new(
        "stack.deploy",
        deployment => deployment.Stack.Id.Value,
        (view, id) => view.GetStack(new StackId(id)) is { } stack
            ? new StackDeployment(stack, [])
            : ClusterError.NotFound($"stack {new StackId(id)} was deployed by this request and has since been removed"));

    public static readonly RequestKind<StackDeployment> RollbackRequest = DeployRequest with { Operation = "stack.rollback" };

    public static readonly RequestKind<StackId> RemoveRequest = new("stack.remove", id => id.Value, (_, id) => new StackId(id));

    /// <summary>
    /// Deploys a whole stack in one transaction. New objects are created and changed ones updated. Unchanged objects
    /// are not written, except that a paused update resumes.
    /// </summary>
    /// <param name="transaction">Is left unchanged on error.</param>
    /// <param name="prune">Whether to also remove the stack's objects that are not in the spec.</param>
    public static Result<StackDeployment> Deploy(WorkingTransaction transaction, StackSpec spec, bool prune, IIdSource ids)
    {
        if (StackSpecValidator.Validate(spec) is { } error) return error;
        StackRecord? stack = transaction.FindStackByName(spec.Name);
        if (stack is { Removing: true })
            return ClusterError.FailedPrecondition(
                $"stack {spec.Name} is still being removed: 'cluster stack rm {spec.Name}' returns when it is gone");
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

    /// <summary>
    /// Restores the stack's state from before its last deployment, removing objects added since. A second rollback
    /// undoes the first.
    /// </summary>
    /// <param name="transaction">Is left unchanged on error.</param>
    /// <param name="id">The stack's id.</param>
    /// <param name="revision">The revision to restore instead; 0 selects the previous one.</param>
    /// <param name="ids">Supplies ids for recreated objects.</param>
    public static Result<StackDeployment> Rollback(WorkingTransaction transaction, StackId id, int revision, IIdSource ids)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        int number = revision == 0 ? stack.Revision.Number - 1 : revision;
        if (transaction.GetRevision(new(id.Value, number)) is not { } former)
            return ClusterError.NotFound(
                $"stack {stack.Name} has no revision {number} to roll back to: 'cluster stack history {stack.Name}' lists its revisions");
        SecretRecord?[] files = [.. former.Secrets.Select(transaction.GetSecret)];
        if (files.Contains(null))
            return ClusterError.FailedPrecondition(
                $"stack {stack.Name} cannot roll back to revision {number}: a secret or config that it used was removed");
        StackSpec spec = new()
        {
            Name = stack.Name,
            Networks = former.Networks,
            Secrets = files.Select(static file => file!.ToSpec()).ToValueList(),
            Services = former.Services.Select(ServiceBinding.Unbind).ToValueList(),
        };
        return Deploy(transaction, spec, prune: true, ids);
    }

    /// <summary>
    /// Marks the stack and its services for removal. The control loops delete the services, then the objects that they
    /// used, and the stack record last. Repeating the command is not an error.
    /// </summary>
    public static Result<StackId> Remove(WorkingTransaction transaction, StackId id)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        if (OutsideUser(transaction, stack.Name) is { } error) return error;
        if (TraefikChecks.Removal(transaction, StackMembers.ServicesOf(transaction, stack.Name)) is { } exposed) return exposed;
        if (!stack.Removing) transaction.Put(stack with { Removing = true });
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, stack.Name))
            ServiceCommands.Remove(transaction, service.Id, isWithOthers: true);
        return id;
    }

    /// <summary>A service outside the stack that uses one of its objects would block the removal forever.</summary>
    private static ClusterError? OutsideUser(StoreView view, string stack)
    {
        IEnumerable<(string Member, ServiceRecord User)> uses = StackMembers.NetworksOf(view, stack)
            .SelectMany(network => view.ServicesOfNetwork(network.Id).Select(user => ($"network {network.Spec.Name}", user)))
            .Concat(StackMembers.SecretsOf(view, stack)
                .SelectMany(file => view.ServicesOfSecret(file.Id).Select(user => ($"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}", user))));
        foreach ((string member, ServiceRecord user) in uses)
        {
            if (!StackMembers.IsOf(stack, user.Spec.Labels) && !user.Removing)
                return ClusterError.FailedPrecondition(
                    $"stack {stack} cannot be removed: its {member} is in use by service {user.Spec.Name}, which is not part of the stack; "
                        + "change or remove that service first");
        }

        return null;
    }
}

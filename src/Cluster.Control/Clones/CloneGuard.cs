using Cluster.Control.Api;

namespace Cluster.Control.Clones;

/// <summary>
/// Keeps clones isolated through every change. A whole stack is rewritten, so that the production file can be deployed.
/// A single service is refused instead of losing a setting, because its caller has asked for just that.
/// </summary>
internal static class CloneGuard
{
    /// <summary>Returns the clone to which an object with these labels belongs, or null.</summary>
    public static StackRecord? CloneOf(StoreView view, Labels? labels) =>
        labels?.Get(StackRecord.Label) is { } name && view.FindStackByName(name) is { CloneInfo: not null } stack
            ? stack
            : null;

    /// <summary>Runs a deployment, with the isolated spec if the stack is a clone.</summary>
    public static Result<StackDeployment> Deploy(
        WorkingTransaction transaction,
        StackSpec spec,
        Func<StackSpec, Result<StackDeployment>> deploy
    )
    {
        if (transaction.FindStackByName(spec.Name) is not { CloneInfo: { } info, Removing: false } clone)
        {
            return deploy(spec);
        }

        Result<IsolatedStack> isolated = StackIsolation.Apply(transaction, clone, spec);
        Result<StackDeployment> deployed = isolated.Error ?? deploy(isolated.Value.Spec);
        if (!deployed.IsOk)
        {
            return deployed;
        }

        info = info with { ExternalData = [.. info.ExternalData.Union(isolated.Value.ExternalData)] };
        transaction.Put(deployed.Value.Stack with { CloneInfo = info });
        return deployed.Value with { Stack = transaction.GetStack(clone.Id)!, Notes = isolated.Value.Notes };
    }

    /// <summary>Returns the spec that may be stored: the same instance, unless the service is in a clone.</summary>
    /// <param name="spec">A valid spec whose references are resolved.</param>
    public static Result<ServiceSpec> Admit(StoreView view, ServiceSpec spec)
    {
        StackRecord? clone = CloneOf(view, spec.Labels);
        if ((CheckMembership(view, spec, clone) ?? CheckOtherClones(view, spec, clone)) is { } error)
        {
            return error;
        }

        if (clone is null)
        {
            return spec;
        }

        IsolationContext context = new(view, clone, []);
        if (!context.Names.IsOwn(spec.Name))
        {
            return Refuse(clone, $"the names of its services begin with {clone.Name}_");
        }

        ServiceSpec? isolated = new ServiceIsolation(context).Apply(spec);
        if (context.Error is { } refused)
        {
            return refused;
        }

        if (isolated is null || context.Notes.Count > 0)
        {
            return Refuse(clone, string.Join("; ", context.Notes));
        }

        return isolated.Networks.All(network => MayUse(view, clone, network.Name))
            ? isolated
            : Refuse(clone, $"service {spec.Name} must be on the clone's private networks, and on no others");
    }

    private static ClusterError? CheckMembership(StoreView view, ServiceSpec spec, StackRecord? clone)
    {
        if (view.FindServiceByName(spec.Name) is not { } present)
        {
            return null;
        }

        StackRecord? former = CloneOf(view, present.Spec.Labels);
        return former?.Id == clone?.Id
            ? null
            : Refuse((former ?? clone)!, $"service {spec.Name} can neither join nor leave it");
    }

    /// <summary>A user outside would connect the clone to production, or keep it from expiring.</summary>
    private static ClusterError? CheckOtherClones(StoreView view, ServiceSpec spec, StackRecord? clone)
    {
        StackRecord? other = spec
            .Networks.Select(network => view.GetNetwork(network.Id)?.Spec.Labels)
            .Concat(spec.Container.Secrets.Select(file => view.GetSecret(file.Id)?.Labels))
            .Select(labels => CloneOf(view, labels))
            .FirstOrDefault(owner => owner is not null && owner.Id != clone?.Id);
        return other is null
            ? null
            : Refuse(other, $"service {spec.Name} is outside it, and cannot use its networks, secrets or configs");
    }

    private static bool MayUse(StoreView view, StackRecord clone, string name)
    {
        if (view.FindNetworkByName(name)?.Spec is not { } network)
        {
            return false;
        }

        Model.Clones.CloneAllowances allowed = clone.CloneInfo!.Allowances;
        bool isAllowed = StackMembers.IsOf(clone.Name, network.Labels) || allowed.Networks.Contains(name);
        return isAllowed && (network.IsInternal || allowed.Outbound);
    }

    private static ClusterError Refuse(StackRecord clone, string reason) =>
        ClusterError.FailedPrecondition($"stack {clone.Name} is an isolated clone: {reason}");
}

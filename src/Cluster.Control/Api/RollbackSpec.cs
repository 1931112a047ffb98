namespace Cluster.Control.Api;

/// <summary>
/// Builds the spec that restores a revision of a stack. It leaves out the external objects (see
/// <see cref="StackDeclarations"/>), so they stay as they are.
/// </summary>
internal sealed class RollbackSpec(StoreView view, StackRecord stack, Revision former)
{
    private readonly DeclaredObjects _declaredNow = StackDeclarations.Of(view, stack);

    public Result<StackSpec> Build()
    {
        SecretRecord[] stored = [.. former.Secrets.Select(view.GetSecret).OfType<SecretRecord>()];
        string[] removed =
        [
            .. NeededFiles()
                .Except(stored.Select(static file => (file.Kind, file.Name)))
                .Where(file => !IsExternal(file.Kind, file.Name))
                .Select(static file => file.Name),
        ];
        if (removed.Length > 0)
        {
            return ClusterError.FailedPrecondition(
                $"stack {stack.Name} cannot roll back to revision {former.Key.Number}: "
                    + $"a secret or config that it used was removed: {string.Join(", ", removed)}"
            );
        }

        return new StackSpec
        {
            Name = stack.Name,
            Networks = former.Networks.Where(Restores).ToValueList(),
            Secrets = stored
                .Where(file => !IsExternal(file.Kind, file.Name))
                .Select(static file => file.ToSpec())
                .ToValueList(),
            Services = former.Services.Select(Restore).ToValueList(),
        };
    }

    private ServiceSpec Restore(ServiceSpec service) =>
        Production.StatedDefaults.KeepStopFirst(
            ServiceBinding.Unbind(service),
            view.FindServiceByName(service.Name)?.Spec
        );

    /// <summary>Returns the stack's secrets and configs that the revision declared or used.</summary>
    private IEnumerable<(SecretKind Kind, string Name)> NeededFiles()
    {
        DeclaredObjects declared = former.Declared ?? DeclaredObjects.None;
        return former
            .Services.SelectMany(static service => service.Container.Secrets)
            .Where(file => former.Secrets.Contains(file.Id))
            .Select(static file => (file.Kind, file.Name))
            .Concat(declared.Secrets.Select(static name => (SecretKind.Secret, name)))
            .Concat(declared.Configs.Select(static name => (SecretKind.Config, name)));
    }

    private bool IsExternal(SecretKind kind, string name) =>
        view.FindSecretByName(kind, name) is { } present
        && StackMembers.IsOf(stack.Name, present.Labels)
        && !_declaredNow.Contains(present);

    private bool IsExternal(NetworkRecord present) =>
        StackMembers.IsOf(stack.Name, present.Spec.Labels)
        && !_declaredNow.Contains(present)
        && !stack.Leaving.Contains(present.Id);

    private bool Restores(NetworkSpec network)
    {
        if (view.FindNetworkByName(network.Name) is { } present)
        {
            return !IsExternal(present);
        }

        // A revision from below feature level 4 may have declared any of its networks.
        return former.Declared is null
            || former.Declared.Networks.Contains(network.Name)
            || former.Services.SelectMany(static service => service.Networks).Any(used => used.Name == network.Name);
    }
}

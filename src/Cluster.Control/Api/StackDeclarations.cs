namespace Cluster.Control.Api;

/// <summary>
/// Decides which networks, secrets and configs of a stack come from its Compose file. Only these are pruned, rolled
/// back or reported as drift. The others are external, although the stack owns them.
/// </summary>
internal static class StackDeclarations
{
    public static DeclaredObjects Of(StoreView view, StackRecord? stack)
    {
        if (stack is null)
        {
            return DeclaredObjects.None;
        }

        return stack.Declared ?? Infer(view, stack);
    }

    /// <summary>Returns the recorded names whose objects the stack still has, or null if none were recorded.</summary>
    public static DeclaredObjects? Recorded(StoreView view, StackRecord stack) =>
        stack.Declared is { } declared ? Select(view, stack.Name, declared.Contains, declared.Contains) : null;

    /// <summary>Returns what is declared after a deployment of the spec has been written.</summary>
    /// <param name="pruned">The networks that exist only until their tasks have stopped.</param>
    public static DeclaredObjects After(
        StoreView view,
        DeclaredObjects before,
        StackSpec spec,
        ValueList<NetworkId> pruned
    )
    {
        bool Stays(NetworkRecord network) => before.Contains(network) && !pruned.Contains(network.Id);
        return Select(
            view,
            spec.Name,
            network => Stays(network) || spec.Networks.Any(one => one.Name == network.Spec.Name),
            file => before.Contains(file) || spec.Secrets.Any(one => one.Kind == file.Kind && one.Name == file.Name)
        );
    }

    /// <summary>Call it after a removal by hand, so that a successor of the same name is external.</summary>
    /// <param name="removed">The labels of the removed object.</param>
    public static void Forget(WorkingTransaction transaction, Labels removed)
    {
        StackRecord? stack = transaction.FindStackByName(removed.Get(StackRecord.Label) ?? "");
        if (stack is not null && Recorded(transaction, stack) is { } remaining && remaining != stack.Declared)
        {
            transaction.Put(stack with { Declared = remaining });
        }
    }

    /// <summary>
    /// Below feature level 4 nothing was recorded, but what a deployment writes has the time of its revision. An
    /// object that is older than the history counts as external, which loses nothing.
    /// </summary>
    private static DeclaredObjects Infer(StoreView view, StackRecord stack)
    {
        HashSet<ClusterTime> deployments =
        [
            stack.Revision.At,
            .. view.RevisionsOf(stack.Id.Value).Select(static revision => revision.At),
        ];
        return Select(
            view,
            stack.Name,
            network => deployments.Contains(network.Meta.CreatedAt),
            file => deployments.Contains(file.Meta.CreatedAt)
        );
    }

    private static DeclaredObjects Select(
        StoreView view,
        string stack,
        Func<NetworkRecord, bool> hasNetwork,
        Func<SecretRecord, bool> hasFile
    )
    {
        IEnumerable<string> networks = StackMembers
            .NetworksOf(view, stack)
            .Where(hasNetwork)
            .Select(static network => network.Spec.Name);
        ILookup<SecretKind, string> files = StackMembers
            .SecretsOf(view, stack)
            .Where(file => !file.IsReplaced && hasFile(file))
            .ToLookup(static file => file.Kind, static file => file.Name);
        return new(Sorted(networks), Sorted(files[SecretKind.Secret]), Sorted(files[SecretKind.Config]));
    }

    private static ValueList<string> Sorted(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];
}

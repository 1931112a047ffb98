namespace Cluster.Control.Commands;

/// <summary>What services and stacks were before their last changes. It goes with them.</summary>
public static class RevisionHistory
{
    /// <summary>Of each; older ones are forgotten.</summary>
    public const int Kept = 10;

    /// <summary>Oldest first, the present one last.</summary>
    public static IEnumerable<Revision> Of(StoreView view, ServiceRecord service) => view.RevisionsOf(service.Id.Value).Append(Present(service));

    /// <summary>The same of a stack.</summary>
    public static IEnumerable<Revision> Of(StoreView view, StackRecord stack) => view.RevisionsOf(stack.Id.Value).Append(Present(view, stack));

    /// <summary>All of the stack as it is now, also what was changed since it was deployed.</summary>
    public static Revision Present(StoreView view, StackRecord stack) => new()
    {
        Key = new(stack.Id.Value, stack.Revision.Number),
        At = stack.Revision.At,
        By = stack.Revision.By,
        Services = StackMembers.ServicesOf(view, stack.Name).Where(static service => !service.Removing).Select(static service => service.Spec)
            .OrderBy(static spec => spec.Name, StringComparer.Ordinal).ToValueList(),
        Networks = StackMembers.NetworksOf(view, stack.Name).Where(network => !stack.Leaving.Contains(network.Id))
            .Select(static network => network.Spec).ToValueList(),
        Files = StackMembers.FilesOf(view, stack.Name).Where(static file => !file.IsReplaced).Select(static file => file.Id).ToValueList(),
    };

    /// <summary>Keeps what the service was, if it is another one now.</summary>
    internal static void Keep(StoreView view, ServiceRecord before, ServiceRecord after, IRowWriter writer)
    {
        if (before.Revision.Number != after.Revision.Number) Keep(view, Present(before), writer);
    }

    internal static void Keep(StoreView view, Revision revision, IRowWriter writer)
    {
        writer.Put(null, revision);
        foreach (Revision old in view.RevisionsOf(revision.Key.Owner).TakeWhile(old => old.Key.Number <= revision.Key.Number - Kept))
            writer.Delete(old);
    }

    internal static void Forget(StoreView view, UInt128 owner, IRowWriter writer)
    {
        foreach (Revision revision in view.RevisionsOf(owner)) writer.Delete(revision);
    }

    private static Revision Present(ServiceRecord service) => new()
    {
        Key = new(service.Id.Value, service.Revision.Number),
        At = service.Revision.At,
        By = service.Revision.By,
        Services = [service.Spec],
    };
}

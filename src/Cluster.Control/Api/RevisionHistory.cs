using Cluster.Control.Releases;

namespace Cluster.Control.Api;

/// <summary>Keeps the earlier revisions of services and stacks. The history is deleted with its owner.</summary>
public static class RevisionHistory
{
    /// <summary>The number of revisions kept per service or stack; older ones are deleted, except a stack's last working release.</summary>
    public const int Kept = 10;

    /// <summary>Returns the service's revisions, oldest first and the current one last.</summary>
    public static IEnumerable<Revision> Of(StoreView view, ServiceRecord service) => view.RevisionsOf(service.Id.Value).Append(Present(service));

    /// <summary>Returns the stack's revisions, oldest first and the current one last.</summary>
    public static IEnumerable<Revision> Of(StoreView view, StackRecord stack) => view.RevisionsOf(stack.Id.Value).Append(Present(view, stack));

    /// <summary>Returns the stack's current state, including changes made since it was deployed.</summary>
    public static Revision Present(StoreView view, StackRecord stack) => new()
    {
        Key = new(stack.Id.Value, stack.Revision.Number),
        At = stack.Revision.At,
        By = stack.Revision.By,
        NodeName = stack.Revision.NodeName,
        Release = stack.Release,
        Declared = StackDeclarations.Recorded(view, stack),
        Services = StackMembers.ServicesOf(view, stack.Name).Where(static service => !service.Removing).Select(static service => service.Spec)
            .OrderBy(static spec => spec.Name, StringComparer.Ordinal).ToValueList(),
        Networks = StackMembers.NetworksOf(view, stack.Name).Where(network => !stack.Leaving.Contains(network.Id))
            .Select(static network => network.Spec).ToValueList(),
        Secrets = StackMembers.SecretsOf(view, stack.Name).Where(static file => !file.IsReplaced).Select(static file => file.Id).ToValueList(),
    };

    /// <summary>Stores the service's previous revision if the change created a new one.</summary>
    internal static void Keep(StoreView view, ServiceRecord before, ServiceRecord after, IRowWriter writer)
    {
        if (before.Revision.Number == after.Revision.Number) return;
        bool isJudged = view.Cluster is { FeatureLevel: >= FeatureLevels.Second }
            && before.Update is { State: UpdateState.Updating or UpdateState.Paused, CompletedAt.IsNone: true }
            && after.Update is { State: UpdateState.RollbackStarted, Cause: UpdateCause.Responses };
        Keep(view, isJudged ? Present(before) with { Outcome = after.Update!.Message } : Present(before), writer);
    }

    internal static void Keep(StoreView view, Revision revision, IRowWriter writer)
    {
        writer.Put(null, revision);
        Revision[] all = [.. view.RevisionsOf(revision.Key.Owner)];

        // However many releases fail, a stack can return to the last one that worked.
        Revision? lastWorking = all.LastOrDefault(StackReleases.HasWorked);
        foreach (Revision old in all.TakeWhile(old => old.Key.Number <= revision.Key.Number - Kept))
            if (old.Key != lastWorking?.Key) writer.Delete(old);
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
        NodeName = service.Revision.NodeName,
        Services = [service.Spec],
        Outcome = OutcomeOf(service),
    };

    /// <summary>Returns what a dependency or the requests have to say against the service's current revision.</summary>
    private static string OutcomeOf(ServiceRecord service) => service switch
    {
        { Gate: { HasFailed: true } gate } => gate.DescribeFailure(),
        { Update: { } update } when update.StartedAt < service.Revision.At => "",
        { Update: { State: UpdateState.Paused, Cause: UpdateCause.Responses } paused } => paused.Message,
        _ => service.Update?.Warning ?? "",
    };
}

using Cluster.Control.Api;

namespace Cluster.Control.Releases;

/// <summary>Decides which services a release answers for.</summary>
internal static class ReleaseTargets
{
    /// <summary>Returns the targets of the stack's latest release.</summary>
    public static IReadOnlyList<ReleaseTarget> Of(StoreView view, StackRecord stack)
    {
        if (stack.Release is { Origin: not ReleaseOrigin.Unspecified } release)
        {
            return release.Targets;
        }

        ClusterTime since = stack.Revision.At;
        ServiceRecord[] services = [.. ServicesInFile(view, stack)];
        bool isRepetition = services.All(service => service.Revision.At < since);
        return
        [
            .. services
                .Where(service => isRepetition || service.Revision.At >= since || !WasBroken(view, service))
                .Select(service => ReleaseTarget.Infer(service, since)),
        ];
    }

    /// <summary>Returns the targets that the next release takes over, because they have yet to show that they work.</summary>
    /// <param name="closed">The stack's latest revision with its verdict, or null if it has none.</param>
    public static ServiceId[] Unfinished(StoreView view, StackRecord? stack, Revision? closed) =>
        closed?.Release is { State: not ReleaseState.Succeeded }
            ? [.. Of(view, stack!).Select(static target => target.ServiceId)]
            : [];

    /// <summary>Returns the targets of a release whose changes have just been written.</summary>
    /// <param name="services">The services in its file.</param>
    /// <param name="changed">The names of those that it has changed.</param>
    /// <param name="unfinished">See <see cref="Unfinished"/>.</param>
    public static ValueList<ReleaseTarget> Select(
        StoreView view,
        IEnumerable<ServiceRecord> services,
        IReadOnlyCollection<string> changed,
        ServiceId[] unfinished
    )
    {
        // The fix for one service must not fail for another. But a release that changes no service asks whether
        // the file works, so it answers for every change that has not succeeded yet.
        bool IsTakenOver(ServiceRecord service) =>
            changed.Count == 0
                ? unfinished.Contains(service.Id) || service.Update is { IsUnfinished: true }
                : unfinished.Contains(service.Id) && !WasBroken(view, service);
        return
        [
            .. services
                .Where(service => changed.Contains(service.Spec.Name) || IsTakenOver(service))
                .Select(ReleaseTarget.Of),
        ];
    }

    /// <summary>In the order of their names.</summary>
    public static IEnumerable<ServiceRecord> ServicesInFile(StoreView view, StackRecord stack) =>
        StackMembers
            .ServicesOf(view, stack.Name)
            .Where(service => !service.Removing && stack.Release?.Leftovers.Contains(service.Spec.Name) != true)
            .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal);

    /// <summary>Returns null if the service is gone, was scaled to zero by hand, or has changed beyond its history.</summary>
    public static Rollout? RolloutOf(StoreView view, ReleaseTarget target)
    {
        if (view.GetService(target.ServiceId) is not { } service)
        {
            return null;
        }

        ServiceSpec? spec =
            service.Revision.Number == target.Revision
                ? service.Spec
                : view.GetRevision(new(service.Id.Value, target.Revision))?.Services[0];
        bool isStopped =
            target.Replicas > 0
            && service is { Spec: { Replicas: 0, Scaling: null }, Update: not { IsRollback: true } };
        return spec is null || isStopped ? null : view.RolloutOf(service, new(target.Revision) { Spec = spec });
    }

    /// <summary>Whether the service is a target of a release that has no verdict yet, or still fails after its release has failed.</summary>
    public static bool IsAwaited(StoreView view, ServiceRecord service) =>
        StackMembers.StackOf(service) is { } stack
        && view.FindStackByName(stack)?.Release is { State: ReleaseState.Deploying or ReleaseState.Failed } release
        && release.Targets.Any(target => target.ServiceId == service.Id)
        && (release.State == ReleaseState.Deploying || WasBroken(view, service));

    /// <summary>Whether a target has reached its goal only because it has scaled to zero or lost its nodes.</summary>
    public static bool HasIdle(StoreView view, StackRelease release) =>
        release.Targets.Any(target =>
            RolloutOf(view, target) is { Wanted: 0 } idle && (target.Replicas > 0 || idle.Service.Spec.Mode.IsGlobal())
        );

    /// <summary>Whether the service fails by itself, and no change to it is in progress.</summary>
    private static bool WasBroken(StoreView view, ServiceRecord service)
    {
        if (service is { Gate: not null } or { Update.IsUnfinished: true })
        {
            return false;
        }

        ServiceHealth health = view.HealthOf(service);
        return health.State is HealthState.Down or HealthState.Degraded
            || health.Slots.Any(static slot => slot.ExitsInRow >= SlotHealth.CrashLoopExits)
            || FirstResponseCheck.FailureOf(service) is not null;
    }
}

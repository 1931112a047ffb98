using Cluster.Control.Orchestrator;

namespace Cluster.Control.Members;

/// <summary>What a rolling update has to respect in a set of members: the limit, and that the primary goes last.</summary>
internal static class MemberUpdates
{
    /// <summary>A usual failover, during which the remaining members fail their readiness checks.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(30);

    /// <summary>Returns why the update may not stop this task yet. One that is not ready may go, since the update may repair it.</summary>
    public static MemberWait? FindUpdateWait(this MemberSet set, TaskRecord old, UpdatePolicy policy) =>
        old.IsReady ? set.FindWait([WorkQueue.SlotOf(old)], set.LimitOf(policy)) : null;

    /// <summary>
    /// A member may fail its readiness check only because others are down. If its stop would exceed the limit, returns until
    /// when it may recover by itself: counted from its own failure, and from the last start of another member.
    /// </summary>
    public static ClusterTime? FindRecoveryEnd(this MemberSet set, ServiceRecord service, TaskRecord old)
    {
        int limit = set.LimitOf(set.PolicyOf(service));
        if (old.IsReady || set.FindWait([WorkQueue.SlotOf(old)], limit) is null)
        {
            return null;
        }

        ClusterTime since = set
            .Members.Where(static member => member.IsAvailable)
            .Select(static member => member.Task.Status.Since)
            .Aggregate(old.Status.UnreadySince, ClusterTime.Later);
        return since + RecoveryTime + (service.Spec.Container.Readiness?.Interval ?? TimeSpan.Zero);
    }

    /// <summary>Whether the update must not stop the old task yet, although its replacement is prepared.</summary>
    /// <param name="slots">All slots of the service.</param>
    public static bool HoldsStop(
        this MemberSet set,
        ServiceRecord service,
        IEnumerable<UpdateSlot> slots,
        TaskRecord old
    ) => set.FindUpdateWait(old, set.PolicyOf(service)) is not null || IsEarlyPrimary(set, service, slots, old);

    /// <summary>Whether the update must not prepare a replacement for the old task yet.</summary>
    /// <param name="slots">All slots of the service.</param>
    /// <param name="begun">The slots whose old tasks are about to stop.</param>
    public static bool HoldsStart(
        this MemberSet set,
        ServiceRecord service,
        IEnumerable<UpdateSlot> slots,
        TaskRecord old,
        IReadOnlySet<int> begun
    )
    {
        UpdatePolicy policy = set.PolicyOf(service);
        if (!old.IsReady || IsEarlyPrimary(set, service, slots, old))
        {
            return old.IsReady;
        }

        // No member becomes unavailable, unless the new task needs the old one's place.
        if (policy.Order == UpdateOrder.StartFirst)
        {
            return false;
        }

        int aboutToStop = set.Members.Count(member =>
            member.IsAvailable && member.Service.Id == service.Id && begun.Contains(member.Key.Slot)
        );
        int limit = set.LimitOf(policy) - aboutToStop;
        return limit <= 0 || set.FindWait([WorkQueue.SlotOf(old)], limit) is not null;
    }

    /// <summary>Whether the task is a primary, and standbys have yet to be replaced. An update of all tasks at once has no order.</summary>
    private static bool IsEarlyPrimary(
        MemberSet set,
        ServiceRecord service,
        IEnumerable<UpdateSlot> slots,
        TaskRecord old
    )
    {
        if (old is not { IsReady: true, Status.IsPrimary: true } || set.LimitOf(set.PolicyOf(service)) == int.MaxValue)
        {
            return false;
        }

        return slots.Any(slot =>
                slot.Old is { Status.IsPrimary: false } && (slot.New is not null || slot.IsOutdated(service))
            ) || set.Members.Any(member => member.Service.Id != service.Id && IsOutdatedStandby(member));
    }

    /// <summary>A service behind a gate does not count, because it may wait for the primary's service.</summary>
    private static bool IsOutdatedStandby(Member member) =>
        member is { Service: { Update: { IsGoingOn: true, Trial: null }, Gate: null }, IsPrimary: false }
        && member.Task.Template != member.Service.Template;
}

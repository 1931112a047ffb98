using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;

namespace Cluster.Control.Members;

/// <summary>
/// The members of one service, or of all services of a group, at one moment. It decides whether a planned operation may
/// stop some of them. Updates, drains, volume moves, reboots, upgrades, preemption and forecasts all ask here.
/// </summary>
internal sealed class MemberSet
{
    private const int MaxNamed = 3;

    private readonly StoreView _view;
    private readonly ServiceHealth[] _health;

    private MemberSet(StoreView view, IReadOnlyList<ServiceRecord> services)
    {
        _view = view;
        Services = services;
        _health = [.. services.Select(view.HealthOf)];
        Members = [.. _health.SelectMany(MembersOf)];
    }

    public IReadOnlyList<ServiceRecord> Services { get; }

    public IReadOnlyList<Member> Members { get; }

    public IEnumerable<Member> Unavailable => Members.Where(static member => !member.IsAvailable);

    /// <summary>Whether members are ready, but none is the primary. A set without a ready member lacks replicas instead.</summary>
    public bool LacksPrimary => Array.Exists(_health, static health => health.LacksPrimary);

    /// <summary>The highest setting in a group counts, so that one command can raise it.</summary>
    public int MaxUnavailable => Math.Max(ExplicitLimit, MemberPolicy.DefaultMaxUnavailable);

    private int ExplicitLimit => Services.Max(static service => service.Spec.Members.MaxUnavailable);

    /// <summary>Below the fourth feature level, nobody could override the limit, and addresses could not be stored.</summary>
    public static bool AreKnown(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };

    public UpdatePolicy PolicyOf(ServiceRecord service) => UpdateFailureRules.PolicyOf(_view, service);

    /// <summary>Returns null if the service has no members.</summary>
    public static MemberSet? Of(StoreView view, ServiceRecord service) =>
        ServicesOf(view, service) is { Count: > 0 } services ? new(view, services) : null;

    /// <summary>Returns each set that these services belong to, once.</summary>
    public static IEnumerable<MemberSet> Of(StoreView view, IEnumerable<ServiceRecord> services) =>
        services
            .Select(service => ServicesOf(view, service))
            .Where(static set => set.Count > 0)
            .DistinctBy(static set => set[0].Id)
            .Select(set => new MemberSet(view, set));

    /// <summary>Returns the services of the set, without reading their tasks. Empty if the service has no members.</summary>
    public static IReadOnlyList<ServiceRecord> ServicesOf(StoreView view, ServiceRecord service)
    {
        if (service.Removing || !AreKnown(view) || !service.Spec.HasMembers())
        {
            return [];
        }

        string group = service.Spec.Members.Group;
        return group.Length == 0 ? [service] : [.. view.Services.Where(IsInGroup)];

        bool IsInGroup(ServiceRecord other) =>
            !other.Removing
            && other.Spec.Members.Group == group
            && StackMembers.StackOf(other) == StackMembers.StackOf(service);
    }

    /// <summary>Whether the change may have made a member available, or changed a set or its limit.</summary>
    public static bool MayChange(Change change) =>
        change switch
        {
            { Before: TaskRecord before, After: TaskRecord after } => before.CanServe != after.CanServe
                || before.DesiredState != after.DesiredState
                || before.Status.State != after.Status.State
                || before.Status.IsPrimary != after.Status.IsPrimary,
            { Before: NodeRecord before, After: NodeRecord after } => !NodeFacts.AreSame(before, after)
                || before.Status.IsLate != after.Status.IsLate,
            { Before: VolumeRecord before, After: VolumeRecord after } => ProgressOf(before) != ProgressOf(after),
            _ => change.Table is Table.Tasks or Table.Nodes or Table.Services or Table.Volumes,
        };

    public bool HasPrimaryBeside(ServiceId service) =>
        Array.Exists(_health, health => health.HasPrimary && health.Service.Id != service);

    /// <summary>An explicit parallelism wins over the default limit, but not over an explicit one.</summary>
    public int LimitOf(UpdatePolicy policy)
    {
        if (ExplicitLimit > 0)
        {
            return ExplicitLimit;
        }

        return policy.Parallelism == 0 ? int.MaxValue : policy.Parallelism;
    }

    /// <summary>
    /// Returns what has to happen before these slots may stop together, or null if they may stop now. More slots than the
    /// limit, such as those that share a volume, go when all others are available.
    /// </summary>
    public MemberWait? FindWait(IReadOnlyCollection<SlotKey> stopping, int? limit = null)
    {
        Member[] own = [.. Members.Where(member => stopping.Contains(member.Key))];
        Member[] awaited = [.. Unavailable.Where(member => !stopping.Contains(member.Key))];
        int needed = own.Length + awaited.Length;
        int allowed = limit ?? MaxUnavailable;
        if (awaited.Length == 0 || needed <= allowed || !Array.Exists(own, static member => member.IsRunning))
        {
            return null;
        }

        string text = $"waits for {NamesOf(awaited)} to be ready: {DescribeLimit(own[0].Service, allowed, needed)}";
        return new(awaited, text);
    }

    /// <summary>Whether the limit holds if these slots stop too. Unlike a planned operation, they may not come back soon.</summary>
    public bool AllowsLoss(IReadOnlyCollection<SlotKey> stopping) =>
        Members.Count(member => !member.IsAvailable || stopping.Contains(member.Key)) <= MaxUnavailable;

    /// <summary>Like <see cref="FindWait"/>, for a task on a drained node.</summary>
    public MemberWait? FindDrainWait(TaskRecord task) =>
        HasOnly(task.NodeId) ? null : FindWait([WorkQueue.SlotOf(task)]);

    /// <summary>Whether no other node could ever run a member. Stopping that node then means stopping them all.</summary>
    public bool HasOnly(NodeId node) => SuitableNodes().All(other => other.Id == node);

    public IEnumerable<NodeRecord> SuitableNodes() => SuitableNodes(_view, Services.Select(static one => one.Spec));

    /// <summary>The nodes that meet the constraints of one of the services, also those that are down or drained.</summary>
    public static IEnumerable<NodeRecord> SuitableNodes(StoreView view, IEnumerable<ServiceSpec> services)
    {
        PlacementConstraints[] constraints = [.. services.Select(static one => PlacementConstraints.Of(one.Placement))];
        return view.Nodes.Where(node => !node.Status.HasLeft && Array.Exists(constraints, one => one.Matches(node)));
    }

    /// <summary>States the limit, and the command that raises it to <paramref name="needed"/>.</summary>
    public string DescribeLimit(ServiceRecord service, int allowed, int needed) =>
        $"at most {allowed} of {Members.Count} members may be unavailable; "
        + $"'cluster service update --detach --max-unavailable {needed} {service.Spec.Name}' overrides this";

    public static string NamesOf(IReadOnlyCollection<Member> members)
    {
        string names = string.Join(
            ", ",
            members.Select(static one => one.Name).Order(StringComparer.Ordinal).Take(MaxNamed)
        );
        return members.Count > MaxNamed ? $"{names} and others" : names;
    }

    private static (NodeId, VolumePhase, bool, bool, bool) ProgressOf(VolumeRecord volume) =>
        (volume.NodeId, volume.Phase, volume.IsDone, volume.NeedsRestart, volume.WasRestarted);

    private IEnumerable<Member> MembersOf(ServiceHealth health) =>
        health.Slots.Select(slot => new Member(health.Service, slot, IsAvailable(slot)));

    private bool IsAvailable(SlotHealth slot)
    {
        if (slot.Running is not { } task)
        {
            return slot.IsFinished || slot.IsResting;
        }

        // A move decides to stop the task one step before it does so.
        return _view.GetNode(task.NodeId) is { Status.IsLate: false }
            && !VolumeGroup.RecordsOf(_view, task).Any(static volume => volume.Phase == VolumePhase.Stopping);
    }
}

/// <summary>Why an operation may not stop a member yet.</summary>
/// <param name="Awaited">The members that are unavailable.</param>
/// <param name="Text">Continues a sentence that begins with the operation.</param>
internal sealed record MemberWait(IReadOnlyList<Member> Awaited, string Text);

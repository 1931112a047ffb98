using System.Globalization;
using Cluster.Control.Members;
using Cluster.Control.Volumes;

namespace Cluster.Control.Scheduler;

/// <summary>A task that would get another node if it were placed now.</summary>
public sealed record TaskMove(TaskRecord Task, string Service, NodeRecord From, NodeRecord To, string Reason)
{
    /// <summary>The local volumes that move, and take the task along.</summary>
    public ValueList<string> Volumes { get; init; } = [];
}

/// <summary>
/// Chooses which tasks of replicated services to move so that they are where the scheduler would put them now. Every
/// move makes the task counts more even, so a second plan after the first is empty. A task with local volumes moves
/// only at a user's request, and only if no other task uses them.
/// </summary>
public static class RebalancePlan
{
    /// <summary>Nodes whose task counts differ by less than this fraction (1/n) count as equally loaded.</summary>
    private const int Tolerance = 10;

    private static readonly Dictionary<NodeId, int> Nothing = [];

    /// <param name="view">Is scanned in full, so this is meant for user requests and idle periods.</param>
    /// <param name="services">The services to rebalance, or null for all.</param>
    /// <param name="most">The maximum number of moves.</param>
    /// <param name="now">The current time, to find recent failures.</param>
    /// <param name="withData">Whether tasks with local volumes move too, which stops them for a moment.</param>
    public static IReadOnlyList<TaskMove> Of(
        StoreView view, IReadOnlySet<ServiceId>? services, int most, ClusterTime now, bool withData = false)
    {
        NodeSet load = NodeSet.Of(view);

        // Moving data stops a task for a moment, so services without volumes even out the load first.
        ServiceRecord[] movable =
        [
            .. view.Services.Where(service => IsMovable(service) && services?.Contains(service.Id) != false)
                .OrderBy(static service => service.Spec.Container.Mounts.Any(static mount => mount.Type == MountType.Volume))
                .ThenBy(static service => service.Spec.Name, StringComparer.Ordinal),
        ];
        List<TaskMove> moves = [];
        HashSet<TaskId> moved = [];

        // Balance each service on its own first. That changes the nodes' total load, which the second round evens out.
        foreach (bool isByService in (bool[])[true, false])
        {
            foreach (ServiceRecord service in movable)
            {
                while (moves.Count < most
                    && FindMove(view, load, service, moved, isByService, withData, now) is { } move)
                {
                    moves.Add(move);
                    moved.Add(move.Task.Id);
                }
            }
        }

        return moves;
    }

    /// <summary>Global services and jobs need no moving, and an update reschedules tasks anyway.</summary>
    public static bool IsMovable(ServiceRecord service) =>
        service is { Removing: false, Spec.Mode: ServiceMode.Replicated, Update: not { IsOpen: true } };

    /// <summary>Whether a task has a volume that its replacement on another node would not find.</summary>
    private static bool HasData(TaskTemplate template, NodeRecord node) => template.Container.Mounts.Any(
        mount => mount is { Type: MountType.Volume, Storage: null, Data: not DataUse.Scratch }
            && !node.Description.Inventory.IsShare(mount.Source));

    /// <summary>Whether a task has data that cannot move: in a directory of its node, an image's volume, or its writable layer.</summary>
    private static bool HasFixedData(StoreView view, ServiceRecord service, TaskRecord task, NodeRecord node) =>
        node.Description.Inventory.TaskData.Any(data => data.TaskId == task.Id)
        || PathClaims.Of(service, service.Spec.Container.Mounts, task.Slot).Any(
            path => PathClaims.Find(view, path) is not null && node.Description.Inventory.FindPath(path.Path) is not { IsRemote: true });

    /// <summary>Returns the task's volumes if all have names, are its alone, and are not moving.</summary>
    private static VolumeGroup? FindMovable(StoreView view, TaskTemplate template, TaskRecord task) =>
        template.Container.Mounts.Any(static mount => mount.IsAnonymousVolume() && mount.Data != DataUse.Scratch)
            ? null
            : VolumeGroup.OfNode(view, task.NodeId)
            .FirstOrDefault(group => group.Slots.Count == 1 && group.Tasks.Contains(task)
                && group.Records(view)
                .All(static volume => volume is { Phase: VolumePhase.Settled, WantedNode.IsNone: true }));

    /// <summary>Finds the next move and also applies it to the node set.</summary>
    private static TaskMove? FindMove(
        StoreView view, NodeSet load, ServiceRecord service, HashSet<TaskId> moved, bool isByService, bool withData,
            ClusterTime now)
    {
        if (view.GetTemplate(service.Template) is not { } template) return null;

        // Tasks on one node are equivalent, and the newest has the least to lose. The fullest nodes come first.
        IEnumerable<TaskRecord> candidates = view.TasksOfService(service.Id)
            .Where(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running } && task.Template == service.Template
                && !moved.Contains(task.Id))
            .GroupBy(static task => task.NodeId)
            .OrderByDescending(node => load.ActiveOn(service.Id, node.Key))
            .ThenByDescending(node => load.Find(node.Key)?.Active ?? 0).ThenBy(static node => node.Key)
            .Select(static node => node.MaxBy(static task => (task.Meta.CreatedVersion, task.Id.Value))!);
        foreach (TaskRecord task in candidates.ToArray())
        {
            if (load.Find(task.NodeId) is not { IsAvailable: true, Node: { } from } home) continue;
            if (HasFixedData(view, service, task, from)) continue;
            VolumeGroup? data = withData && HasData(template, from) ? FindMovable(view, template, task) : null;
            VolumeTargets? targets = data is null ? null : new(view, load, data);
            if (HasData(template, from) && (targets is null || targets.FindPin() is not null)) continue;
            load.Apply(task, null);
            if (FindBetter(view, load, service, template, task, home, targets, isByService, now) is var (to, reason))
            {
                load.Apply(null, task with { NodeId = to.Id });
                return new TaskMove(
                    task, service.Spec.Name, from, to.Node!, reason) { Volumes = data?.Names.ToValueList() ?? [] };
            }

            load.Apply(null, task);
        }

        return null;
    }

    /// <param name="load">The node set without the task.</param>
    /// <param name="isByService">Whether to ignore the nodes' total load from all services.</param>
    private static (NodeInfo Node, string Reason)? FindBetter(
        StoreView view, NodeSet load, ServiceRecord service, TaskTemplate template, TaskRecord task, NodeInfo home,
            VolumeTargets? targets,
        bool isByService, ClusterTime now)
    {
        NodeFilters filters = new(view, service, template, targets is null ? task.Slot : 0) { Load = load,
            BringsVolumes = targets is not null };
        CandidateRanking ranking = new(load, service.Id, now, view.Cluster?.Spec.TaskHistoryLimit ?? -1) { Leaving = Nothing };
        NodesByLabel branches = filters.FindAvailable();
        ICandidateSource nodes =
            new SpreadByPreference(load, branches, ranking, filters.FindNear(), node => filters.Check(view, node, 0) == FilterResult.Fits);
        IReadOnlyList<ServiceRecord> memberSet = MemberSet.ServicesOf(view, service);
        Func<NodeId, int> members = MemberCandidates.CounterOf(memberSet, load);
        nodes = new MemberCandidates(prepared: null, nodes, members);
        NodeInfo? best = null;
        while (best is null && nodes.TryTake(out NodeInfo node))
            if (node == home || (filters.Check(view, node, ranking.ActiveOn(node.Id)) == FilterResult.Fits
                && targets?.FindObstacle(node.Id) is null))
                best = node;
        if (best is null || best == home) return null;
        if (members(home.Id) > members(best.Id))
        {
            string group = $"group {service.Spec.Members.Group}";
            return (best, Compare(home.Node!.Spec.Name, members(home.Id) + 1, best.Node!.Spec.Name, members(best.Id), group));
        }

        if (branches.Find(home.Id) is not { } homeBranch || branches.Find(best.Id) is not { } bestBranch) return null;

        // Compare as the scheduler does: by the spread labels, then by node.
        for (int level = 1; level <= homeBranch.Values.Count; level++)
        {
            int there = CountIn(homeBranch, level), here = CountIn(bestBranch, level);
            if (there > here)
                return (best, Compare(ValueOf(homeBranch, level), there + 1, ValueOf(bestBranch, level), here, service.Spec.Name));
            if (there < here) return null;
        }

        Candidate old = ranking.Rank(home), next = ranking.Rank(best);
        string from = home.Node!.Spec.Name, to = best.Node!.Spec.Name;
        if (next.IsUnderPressure) return null;
        if (old.Penalised != next.Penalised) return old.Penalised ? (best, $"{service.Spec.Name} has failed often on {from}") : null;
        if (old.ActiveOfService != next.ActiveOfService)
            return old.ActiveOfService > next.ActiveOfService
                ? (best, Compare(from, old.ActiveOfService + 1, to, next.ActiveOfService, service.Spec.Name))
                : null;
        return !isByService && old.Active - next.Active > old.Active / Tolerance
            ? (best, Compare(from, old.Active + 1, to, next.Active, "all services"))
            : null;

        int CountIn(LabelBranch branch, int level) => ranking.Shares.Keys.Sum(id =>
            branches.Find(id) is { } other && other.Values.Take(level).SequenceEqual(branch.Values.Take(level), StringComparer.Ordinal)
                ? ranking.ActiveOn(id)
                : 0);

        string ValueOf(LabelBranch branch, int level) => $"{service.Spec.Placement.SpreadOver[level - 1]}={branch.Values[level - 1]}";
    }

    private static string Compare(string from, int there, string to, int here, string what) =>
        string.Create(CultureInfo.InvariantCulture, $"{from} has {there} {(there == 1 ? "task" : "tasks")} of {what}, {to} has {here}");
}

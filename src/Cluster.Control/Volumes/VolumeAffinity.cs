using Cluster.Control.Scheduler;
using Cluster.Model.Placement;

namespace Cluster.Control.Volumes;

/// <summary>
/// The nodes that have a slot's data. The slot's task goes to one of them or waits, since anywhere else it would start
/// with an empty volume. A slot that has run follows its claims. A service that has not used its volumes yet goes to a
/// node that already has them, as they may have been filled for it or by another service. Further slots start with
/// their own volumes.
/// </summary>
internal sealed class VolumeAffinity
{
    public static readonly VolumeAffinity None = new([], [], isOfClaims: false);

    private readonly Place[] _places;

    private VolumeAffinity(Place[] places, NodeId[] nodes, bool isOfClaims) =>
        (_places, Nodes, IsOfClaims) = (places, nodes, isOfClaims);

    /// <summary>Whether the task is restricted to <see cref="Nodes"/>.</summary>
    public bool IsBound => _places.Length > 0;

    /// <summary>The nodes to which a bound task may go. Empty if its volumes are on different nodes.</summary>
    public IReadOnlyList<NodeId> Nodes { get; }

    /// <summary>
    /// Whether the affinity comes from the slot's claims. Otherwise it comes from the nodes' volumes, and changes with
    /// them.
    /// </summary>
    public bool IsOfClaims { get; }

    /// <summary>What happens to one of the volumes, and whether it is on its way. Null if nothing does.</summary>
    private (string Text, bool IsUnderWay)? Move { get; init; }

    /// <summary>The bind mounts whose claims bind the task.</summary>
    public IReadOnlyList<ClaimedPath> Paths { get; private init; } = [];

    private bool IsNodeGone { get; init; }

    /// <summary>The user of a one-off task must not be advised to release the data of its service.</summary>
    private bool IsOfOneOffTask { get; init; }

    /// <summary>Why the claimed data cannot be used, or empty. It depends on the reports of all nodes.</summary>
    public string Problem { get; private init; } = "";

    /// <param name="view">Contains the claims and nodes.</param>
    /// <param name="service">The service whose task is being placed.</param>
    /// <param name="volumes">The task's volumes.</param>
    /// <param name="slot">The task's slot, or 0 for no particular slot, as in global services.</param>
    public static VolumeAffinity Of(StoreView view, ServiceRecord service, ServiceVolumes volumes, int slot)
    {
        if (slot == 0 || !VolumeClaims.AreKept(view)) return None;
        if (service.Spec.Container.OneOff is { } origin && view.GetService(origin.ServiceId) is { } owner)
        {
            VolumeAffinity data = OfOneOff(view, owner, volumes, origin.Slot);
            return new(data._places, [.. data.Nodes], data.IsOfClaims)
            {
                Move = data.Move, IsNodeGone = data.IsNodeGone, Problem = data.Problem, Paths = data.Paths, IsOfOneOffTask = true,
            };
        }

        VolumeAffinity affinity = volumes.All.Count == 0 ? None : OfVolumes(view, service, volumes, slot);
        return affinity.WithRestored(view, service, slot).WithPaths(view, service, volumes, slot);
    }

    /// <summary>Whether anything but named volumes may bind the service's tasks, so that each slot is placed on its own.</summary>
    public static bool MayBind(StoreView view, ServiceRecord service, ServiceVolumes volumes)
    {
        if (view.Cluster?.Spec.Restore is not null) return true;
        ServiceRecord? owner = service.Spec.Container.OneOff is { } origin ? view.GetService(origin.ServiceId) : service;
        return owner is not null && PathClaims.AreKept(view) && volumes.Mounts.Any(mount => MountData.HoldsTasks(owner.Spec, mount));
    }

    /// <summary>Returns the slot's claim. Without one, a slot follows the other replicas to a shared volume.</summary>
    private static VolumeClaim? ClaimOf(StoreView view, ServiceRecord service, ServiceVolumes volumes, int slot, string volume)
    {
        VolumeClaim? own = view.GetVolumeClaim(new(service.Spec.Name, slot, volume));
        if (own is { NodeId.IsNone: false } || !volumes.Shared.Contains(volume)) return own;
        return view.VolumeClaimsNamed(volume).FirstOrDefault(claim => claim.Key.Service == service.Spec.Name) ?? own;
    }

    /// <summary>Before any replica has claimed shared data, the first one that is placed decides the node.</summary>
    private static VolumeAffinity OfFirstReplica(StoreView view, ServiceRecord service, string data)
    {
        TaskRecord? first = view.TasksOfService(service.Id).FirstOrDefault(task =>
            task.IsCurrent() && task.HoldsNode() && !task.IsPrePull()
            && view.GetTemplate(task.Template)?.Container.Mounts == service.Spec.Container.Mounts);
        if (first is null || view.GetNode(first.NodeId) is not { } node) return None;
        bool isRemote = node.Description.Inventory.IsShare(data) || node.Description.Inventory.FindPath(data) is { IsRemote: true };
        return isRemote ? None : new([new Place(data, node.Id, node.Name)], [node.Id], isOfClaims: false);
    }

    /// <summary>A new volume goes to the node that has the anonymous volume whose data it takes over.</summary>
    private static VolumeAffinity OfTakeover(StoreView view, ServiceRecord service, ServiceVolumes volumes, int slot)
    {
        IEnumerable<NodeRecord> lastUsed = view.TasksOfSlot(service.Id, slot).OrderByDescending(static task => task.Meta.CreatedVersion)
            .Select(task => view.GetNode(task.NodeId)).OfType<NodeRecord>();
        foreach (NodeRecord node in lastUsed.Concat(view.Nodes).Where(ReportedVolumes.IsMember))
        {
            foreach (TaskData data in node.Description.Inventory.TaskData.Where(data => data.Service == service.Spec.Name && data.Slot == slot))
            {
                Mount? mount = volumes.Mounts.FirstOrDefault(mount => mount.IsNamedVolume() && mount.Target.TrimEnd('/') == data.Target);
                if (mount is { NoCopy: false, Subpath: "", IsExternal: false })
                    return new([new Place(data.Name, node.Id, node.Name)], [node.Id], isOfClaims: false);
            }
        }

        return None;
    }

    /// <summary>During a restore, a task goes to the node that has the files of its anonymous volumes.</summary>
    private VolumeAffinity WithRestored(StoreView view, ServiceRecord service, int slot)
    {
        if (view.Cluster?.Spec.Restore is null) return this;
        string prefix = RestoredVolumes.PrefixOf(service.Spec.Name, slot);
        NodeRecord? node = view.Nodes.FirstOrDefault(one => one.IsMember() && one.Description.Inventory.HasAnyWithPrefix(prefix));
        return node is null ? this : Narrow(new Place(prefix + '*', node.Id, node.Name), [node.Id]);
    }

    private VolumeAffinity WithPaths(StoreView view, ServiceRecord service, ServiceVolumes volumes, int slot)
    {
        VolumeAffinity affinity = this;
        NodeId preferred = default;
        foreach (ClaimedPath path in PathClaims.AreKept(view) ? PathClaims.Of(service, volumes.Mounts, slot) : [])
        {
            if (PathClaims.Find(view, path) is { } claim)
            {
                Place place = new(path.Path, claim.NodeId, VolumeClaims.LastNodeOf(view, claim));
                affinity = affinity.Narrow(place, PathClaims.NodesWith(view, path, claim), path);
                if (PathClaims.PrefersHome(view, service, path, claim)) preferred = claim.NodeId;
            }
            else if (path.Mount.Data == DataUse.Shared && OfFirstReplica(view, service, path.Path) is { IsBound: true } first)
            {
                affinity = affinity.Narrow(first._places[0], first.Nodes);
            }
        }

        return affinity.Nodes.Contains(preferred) ? affinity.Narrow(place: null, [preferred]) : affinity;
    }

    private VolumeAffinity Narrow(Place? place, IReadOnlyList<NodeId> nodes, ClaimedPath? path = null) =>
        new(place is null ? _places : [.. _places, place], [.. nodes.Where(Allows)], IsOfClaims || path is not null)
        {
            Move = Move, IsNodeGone = IsNodeGone, Problem = Problem, Paths = path is null ? Paths : [.. Paths, path],
        };

    private static VolumeAffinity OfVolumes(StoreView view, ServiceRecord service, ServiceVolumes volumes, int slot)
    {
        VolumeClaim[] own = [.. volumes.All.Select(volume => ClaimOf(view, service, volumes, slot, volume)).OfType<VolumeClaim>()];
        if (volumes.Shared is [var shared, ..] && own.All(static claim => claim.NodeId.IsNone)
            && OfFirstReplica(view, service, shared) is { IsBound: true } beside) return beside;
        if (own.Length > 0)
        {
            Place[] places =
            [
                .. own.Where(static claim => !claim.NodeId.IsNone)
                    .Select(claim => new Place(claim.Key.Volume, claim.NodeId, VolumeClaims.LastNodeOf(view, claim))
                    {
                        HasReplica = view.FindVolume(claim.NodeId, claim.Key.Volume)?.CompleteReplicas().Any() == true,
                    }),
            ];
            if (places.Length > 0)
            {
                IEnumerable<string> unclaimed = volumes.All.Except(own.Select(static claim => claim.Key.Volume));
                places = [.. places, .. PreparedElsewhere(view, service, unclaimed, places[0].NodeId)];
            }

            NodeId[] nodes = [.. places.Select(static place => place.NodeId).Distinct()];
            return places.Length == 0 ? None : new(places, nodes.Length == 1 ? nodes : [], isOfClaims: true)
            {
                Move = places.Select(place => Volumes.VolumeTexts.OfWaiting(view, place.NodeId, place.Volume))
                    .FirstOrDefault(static text => text is not null),
                IsNodeGone = nodes.Any(node => !view.GetNode(node).IsMember()),
                Problem = own.Select(claim => VolumeProblems.Of(view, claim)).FirstOrDefault(static text => text.Length > 0) ?? "",
            };
        }

        VolumeAffinity prepared = HasUsed(view, service, volumes)
            ? None
            : OfNodes(view, PlacementConstraints.Of(service.Spec.Placement), volumes.All);
        return prepared.IsBound ? prepared : OfTakeover(view, service, volumes, slot);
    }

    /// <summary>A one-off task follows its service's claims, or else a task of it that has yet to claim, or else the nodes' volumes.</summary>
    private static VolumeAffinity OfOneOff(StoreView view, ServiceRecord owner, ServiceVolumes volumes, int slot)
    {
        if (Of(view, owner, volumes, slot) is { IsOfClaims: true } claimed) return claimed;
        if (volumes.All.Count == 0) return None;
        NodeRecord[] busy =
        [
            .. view.TasksOfService(owner.Id).Where(task => task.HoldsNode() && (slot == 0 || task.Slot == slot))
                .Select(static task => task.NodeId).Distinct().Select(view.GetNode).OfType<NodeRecord>(),
        ];
        if (busy.Length == 0) return OfNodes(view, PlacementConstraints.Of(owner.Spec.Placement), volumes.All);
        Place[] places = [.. busy.SelectMany(node => volumes.All.Select(volume => new Place(volume, node.Id, node.Spec.Name)))];
        return new(places, [.. busy.Select(static node => node.Id)], isOfClaims: false);
    }

    /// <summary>Whether a task of the service was placed with one of the volumes. Its former mounts do not count.</summary>
    private static bool HasUsed(StoreView view, ServiceRecord service, ServiceVolumes volumes)
    {
        if (view.VolumeClaimsOfService(service.Spec.Name).Any(claim => volumes.All.Contains(claim.Key.Volume))) return true;
        return view.TasksOfService(service.Id).Where(static task => !task.NodeId.IsNone && !task.IsPrePull())
            .DistinctBy(static task => task.Template)
            .Any(task => VolumeGroup.NamesOf(view, service, task.Template, volumes.Slot).Any(volumes.All.Contains));
    }

    /// <summary>
    /// Returns newly mounted volumes that exist only on other nodes than the slot's data, and that nothing else uses. They
    /// were restored or filled for the service, which must not get empty ones instead.
    /// </summary>
    private static IEnumerable<Place> PreparedElsewhere(StoreView view, ServiceRecord service, IEnumerable<string> unclaimed, NodeId home)
    {
        foreach (string name in service.Spec.Replicas == 1 ? unclaimed : [])
        {
            NodeRecord[] nodes = [.. view.Nodes.Where(node => node.IsMember() && node.LiveVolume(name) is not null)];
            if (nodes is not [var only] || only.Id == home) continue;
            bool isUsed = ClaimedVolume.Find(view, only.Id, name) is { Claims.Count: > 0 } || view.Services.Any(
                other => other.Spec.Mode.IsGlobal() && VolumeGroup.NamesOf(view, other, other.Template, 0).Contains(name));
            if (!isUsed) yield return new Place(name, only.Id, only.Name);
        }
    }

    /// <summary>Whether a change of the node may outdate this affinity, although the claims stay the same.</summary>
    public bool DependsOn(NodeId node) =>
        IsOfClaims && (Paths.Count > 0 || Problem.Length > 0 || IsNodeGone || Nodes.Count == 0 || Nodes.Contains(node));

    public bool Allows(NodeId node) => !IsBound || Nodes.Contains(node);

    /// <summary>Returns the data that rules out this node, or null if there is none.</summary>
    public Place? FindElsewhere(NodeId node) => Allows(node) ? null : Array.Find(_places, place => place.NodeId != node);

    /// <summary>Whether the task gets a node as soon as its volume has moved.</summary>
    public bool IsMoving => Problem.Length == 0 && Move is (_, true);

    /// <summary>What a task is told that waits.</summary>
    /// <param name="load">Knows the nodes.</param>
    /// <param name="service">Its name.</param>
    /// <param name="others">What else keeps the task from nodes that are available.</param>
    /// <param name="constraints">Those of the service.</param>
    public string Explain(NodeSet load, string service, string others, PlacementConstraints constraints) =>
        Move switch
    {
        _ when Problem.Length > 0 => $"no suitable node ({Problem})",
        null => ExplainPlace(load, service, others, constraints),
        (var text, true) => $"{Model.Objects.TaskStatus.AwaitingVolume}: {text}",
        var (text, _) => $"{ExplainPlace(load, service, others, constraints)}; {text}",
    };

    private string ExplainPlace(NodeSet load, string service, string others, PlacementConstraints constraints)
    {
        string release = IsOfOneOffTask
            ? "--no-volumes runs the command elsewhere without that data"
            : $"'cluster service update --release-volumes {service}' starts it elsewhere without that data";
        if (Paths is [var path, ..])
            release = $"'cluster volume adopt --node NODE {path.Path}' starts it where you have copied that directory, {release}";
        if (Nodes.Count == 0 && _places.FirstOrDefault(place => HostPaths.IsPath(place.Volume) && load.Find(place.NodeId)?.Node is null) is { } lost)
            return $"no suitable node ({lost.NodeName} was removed from the cluster, and had its data in directory {lost.Volume}); {release}";
        if (Nodes.Count != 1)
        {
            string places = string.Join(", ", _places.Select(place => $"{place.Volume} on {place.NodeName}").Distinct());
            return Nodes.Count == 0
                ? $"no suitable node (its volumes are on different nodes: {places}); 'cluster volume move' brings them together, {release}"
                : $"no suitable node (its volumes are on nodes that cannot run it: {places}); {release}";
        }

        NodeRecord? node = load.Find(Nodes[0])?.Node;
        string name = node?.Name ?? _places.First(place => place.NodeId == Nodes[0]).NodeName;
        IEnumerable<string> there = _places.Where(place => place.NodeId == Nodes[0] || HostPaths.IsPath(place.Volume))
            .Select(static place => place.Volume).Distinct();
        string volumes = string.Join(
            " and ", there.GroupBy(HostPaths.IsPath).Select(static kind => MountData.Describe(string.Join(" and ", kind))));
        if (node is { Status: { State: NodeState.Ready, HasLeft: false }, Spec.Availability: NodeAvailability.Active })
        {
            string where = $"its data in {volumes} is on {name}";
            ConstraintExpression[] unmet = [.. constraints.Unmet(node)];
            if (unmet.Length == 0) return $"no suitable node ({where}, which cannot run it: {others}); free resources on {name}, or {release}";
            NodeRecord[] nodes = [.. load.Nodes.Select(static one => one.Node).OfType<NodeRecord>()];
            string remedy = IsOfOneOffTask ? "correct the constraint" : ConstraintAdvice.Of(unmet, node, service, nodes);

            // Giving up the data starts nothing while the constraints exclude every node.
            if (nodes.Any(constraints.Matches)) remedy += $"; otherwise, {release}";
            return $"no suitable node ({where}, which does not meet {ConstraintAdvice.Name(unmet)}); {remedy}";
        }

        (string state, string wayBack) = node switch
        {
            null => ("was removed from the cluster", $"it resumes there when the machine rejoins as {name}"),
            { Status.HasLeft: true } => ("has left the cluster", $"it resumes there when {name} rejoins"),
            { Status.State: not NodeState.Ready } => ("is down", $"it resumes there when {name} is back"),
            _ =>
                (node.Spec.Availability == NodeAvailability.Drain ? "is drained" : "is paused",
                    $"'cluster node update --availability active {name}' resumes it there"),
        };
        bool mayBeLost = node is not { Status: { State: NodeState.Ready, HasLeft: false } };
        if (mayBeLost && _places.Any(static place => place.HasReplica))
            wayBack += $", 'cluster explain {service}' shows what keeps it from the replica's node";
        if (mayBeLost) wayBack += $", {SuggestRestore(there.FirstOrDefault("VOLUME"))}";
        return $"no suitable node ({name} {state}, and has its data in {volumes}); {wayBack}, {release}";
    }

    private static string SuggestRestore(string volume) =>
        $"'cluster volume backup restore {(HostPaths.IsPath(volume) ? "--node NODE " : "")}{volume}' restores a backup on another node";

    /// <summary>
    /// Among the eligible nodes, takes those on which some service has claimed the volumes, or else all that have the
    /// volumes. The nodes with the most of the volumes win.
    /// </summary>
    private static VolumeAffinity OfNodes(StoreView view, PlacementConstraints constraints, IReadOnlyList<string> volumes)
    {
        NodeRecord[] suitable = [.. view.Nodes.Where(constraints.Matches)];
        Place[] places = PlacesOf((node, volume) => view.VolumeClaimsOf(node.Id, volume).Any());
        if (places.Length == 0)
            places = PlacesOf(static (node, volume) => node.Description.Inventory.Has(volume) && !node.Description.Inventory.IsShare(volume));
        if (places.Length == 0) return None;
        var nodes = places.GroupBy(static place => place.NodeId).ToArray();
        int most = nodes.Max(static node => node.Count());
        return new(places, [.. nodes.Where(node => node.Count() == most).Select(static node => node.Key)], isOfClaims: false);

        Place[] PlacesOf(Func<NodeRecord, string, bool> has) =>
        [
            .. suitable.SelectMany(node => volumes.Where(volume => has(node, volume))
                .Select(volume => new Place(volume, node.Id, node.Spec.Name))),
        ];
    }

    public sealed record Place(string Volume, NodeId NodeId, string NodeName)
    {
        /// <summary>Whether the slot has claimed the volume, and another node has a complete replica of it.</summary>
        public bool HasReplica { get; init; }
    }
}

using Cluster.Backups.Catalog;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Restoring;

/// <summary>Data of the backup, and the name of the node that gets it.</summary>
internal sealed record VolumePlacement(SavedVolume Volume, string Node)
{
    /// <summary>The name of the volume, or the path, that gets the files there.</summary>
    public string Name { get; init; } = Volume.Name;
}

/// <summary>
/// Decides how a backup fits the new nodes: which gets which volumes and labels, which constraints change, and what
/// cannot run. A dry run and the restore itself use the same plan. Pure.
/// </summary>
internal sealed class RestorePlan
{
    private readonly SavedState _state;
    private readonly RestoredNames _names;
    private readonly List<VolumePlacement> _volumes = [];
    private readonly List<string> _notes = [];
    private readonly Dictionary<string, string> _obstacles = [];

    /// <param name="state">The state of the backup.</param>
    /// <param name="volumes">The volumes to restore.</param>
    /// <param name="nodes">The new nodes; at least one.</param>
    /// <param name="progress">What is already decided or done.</param>
    /// <param name="services">The services as they are now: the user may have corrected some.</param>
    public RestorePlan(
        SavedState state,
        IReadOnlyList<SavedVolume> volumes,
        IReadOnlyList<NodeRecord> nodes,
        PendingRestore progress,
        IReadOnlyList<ServiceRecord> services
    )
    {
        _state = state;
        _names = new RestoredNames(state);
        ServiceSpec[] saved = [.. state.Services.Select(static service => service.Spec)];
        Successions = new SuccessorChoice(state.Nodes, saved, volumes, nodes).Choose(progress.Successors);
        Nodes = [.. nodes.Select(WithInheritedLabels)];
        Services =
        [
            .. services
                .Where(static service => !BackupLabels.IsTemporary(service.Spec))
                .Select(WithNewConstraints)
                .Select(WithRestart),
        ];

        // A volume that is already restored keeps its node, and a claimed one takes precedence over its namesakes.
        foreach (
            SavedVolume volume in volumes
                .OrderByDescending(volume => progress.Volumes.Get(volume.Snapshot) is not null)
                .ThenByDescending(IsClaimed)
                .ThenBy(static volume => volume.Kind)
                .ThenByDescending(volume => Nodes.Any(node => node.Spec.Name == volume.Node))
        )
        {
            Place(volume, progress.Volumes.Get(volume.Snapshot));
        }

        foreach (ServiceRecord service in Services)
        {
            CheckPaths(service.Spec);
            CheckConstraints(service.Spec);
        }
    }

    public IReadOnlyList<Succession> Successions { get; }

    /// <summary>The new nodes, with the labels of their predecessors.</summary>
    public IReadOnlyList<NodeRecord> Nodes { get; }

    /// <summary>The services, with constraints that name the new nodes, and with a forced update if they need one to start.</summary>
    public IReadOnlyList<ServiceRecord> Services { get; }

    public IReadOnlyList<VolumePlacement> Volumes => _volumes;

    /// <summary>What is left out without keeping a service from running.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Why a service cannot run, and the command that fixes it, by the service's name.</summary>
    public IReadOnlyDictionary<string, string> Obstacles => _obstacles;

    /// <summary>Returns the successors as <see cref="PendingRestore.Successors"/> stores them.</summary>
    public Labels ListSuccessors()
    {
        IEnumerable<KeyValuePair<string, string>> byName = Successions
            .Where(one => Nodes.All(node => node.Spec.Name != one.Old.Spec.Name))
            .Select(static one => KeyValuePair.Create(PendingRestore.NamePrefix + one.Old.Spec.Name, one.Successor));
        return Labels.From(
            Successions.Select(static one => KeyValuePair.Create($"{one.Old.Id}", one.Successor)).Concat(byName)
        );
    }

    /// <summary>Whether a service waits for this data instead of starting without it.</summary>
    public bool IsClaimed(SavedVolume volume) =>
        _state.Claims.Any(claim =>
            volume.Covers(claim.Key.Volume)
            && claim.NodeId.ToString() == volume.NodeId
            && volume.Services.Contains(claim.Key.Service)
        );

    /// <summary>A machine that rejoins may still have the volume, and two with one id would compete.</summary>
    private static bool Holds(NodeRecord node, SavedVolume volume) =>
        node.Description.Inventory.Live(volume.Name)?.Identity.IdText == volume.Id;

    private NodeRecord WithInheritedLabels(NodeRecord node)
    {
        // Of two values for one key, the later wins: the node's own, then that of the most important predecessor.
        IEnumerable<KeyValuePair<string, string>> inherited = Successions
            .Where(succession => succession.Successor == node.Spec.Name)
            .Reverse()
            .SelectMany(static succession => succession.Old.Spec.Labels.Items);
        Labels labels = Labels.From(inherited.Concat(node.Spec.Labels.Items));
        return node with { Spec = node.Spec with { Labels = labels } };
    }

    private ServiceRecord WithNewConstraints(ServiceRecord service)
    {
        Placement placement = service.Spec.Placement;
        ServiceRecord? saved = _state.Services.FirstOrDefault(one => one.Id == service.Id);
        if (saved?.Spec.Placement.Constraints != placement.Constraints)
        {
            // An earlier attempt or the user has changed them, so they already mean the new nodes.
            return service;
        }

        ValueList<string> constraints = Constraints.Rewrite(placement.Constraints, Successions);
        return service with { Spec = service.Spec with { Placement = placement with { Constraints = constraints } } };
    }

    /// <summary>A task with the restart condition none has ended for good with its node.</summary>
    private ServiceRecord WithRestart(ServiceRecord service)
    {
        ServiceSpec spec = service.Spec;
        bool hasEnded =
            spec.Restart.Condition == RestartCondition.None
            && !spec.Mode.IsJob()
            && _state.CountRunningTasks(service.Id) > 0;
        bool isUntouched = _state.Services.Any(saved =>
            saved.Id == service.Id && saved.Spec.ForceUpdate == spec.ForceUpdate
        );
        return hasEnded && isUntouched
            ? service with
            {
                Spec = spec with { ForceUpdate = spec.ForceUpdate + 1 },
            }
            : service;
    }

    /// <summary>Whether other data would have the same name there, or a path above or below.</summary>
    private bool IsTaken(NodeRecord node, string name) =>
        _volumes.Exists(other =>
            other.Node == node.Spec.Name
            && (HostPaths.Contains(other.Name, name) || HostPaths.Contains(name, other.Name))
        );

    /// <summary>Whether the node gets other data that the same tasks had.</summary>
    private bool HasCompanion(NodeRecord node, SavedVolume volume) =>
        _volumes.Exists(other =>
            other.Node == node.Spec.Name
            && other.Volume.NodeId == volume.NodeId
            && other.Volume.Services.Intersect(volume.Services).Any()
        );

    private void Place(SavedVolume volume, string? restoredOn)
    {
        string[] constraints =
        [
            .. Services
                .Where(service => volume.Services.Contains(service.Spec.Name))
                .SelectMany(static service => service.Spec.Placement.Constraints),
        ];
        string? successor = Successions.FirstOrDefault(one => one.Old.Id.ToString() == volume.NodeId)?.Successor;
        NodeRecord? node = Nodes
            .Where(one => !IsTaken(one, _names.Of(volume, one)))
            .OrderBy(one => one.Spec.Name != restoredOn)
            .ThenBy(one => !Holds(one, volume))
            .ThenBy(one => !HasCompanion(one, volume))
            .ThenBy(one => Constraints.UnmetOn(one, constraints).Any())
            .ThenBy(one => one.Spec.Name != successor)
            .ThenBy(static one => one.Spec.Name, StringComparer.Ordinal)
            .FirstOrDefault();
        if (node is not null)
        {
            CheckCompanions(volume, node);
            _volumes.Add(new VolumePlacement(volume, node.Spec.Name) { Name = _names.Of(volume, node) });
            return;
        }

        string reason =
            $"{volume.Label} of {volume.Node} is not restored, because every new node gets another volume of "
            + "that name: add nodes with --nodes";
        if (!IsClaimed(volume))
        {
            _notes.Add(reason);
            return;
        }

        foreach (string service in volume.Services.Where(name => WantsTasksFor(volume, name)))
        {
            _obstacles[service] = $"{reason}, or scale the service down";
        }
    }

    /// <summary>A task needs all its data on one node.</summary>
    private void CheckCompanions(SavedVolume volume, NodeRecord node)
    {
        if (
            !IsClaimed(volume)
            || HasCompanion(node, volume)
            || Nodes.FirstOrDefault(one => HasCompanion(one, volume)) is not { } other
        )
        {
            return;
        }

        foreach (string service in volume.Services)
        {
            _obstacles[service] =
                $"its {volume.Label} goes to {node.Spec.Name}, because {other.Spec.Name} gets another of that name beside "
                + "its other data: add nodes with --nodes, or choose others with --map";
        }
    }

    private bool WantsTasksFor(SavedVolume volume, string name)
    {
        ServiceRecord? service = Services.FirstOrDefault(one => one.Spec.Name == name);
        int others = _volumes.Count(other => other.Volume.Name == volume.Name && other.Volume.Services.Contains(name));
        return service?.Spec.Replicas > others;
    }

    private void CheckPaths(ServiceSpec service)
    {
        foreach (
            Mount mount in service.Container.Mounts.Where(static mount =>
                mount is { Type: MountType.Bind, ReadOnly: true }
            )
        )
        {
            if (!HostPaths.IsSystem(mount.Source) && !_volumes.Exists(one => one.Volume.Covers(mount.Source)))
            {
                _notes.Add(
                    $"service {service.Name} reads {mount.Source}, which is in no backup: put it on the new nodes"
                );
            }
        }
    }

    private void CheckConstraints(ServiceSpec service)
    {
        string[][] unmet =
        [
            .. Nodes
                .Select(node => Constraints.UnmetOn(node, service.Placement.Constraints).ToArray())
                .OrderBy(static constraints => constraints.Length),
        ];
        if (unmet[0].Length == 0)
        {
            return;
        }

        string flags = string.Join(' ', unmet[0].Select(static constraint => $"--constraint-rm '{constraint}'"));
        _obstacles[service.Name] =
            $"no new node meets {string.Join(" and ", unmet[0])}: add a node that does, "
            + $"or run: cluster service update {flags} {service.Name}";
    }
}

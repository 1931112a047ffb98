using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Backups.Scheduling;
using Cluster.Model.Backups;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Drills;

/// <summary>What one clone of a drill gets from the backup, where its volumes go, and what it cannot show. Pure.</summary>
internal sealed class DrillPlan
{
    private readonly SavedState _state;
    private readonly DrillSelection _selection;
    private readonly NodeRecord[] _nodes;
    private readonly List<DrillVolume> _volumes = [];
    private readonly List<string> _gaps = [];

    /// <param name="state">The state of the backup.</param>
    /// <param name="saved">All volumes of the backup.</param>
    /// <param name="selection">What the user has named.</param>
    /// <param name="group">The services of this clone.</param>
    /// <param name="nodes">The nodes that the cluster has now.</param>
    public DrillPlan(
        SavedState state,
        IReadOnlyList<SavedVolume> saved,
        DrillSelection selection,
        DrillGroup group,
        IEnumerable<NodeRecord> nodes
    )
    {
        _state = state;
        _selection = selection;
        _nodes = [.. nodes.Where(static node => BackupSchedule.FindObstacle(node) is null)];

        HashSet<string> members = [.. group.Services.Select(static service => service.Spec.Name)];
        DrillMounts mounts = new(state, saved);
        ServiceRecord[] services = [.. group.Services.Select(mounts.Convert)];
        PlaceVolumes(mounts.Volumes);
        foreach (ServiceRecord service in services)
        {
            _gaps.AddRange(FindGaps(service).Select(gap => $"service {service.Spec.Name}: {gap}"));
        }

        // No spec shows the volumes of an image, or a writable layer.
        IEnumerable<Omission> unseen = state
            .FindOmissions(saved)
            .Where(one =>
                services.Any(service =>
                    service.Spec.Name == one.User.Service
                    && DataInventory.MountAt(service.Spec, one.User.Target) is null
                )
            );
        _gaps.AddRange(unseen.Select(static one => $"not in the backup: {one.Place.Describe(one.User)}"));
        if (group.Neighbors.Length > 0)
        {
            _gaps.Add($"{group.Neighbors}: connected to {group.Name}, but not named in this drill");
        }

        ServiceSpec[] started =
        [
            .. services.Where(one => FindReasonNotToStart(one) is null).Select(static one => one.Spec),
        ];
        HashSet<NetworkId> networks =
        [
            .. started.SelectMany(static spec => spec.Networks).Select(static one => one.Id),
        ];
        Stack = new StackSpec
        {
            Name = members.Min(StringComparer.Ordinal)!,
            Services = [.. started.Select(spec => Fit(spec, started))],
            Networks = [.. state.Networks.Where(one => networks.Contains(one.Id)).Select(static one => one.Spec)],
            Secrets = [.. FindFiles(started)],
        };
        CommandService = started.FirstOrDefault(spec => spec.Name == selection.CommandService)?.Name;
    }

    /// <summary>The services to start with all that they need, under the names of production.</summary>
    public StackSpec Stack { get; }

    /// <summary>Also those of services that are not started.</summary>
    public IReadOnlyList<DrillVolume> Volumes => _volumes;

    /// <summary>A line for each thing that is not verified.</summary>
    public IReadOnlyList<string> Gaps => _gaps;

    /// <summary>Null unless the drill's command runs in this clone.</summary>
    public string? CommandService { get; }

    /// <summary>The volumes of a node stay together. Those whose node is still there choose first.</summary>
    private void PlaceVolumes(IEnumerable<SavedVolume> volumes)
    {
        IEnumerable<IGrouping<string, SavedVolume>> byNode = volumes
            .GroupBy(static volume => volume.Node)
            .OrderBy(ofNode => _nodes.All(node => node.Name != ofNode.Key));
        foreach (IGrouping<string, SavedVolume> ofNode in byNode)
        {
            HashSet<string> names = [.. ofNode.Select(static volume => volume.Name)];
            HashSet<string> users = [.. ofNode.SelectMany(static volume => volume.Services)];
            string[] constraints =
            [
                .. _state
                    .Services.Where(one => users.Contains(one.Spec.Name))
                    .SelectMany(static one => one.Spec.Placement.Constraints),
            ];
            NodeRecord node = _nodes
                .Except(
                    _volumes.Where(placed => names.Contains(placed.Saved.Name)).Select(static placed => placed.Node)
                )
                .OrderBy(one => one.Name != ofNode.Key)
                .ThenBy(one => Constraints.UnmetOn(one, constraints).Count())
                .FirstOrDefault()
                ?? throw new CliException(
                    $"node {ofNode.Key} is unavailable, and each other node needs the names of its volumes for its own"
                );
            _volumes.AddRange(ofNode.Select(volume => new DrillVolume(volume, node)));
        }
    }

    private string? FindReasonNotToStart(ServiceRecord service)
    {
        bool wasRunning = _state.CountRunningTasks(service.Id) > 0;
        return service.Spec switch
        {
            var spec when spec.Name == _selection.CommandService => null,
            var spec when _selection.Skipped.Contains(spec.Name) => "it is skipped",
            var spec when spec.Mode.IsJob() => "it is a job",
            var spec when CsiDriver.IsDriver(spec.Container) => "it is a CSI driver",
            { Mode: ServiceMode.Replicated, Replicas: 0, Scaling: null } => "it was stopped",
            { Restart.Condition: not RestartCondition.Any, Scaling: null } when !wasRunning => "it had exited",
            _ => null,
        };
    }

    private IEnumerable<string> FindGaps(ServiceRecord service)
    {
        if (FindReasonNotToStart(service) is { } reason)
        {
            yield return $"not started, because {reason}";
        }
        else if (service.Spec.Name != _selection.CommandService && VolumesOf(service.Spec).Any())
        {
            // A newly initialized database is healthy too.
            yield return "no command checks the content of its data";
        }

        foreach (Mount mount in service.Spec.Container.Mounts.Where(mount => LacksData(service.Spec, mount)))
        {
            yield return $"the backup has no data for its {mount.Type.ToString().ToLowerInvariant()} mount at {mount.Target}";
        }
    }

    private bool LacksData(ServiceSpec service, Mount mount)
    {
        if (!mount.IsNamedVolume())
        {
            return mount is { Type: not (MountType.Tmpfs or MountType.Image), Data: not DataUse.Scratch };
        }

        bool isTemplate = mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal);
        return !VolumesOf(service).Any(volume => isTemplate || volume.Saved.Name == mount.Source);
    }

    private IEnumerable<DrillVolume> VolumesOf(ServiceSpec service) =>
        _volumes.Where(volume => volume.Saved.Services.Contains(service.Name));

    /// <summary>Only replicas with data show more than the first one does.</summary>
    private ServiceSpec Fit(ServiceSpec spec, ServiceSpec[] started) =>
        spec with
        {
            Replicas = VolumesOf(spec).Any() ? Math.Max(1, spec.Replicas) : 1,
            Scaling = null,
            DependsOn = [.. spec.DependsOn.Where(dependency => started.Any(one => one.Name == dependency.Service))],
            Placement = spec.Placement with { Constraints = ConstraintsOf(spec), MaxReplicasPerNode = 0 },
        };

    private ValueList<string> ConstraintsOf(ServiceSpec spec)
    {
        // Anywhere else, a task would be healthy on an empty volume.
        NodeId[] withData = [.. VolumesOf(spec).Select(static volume => volume.Node.Id).Distinct()];
        if (withData.Length > 0)
        {
            return [$"node.id in {string.Join(',', withData)}"];
        }

        ValueList<string> own = spec.Placement.Constraints;
        return _nodes.Any(node => !Constraints.UnmetOn(node, own).Any()) ? own : [];
    }

    /// <summary>A stack has one revision under each name, so this takes the newest that is in use.</summary>
    private IEnumerable<SecretSpec> FindFiles(ServiceSpec[] services)
    {
        HashSet<SecretId> used =
        [
            .. services.SelectMany(static spec => spec.Container.Secrets).Select(static one => one.Id),
        ];
        return _state
            .Files.Where(file => used.Contains(file.Id))
            .OrderByDescending(static file => file.Revision)
            .DistinctBy(static file => (file.Kind, file.Name))
            .Select(static file => file.ToSpec());
    }
}

/// <summary>A volume of the backup, and the node on which the clone gets it.</summary>
internal sealed record DrillVolume(SavedVolume Saved, NodeRecord Node);

using Cluster.DockerFormat.Reading;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Import.Translation;

/// <summary>Finds the volumes behind the mounts of a Swarm service, whose names may have placeholders.</summary>
internal sealed class SwarmMounts(ServiceSpec service, DockerObjects docker, Remarks remarks)
{
    private readonly JsonObject[] _containers =
    [
        .. docker.Containers.Where(container => container.Label(SwarmService.ContainerLabel) == service.Name),
    ];

    public ValueList<Mount> Translate(VolumeTranslator volumes)
    {
        JsonObject[] running =
        [
            .. _containers.Where(static container => container.IsSet("State.Running")).OrderBy(SlotOf),
        ];
        bool hasOneTask = running.Length == 1 && service is { Mode: ServiceMode.Replicated, Replicas: 1 };
        ValueList<Mount> given = hasOneTask
            ? [.. service.Container.Mounts.Select(AsBeforeUndo)]
            : service.Container.Mounts;
        List<Mount> mounts = [.. given.Select(mount => Translate(mount, volumes))];
        foreach (Mount mount in AnonymousMounts(running, given))
        {
            string[] sources = VolumeTranslator.MountedAt(mount.Target, running);
            if (hasOneTask || IsDataOfAllTasks(sources))
            {
                mounts.Remove(mount);
                mounts.Add(volumes.AddAnonymous(service.Name, mount, sources, remarks));
            }
            else
            {
                remarks.Note(
                    $"the anonymous volume at {mount.Target} is not copied: as in Swarm, each new task gets an empty one"
                );
            }
        }

        return [.. mounts];
    }

    /// <summary>Swarm names a container SERVICE.SLOT.TASK. That of a global task has no number there.</summary>
    private static int SlotOf(JsonObject container) =>
        container.TextAt("Name").Split('.') is [.., var slot, _] && int.TryParse(slot, out int number) ? number : 0;

    /// <summary>Whether tasks have written to their volumes, and a slot can name each of them.</summary>
    private bool IsDataOfAllTasks(string[] sources) =>
        sources.Length == (service.Mode.IsGlobal() ? 1 : service.Replicas)
        && sources.Any(docker.WrittenVolumes.Contains);

    /// <summary>An undo mounts an anonymous volume by its id. The next import gives it the same name as the first.</summary>
    private Mount AsBeforeUndo(Mount mount)
    {
        if (mount is not { Type: MountType.Volume, Storage: null } || !VolumeTranslator.IsAnonymous(mount.Source))
        {
            return mount;
        }

        int users = docker
            .Services.SelectMany(static one => one.ObjectsAt("Spec.TaskTemplate.ContainerSpec.Mounts"))
            .Count(other => other.TextAt("Source") == mount.Source);
        return users == 1 ? mount with { Source = "" } : mount;
    }

    private Mount Translate(Mount mount, VolumeTranslator volumes)
    {
        if (mount.Type == MountType.Cluster)
        {
            remarks.Refuse(
                $"the CSI volume {mount.Source} cannot be imported: move its data to a local volume, or migrate this stack by hand"
            );
        }

        if (mount is not { Type: MountType.Volume, Source.Length: > 0 })
        {
            return mount;
        }

        if (Uses(mount, ".Task.ID") || Uses(mount, ".Task.Name"))
        {
            remarks.Note($"the volume {mount.Source} is not copied: as in Swarm, each new task gets an empty one");
            return mount;
        }

        // The slot of a global task is its node's id.
        bool usesNodeId = Uses(mount, ".Node.ID") || (service.Mode.IsGlobal() && Uses(mount, ".Task.Slot"));
        if (usesNodeId || Uses(mount, ".Service.ID"))
        {
            remarks.Refuse(
                $"the name of the volume {mount.Source} contains an id that will change: move its data to a volume without one"
            );
            return mount;
        }

        return volumes.AddNamed(service.Name, mount, SourcesOf(mount), remarks);
    }

    private IEnumerable<string> SourcesOf(Mount mount)
    {
        IEnumerable<string> candidates = docker.Volumes.Select(static volume => volume.TextAt("Name")).Distinct();
        if (Uses(mount, ".Node."))
        {
            // Any text could be a node's name, so the pattern alone would match the volumes of other services.
            candidates = VolumeTranslator.MountedAt(mount.Target, _containers);
            remarks.Note(
                $"the volume {mount.Source} is copied from the nodes that have a task, and is found only on nodes of the same name"
            );
        }

        return candidates.Where(name => ServiceVolumeNames.Names(service, mount.Source, name));
    }

    /// <summary>Only containers show the volumes that an image declares.</summary>
    private static IEnumerable<Mount> AnonymousMounts(JsonObject[] running, ValueList<Mount> given) =>
        running
            .SelectMany(static container => container.Objects("Mounts"))
            .Where(static mount => VolumeTranslator.IsAnonymous(mount.TextAt("Name")))
            .Select(static mount => mount.TextAt("Destination"))
            .Order(StringComparer.Ordinal)
            .Select(path => MountAt(path, given))
            .Where(static mount => mount is { Type: MountType.Volume, Source: "", Storage: null });

    private static Mount MountAt(string path, ValueList<Mount> given) =>
        given.FirstOrDefault(mount => VolumeTranslator.IsSamePath(mount.Target, path))
        ?? new Mount { Type = MountType.Volume, Target = path };

    private static bool Uses(Mount mount, string field) =>
        mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)
        && mount.Source.Contains(field, StringComparison.Ordinal);
}

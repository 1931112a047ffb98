using Cluster.DockerFormat.Reading;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Import.Translation;

/// <summary>Finds the volumes behind the mounts of a Swarm service, whose names may have placeholders.</summary>
internal sealed class SwarmMounts(ServiceSpec service, DockerObjects docker, Remarks remarks)
{
    private readonly JsonObject[] _containers =
    [
        .. docker.Containers.Where(container => container.Label(SwarmService.ContainerLabel) == service.Name),
    ];

    public ValueList<Mount> Translate(VolumeTranslator volumes)
    {
        NoteAnonymousVolumes();
        return [.. service.Container.Mounts.Select(mount => Translate(mount, volumes))];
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
    private void NoteAnonymousVolumes()
    {
        IEnumerable<string> paths = _containers
            .Where(static container => container.IsSet("State.Running"))
            .SelectMany(static container => container.Objects("Mounts"))
            .Where(static mount => VolumeTranslator.IsAnonymous(mount.TextAt("Name")))
            .Where(mount => service.Container.Mounts.All(named => named.Source != mount.TextAt("Name")))
            .Select(static mount => mount.TextAt("Destination"));
        foreach (string path in paths.Order(StringComparer.Ordinal))
        {
            remarks.Note(
                $"the data in {path} is lost, also for --undo: Swarm deletes an anonymous volume with its task"
            );
        }
    }

    private static bool Uses(Mount mount, string field) =>
        mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)
        && mount.Source.Contains(field, StringComparison.Ordinal);
}

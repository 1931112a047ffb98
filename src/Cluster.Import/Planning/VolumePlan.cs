using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Import;
using Cluster.Model.Volumes;

namespace Cluster.Import.Planning;

/// <summary>Decides which volumes of the source have the real data, and where they go. Pure.</summary>
/// <param name="services">The services that stop together.</param>
internal sealed class VolumePlan(
    SourceState source,
    TargetState target,
    NodeMap nodes,
    IReadOnlyList<string> services,
    Findings findings
)
{
    private readonly List<ImportedVolume> _copies = [];
    private readonly List<(string Service, string Node)> _places = [];

    public IReadOnlyList<ImportedVolume> Copies => _copies;

    /// <summary>Returns the new nodes that get data of the service.</summary>
    public string[] NodesOf(string service) =>
        [.. _places.Where(place => place.Service == service).Select(static place => place.Node).Distinct()];

    public void Add(IReadOnlyList<TranslatedVolume> volumes)
    {
        foreach (
            IGrouping<(string, string), TranslatedVolume> uses in volumes
                .Where(static volume => volume.BindUses.IsEmpty)
                .GroupBy(static volume => (volume.Source, volume.Name))
        )
        {
            TranslatedVolume volume = uses.First() with { Services = [.. uses.SelectMany(static use => use.Services)] };
            foreach (SourceVolume original in ChooseOriginals(volume))
            {
                Add(
                    CopyOf(volume, original.Node.Id, original.Directory),
                    volume.Services.Where(service => Uses(service, original))
                );
                CheckOtherUsers(
                    $"volume {original.Name} on {original.Node.Name}",
                    one => one.Mounts(original),
                    static _ => true
                );
            }
        }

        foreach (TranslatedVolume volume in volumes.Where(static volume => !volume.BindUses.IsEmpty).Distinct())
        {
            AddPath(volume);
        }

        foreach (string name in volumes.Select(static volume => volume.Name).Distinct())
        {
            CheckNamesakes(name);
        }
    }

    /// <summary>Swarm leaves a volume of the same name on every node where a task has ever run.</summary>
    private SourceVolume[] ChooseOriginals(TranslatedVolume volume)
    {
        SourceVolume[] all = [.. source.Volumes.Where(one => one.Name == volume.Source)];
        SourceContainer[] users =
        [
            .. volume.Services.SelectMany(source.ReplicasOf).Where(replica => all.Any(replica.Mounts)),
        ];
        if (users.Any(static user => user.IsRunning || !user.IsTask))
        {
            SourceVolume[] used = [.. all.Where(one => users.Any(user => user.Mounts(one)))];
            findings.Differences.AddRange(
                all.Except(used)
                    .Select(static left =>
                        $"volume {left.Name} on {left.Node.Name} is not copied: no task uses it there"
                    )
            );
            return used;
        }

        foreach (SourceNode node in source.Nodes.Where(static node => node.Failure is not null))
        {
            findings.Obstacles.Add($"volume {volume.Source} may be on any node, and {node.Failure}");
        }

        if (all.Length <= 1)
        {
            return all;
        }

        findings.Obstacles.Add(
            $"volume {volume.Source} is on {string.Join(" and ", all.Select(static one => one.Node.Name))}, and no running "
                + "task shows which has the data: start its service on the right node"
        );
        return [];
    }

    private bool Uses(string service, SourceVolume original)
    {
        SourceContainer[] replicas = [.. source.ReplicasOf(service)];
        return replicas.Length == 0 || replicas.Any(replica => replica.Mounts(original));
    }

    private void AddPath(TranslatedVolume volume)
    {
        string path = volume.Source;
        int slash = path.LastIndexOf('/');
        foreach (
            IGrouping<string, string> users in volume.BindUses.GroupBy(
                static use => use.NodeId,
                static use => use.Service
            )
        )
        {
            ImportedVolume copy = volume.IsFile
                ? CopyOf(volume, users.Key, path[..(slash + 1)]) with
                {
                    File = path[(slash + 1)..],
                }
                : CopyOf(volume, users.Key, path);
            Add(copy, users);

            SourceNode node = source.Nodes.First(node => node.Id == users.Key);
            CheckOtherUsers(
                $"{path} on {node.Name}",
                container => container.Node.Id == node.Id && BindsAt(path, container).Any(),
                container => BindsAt(path, container).Any(static mount => mount.IsWritable)
            );
        }
    }

    /// <summary>Returns the container's mounts of the path, of a part of it, or of a directory above it that is not the system's.</summary>
    private IEnumerable<BindMount> BindsAt(string path, SourceContainer container) =>
        from mount in container.BindMounts
        let real = source.FindPath(container.Node, mount.Path)?.RealPath
        where real is not null && !HostPaths.IsSystem(real)
        where HostPaths.Contains(path, real) || HostPaths.Contains(real, path)
        select mount;

    private ImportedVolume CopyOf(TranslatedVolume volume, string nodeId, string directory) =>
        new(
            nodeId,
            directory,
            nodes.Successors[nodeId],
            volume.Name,
            volume.Labels.With(ImportSource.Label, source.Id).Items
        );

    private void Add(ImportedVolume copy, IEnumerable<string> users)
    {
        if (_copies.Exists(other => other.Name == copy.Name && other.Node == copy.Node))
        {
            findings.Obstacles.Add(
                $"{copy} would get the data of several nodes: give each its own successor with --map"
            );
            return;
        }

        if (target.FindConflict(copy) is { } conflict)
        {
            findings.Obstacles.Add($"{conflict}: an import overwrites only its own unused volumes");
        }
        else if (target.Find(copy) is not null)
        {
            findings.Differences.Add(
                $"{copy} is from an earlier import and is replaced; what services wrote to it stays as a snapshot"
            );
        }

        _copies.Add(copy);
        _places.AddRange(users.Select(service => (service, copy.Node)));
    }

    private void CheckOtherUsers(string subject, Func<SourceContainer, bool> uses, Func<SourceContainer, bool> mayWrite)
    {
        foreach (SourceContainer other in source.Containers.Where(one => uses(one) && !services.Contains(one.Service)))
        {
            string text = $"{subject} is also used by {other.Service ?? other.Name}";
            if (!other.IsRunning)
            {
                findings.Differences.Add($"{text}, which is stopped and keeps the old data");
            }
            else if (mayWrite(other))
            {
                findings.Obstacles.Add($"{text}, which would keep running: stop it, or import it too");
            }
            else
            {
                findings.Differences.Add($"{text}, which keeps reading the old data");
            }
        }
    }

    /// <summary>The scheduler would take a volume of this name on another node for the service's data.</summary>
    private void CheckNamesakes(string name)
    {
        foreach (Api.V1.NodeVolumes node in target.Volumes)
        {
            bool exists = node.Claimed.Contains(name) || node.Volumes.Any(volume => volume.Name == name);
            if (exists && !_copies.Exists(copy => copy.Name == name && copy.Node == node.NodeName))
            {
                string advice =
                    node.Error.Length == 0
                        ? "remove it"
                        : $"start that node and remove it, or run 'cluster node rm --force {node.NodeName}'";
                findings.Obstacles.Add(
                    $"volume {name} already exists on {node.NodeName}, and could be mounted instead: {advice}"
                );
            }
        }
    }
}

using Cluster.Client.Ssh;
using Cluster.Import.Progress;
using Cluster.Import.Source;

namespace Cluster.Import.Steps;

/// <summary>
/// Gives an old service the files that its task had outside volumes. Swarm starts a task only in a new container, so the
/// kept one becomes an image. A service has one image, so this is only for a service that had one task.
/// </summary>
internal sealed class ReturnedFiles(ImportSession session, ImportRecord record, SourceState source)
{
    private const string Repository = "cluster-import-files";

    private readonly List<SourceContainer> _returning = [];

    /// <summary>Returns the lines for the plan of the undo.</summary>
    public async Task<List<string>> PlanAsync(CancellationToken ct)
    {
        List<string> lines = [];
        foreach (OldService service in record.SwarmServices)
        {
            foreach (string id in service.Containers)
            {
                string? line = source.KeptContainers.Concat(source.Containers).FirstOrDefault(one => one.Id == id)
                    is { } kept
                    ? await PlanAsync(service, kept, ct)
                    : $"its container {HumanText.ShortId(id)} is not found, so its files outside volumes do not return";
                if (line is not null)
                {
                    lines.Add($"service {service.Name}: {line}");
                }
            }
        }

        return lines;
    }

    /// <summary>The containers must have stopped. Returns the images by the name of the service.</summary>
    public async Task<Dictionary<string, TaskImage>> SaveAsync(CancellationToken ct)
    {
        Dictionary<string, TaskImage> images = [];
        foreach (SourceContainer kept in _returning)
        {
            try
            {
                images[kept.Service!] = new TaskImage(kept.Node.Id, await CommitAsync(kept, ct));
            }
            catch (CliException e) when (session.Options.IsForced)
            {
                session.Note($"warning: {kept.Service} starts without the files of {Describe(kept)}: {e.Message}");
            }
            catch (CliException e)
            {
                throw new CliException($"{e.Message}: --force starts {kept.Service} without its files outside volumes");
            }
        }

        return images;
    }

    private static string Describe(SourceContainer kept) =>
        $"the container {HumanText.ShortId(kept.Id)} on {kept.Node.Name}";

    private static string TagOf(SourceContainer kept) => $"{Repository}:{HumanText.ShortId(kept.Id)}";

    private async Task<string?> PlanAsync(OldService service, SourceContainer kept, CancellationToken ct)
    {
        JsonObject? spec = source.FindSwarmService(service.Name);
        bool isStopped = OldService.IsStopped(spec);
        if (!isStopped && kept.IsRunning)
        {
            // The stop has not reached it.
            return null;
        }

        if (!isStopped && record.Phase == ImportPhase.Undoing && service.Containers.Count == 1)
        {
            // The interrupted undo has returned its files.
            return null;
        }

        string? files = await DescribeFilesAsync(kept, spec, ct);
        if (service.Containers.Count == 1 && isStopped && files is not null)
        {
            _returning.Add(kept);
            return $"{files} return as its image {TagOf(kept)}, which only {kept.Node.Name} has";
        }

        IEnumerable<string> volumes = OldService
            .AnonymousVolumesOf(spec, kept)
            .Except(service.AnonymousVolumes)
            .Select(static mount => $"the anonymous volume at {mount.Target}");
        string left = string.Join(" and ", volumes.Prepend(files).OfType<string>());
        return left.Length == 0 ? null : $"its new tasks lack {left}: 'docker cp' gets the files from {Describe(kept)}";
    }

    /// <summary>Returns null if there are none that matter.</summary>
    private async Task<string?> DescribeFilesAsync(SourceContainer kept, JsonObject? service, CancellationToken ct)
    {
        try
        {
            WritableLayer layer = await WritableLayer.ReadAsync(
                session.Hosts.On(kept.Node.Id).Shell,
                kept,
                service,
                ct
            );
            return layer.HasData ? layer.ToString() : null;
        }
        catch (CliException e)
        {
            return $"any files outside volumes ({e.Message})";
        }
    }

    /// <summary>Returns the id, because Swarm would look for a name in a registry.</summary>
    private async Task<string> CommitAsync(SourceContainer kept, CancellationToken ct)
    {
        string tag = ShellText.Quote(TagOf(kept));
        string script = $$$"""
            docker image inspect {{{tag}}} >/dev/null 2>&1 || docker commit {{{ShellText.Quote(
                kept.Id
            )}}} {{{tag}}} >/dev/null || exit
            docker image inspect --format '{{.Id}}' {{{tag}}}
            """;
        HostShell shell = session.Hosts.On(kept.Node.Id).Shell;
        return (await shell.RunAsync($"saving the files of {kept.Name}", script, Privilege.Root, ct)).Trim();
    }
}

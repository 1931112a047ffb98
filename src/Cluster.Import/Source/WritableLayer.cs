using System.Globalization;
using Cluster.Client.Ssh;
using Cluster.Import.Translation;
using Cluster.Model.Volumes;

namespace Cluster.Import.Source;

/// <summary>What a container has written outside its mounts.</summary>
/// <param name="Paths">The paths that it has added or changed, without those that programs recreate.</param>
internal sealed record WritableLayer(long SizeBytes, IReadOnlyList<string> Paths)
{
    /// <summary>A layer of this size counts as data wherever its files are.</summary>
    private const long LargeBytes = 10_000_000;

    private const int MaxChanges = 5000;
    private const int MaxExamples = 3;

    /// <summary>Temporary files, logs, caches, and the configuration that an entrypoint generates.</summary>
    private static readonly string[] RecreatedTrees =
    [
        "/etc",
        "/run",
        "/tmp",
        "/var/cache",
        "/var/log",
        "/var/run",
        "/var/tmp",
    ];

    public bool HasData => Paths.Count > 0 || SizeBytes >= LargeBytes;

    /// <param name="service">The Swarm service of the container, or null.</param>
    public static async Task<WritableLayer> ReadAsync(
        HostShell shell,
        SourceContainer container,
        JsonObject? service,
        CancellationToken ct
    )
    {
        // Not through the API: both commands read whole trees, which can outlast a call's time limit.
        string id = ShellText.Quote(container.Id);
        string script = $$$"""
            set -e
            size=$(docker container inspect --size --format '{{.SizeRw}}' {{{id}}})
            echo "$size"
            if [ "$size" != 0 ] && [ "$size" != '<nil>' ]; then
                changes=$(docker diff {{{id}}})
                printf '%s\n' "$changes" | head -n {{{MaxChanges}}}
            fi
            """;
        string output = await shell.RunAsync($"measuring the container {container.Name}", script, Privilege.Root, ct);
        string[] lines = [.. ShellText.Lines(output)];
        long size = long.TryParse(lines.FirstOrDefault(), CultureInfo.InvariantCulture, out long parsed) ? parsed : 0;
        return Of(size, [.. lines.Skip(1)], [.. MountPointsOf(container, service)]);
    }

    /// <param name="changes">The lines of <c>docker diff</c>, which also has the directories above a change.</param>
    /// <param name="mountPoints">Docker creates these in the layer.</param>
    public static WritableLayer Of(long sizeBytes, IReadOnlyList<string> changes, IReadOnlyList<string> mountPoints)
    {
        (char Kind, string Path)[] all =
        [
            .. changes.Where(static line => line is [_, ' ', '/', ..]).Select(static line => (line[0], line[2..])),
        ];
        HashSet<string> parents = [.. all.Select(static change => change.Path[..change.Path.LastIndexOf('/')])];
        string[] ignored = [.. RecreatedTrees, .. mountPoints];
        IEnumerable<string> own = all.Where(static change => change.Kind != 'D')
            .Select(static change => change.Path)
            .Where(path => !parents.Contains(path))
            .Where(path => !ignored.Any(tree => HostPaths.Contains(tree, path)))
            .Where(static path => !path.Contains("/__pycache__", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);

        // The rest of a list that was cut off may have data.
        bool isCut = changes.Count >= MaxChanges;
        return new WritableLayer(sizeBytes, [.. isCut ? own.DefaultIfEmpty(all[^1].Path) : own]);
    }

    public override string ToString()
    {
        string examples = Paths.Count > 0 ? $" (such as {string.Join(", ", Paths.Take(MaxExamples))})" : "";
        return $"{HumanText.DecimalSize(SizeBytes)} of files outside volumes{examples}";
    }

    private static IEnumerable<string> MountPointsOf(SourceContainer container, JsonObject? service)
    {
        JsonObject spec = service.ObjectAt("Spec.TaskTemplate.ContainerSpec");
        IEnumerable<string> files = spec.ObjectsAt("Secrets")
            .Concat(spec.ObjectsAt("Configs"))
            .Select(static file => file.TextAt("File.Name"));
        return container
            .Json.ObjectsAt("Mounts")
            .Select(static mount => mount.TextAt("Destination"))
            .Concat(container.Json.ObjectAt("HostConfig.Tmpfs").Select(static tmpfs => tmpfs.Key))
            .Concat(files)
            .Concat(["/sbin/docker-init", "/usr/sbin/docker-init"])
            .Select(static path => "/" + path.Trim('/'));
    }
}

using System.Globalization;
using Cluster.Client.Ssh;
using Cluster.Import.Translation;

namespace Cluster.Import.Source;

/// <summary>Reads the objects of the source, and changes nothing. Compose projects count only on the named host.</summary>
internal sealed class SourceReader(SourceHosts hosts)
{
    private DockerClient Main => hosts.Main;

    public async Task<SourceState> ReadAsync(CancellationToken ct)
    {
        List<SourceContainer> containers = [];
        List<SourceVolume> volumes = [];
        List<JsonObject> volumeObjects = [];
        foreach (SourceNode node in hosts.Reachable)
        {
            containers.AddRange(await ReadContainersAsync(node, ct));
            foreach (JsonObject volume in (await hosts.On(node.Id).FindAsync("volumes", ct)).ObjectsAt("Volumes"))
            {
                volumeObjects.Add(volume);
                volumes.Add(new SourceVolume(node, volume.TextAt("Name"), volume.TextAt("Mountpoint")));
            }
        }

        JsonObject[] services = await ListOfSwarmAsync("services", ct);
        DockerObjects objects = new()
        {
            Services = services,
            Tasks = await ListOfSwarmAsync("tasks", ct),
            Secrets = await ListOfSwarmAsync("secrets", ct),
            Configs = await ListOfSwarmAsync("configs", ct),
            Networks = await ReadNetworksAsync(services, ct),
            Volumes = volumeObjects,
            Containers = [.. containers.Select(static container => container.Json)],
            AddressPools = Main.Info.TextsAt("Swarm.Cluster.DefaultAddrPool"),
        };
        string id = Main.IsManager ? Main.Info.TextAt("Swarm.Cluster.ID") : hosts.MainId;
        return new SourceState(id, hosts.Nodes, objects) { Containers = containers, Volumes = volumes };
    }

    public async Task<IReadOnlyList<TranslatedStack>> TranslateAsync(SourceState state, CancellationToken ct)
    {
        JsonObject[] containers =
        [
            .. state
                .Containers.Where(container => container.Node.Id == hosts.MainId && !container.IsTask)
                .Select(static container => container.Json),
        ];
        IEnumerable<string> images = containers.Select(static container => container.TextAt("Image")).Distinct();
        DockerObjects projects = state.Objects with
        {
            Containers = containers,
            Images = await InspectAsync(Main, images.Select(static id => $"images/{id}/json"), ct),
            HostFiles = await ReadHostFilesAsync([.. ComposeTranslator.BindSources(containers).Distinct()], ct),
        };
        return [.. SwarmTranslator.Translate(state.Objects), .. ComposeTranslator.Translate(projects)];
    }

    private async Task<JsonObject[]> ListOfSwarmAsync(string kind, CancellationToken ct) =>
        Main.IsManager ? await Main.ListAsync(kind, ct) : [];

    private async Task<IEnumerable<SourceContainer>> ReadContainersAsync(SourceNode node, CancellationToken ct)
    {
        DockerClient docker = hosts.On(node.Id);
        IEnumerable<string> ids = (await docker.ListAsync("containers/json?all=1", ct))
            .Where(static row => row.MapAt("Labels").Get(SourceContainer.KeeperLabel) is null)
            .Select(static row => row.TextAt("Id"));
        List<JsonObject> containers = await InspectAsync(docker, ids.Select(static id => $"containers/{id}/json"), ct);
        return containers.Select(container => new SourceContainer(node, ServiceOf(node, container), container));
    }

    /// <summary>The list lacks the ids under which Swarm knows the networks host and bridge.</summary>
    private async Task<JsonObject[]> ReadNetworksAsync(JsonObject[] services, CancellationToken ct)
    {
        JsonObject[] listed = await Main.ListAsync("networks", ct);
        IEnumerable<string> hidden = services
            .SelectMany(static service => service.ObjectsAt("Spec.TaskTemplate.Networks"))
            .Select(static attachment => attachment.TextAt("Target"))
            .Except(listed.Select(static network => network.TextAt("Id")));
        return [.. listed, .. await InspectAsync(Main, hidden.Select(static id => $"networks/{id}"), ct)];
    }

    private string? ServiceOf(SourceNode node, JsonObject container)
    {
        if (container.MapAt("Config.Labels").Get(SwarmService.ContainerLabel) is { } service)
        {
            return Main.IsManager ? service : null;
        }

        return node.Id == hosts.MainId ? ComposeTranslator.ServiceOf(container) : null;
    }

    /// <summary>Leaves out what has been removed since it was listed.</summary>
    private static async Task<List<JsonObject>> InspectAsync(
        DockerClient docker,
        IEnumerable<string> paths,
        CancellationToken ct
    )
    {
        List<JsonObject> objects = [];
        foreach (string path in paths)
        {
            if (await docker.FindAsync(path, ct) is { } found)
            {
                objects.Add(found);
            }
        }

        return objects;
    }

    private async Task<Dictionary<string, HostFile>> ReadHostFilesAsync(string[] paths, CancellationToken ct)
    {
        string script = $"""
            for path in {string.Join(' ', paths.Select(ShellText.Quote))}; do
                if [ -f "$path" ]; then stat -L -c '%s %u %g %a' "$path" || exit; else echo none; fi
            done
            """;
        string lines = await Main.Shell.RunAsync("inspecting bind mounts", script, Privilege.Root, ct);
        return paths
            .Zip(ShellText.Lines(lines))
            .Where(static file => file.Second != "none")
            .ToDictionary(static file => file.First, static file => ParseStat(file.Second.Split(' ')));
    }

    private static HostFile ParseStat(string[] fields) =>
        new(
            Size: long.Parse(fields[0], CultureInfo.InvariantCulture),
            Uid: (int)uint.Parse(fields[1], CultureInfo.InvariantCulture),
            Gid: (int)uint.Parse(fields[2], CultureInfo.InvariantCulture),
            Mode: Convert.ToInt32(fields[3], fromBase: 8)
        );
}

using System.Text.Json.Nodes;
using Cluster.Compose;
using Cluster.Control.Api;
using Cluster.Import.Translation;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Import.Translation;

/// <summary>
/// What Docker 20.10 reported with Swarm, Compose 1.29 and Compose 2.40. <c>Recorded/record</c> writes the files.
/// </summary>
internal static class Recording
{
    public const string HostDirectory = "/srv/shop-files";

    private static readonly byte[] Content = "hello\n"u8.ToArray();

    public static string Text(string file) =>
        Sources.Read($"tests/Cluster.UnitTests/Import/Translation/Recorded/{file}");

    public static DockerObjects Load(string name)
    {
        JsonNode[] lines = [.. Text($"{name}.jsonl").TrimEnd().Split('\n').Select(line => JsonNode.Parse(line)!)];
        return new DockerObjects
        {
            Services = All("service"),
            Tasks = All("task"),
            Networks = All("network"),
            Secrets = All("secret"),
            Configs = All("config"),
            Volumes = All("volume"),
            Containers = All("container"),
            Images = All("image"),
            HostFiles = new Dictionary<string, HostFile>
            {
                [$"{HostDirectory}/text.txt"] = new(Content.Length, 0, 0, 0b110_100_100),
            },
        };

        JsonObject[] All(string kind) => [.. lines.Select(line => line[kind]).OfType<JsonObject>()];
    }

    /// <summary>Sets a field of the object with this name. The parts of the path are separated by slashes.</summary>
    public static void Set(this DockerObjects docker, string name, string path, string json)
    {
        JsonObject[] all =
        [
            .. docker.Services,
            .. docker.Networks,
            .. docker.Secrets,
            .. docker.Volumes,
            .. docker.Containers,
        ];
        JsonNode found = all.Single(one => one.TextAt("Name") == name || one.TextAt("Spec.Name") == name);
        string[] parts = path.Split('/');
        JsonNode parent = parts[..^1]
            .Aggregate(found, (node, part) => int.TryParse(part, out int index) ? node[index]! : node[part]!);
        parent[parts[^1]] = JsonNode.Parse(json.Replace('\'', '"'));
    }

    public static ServiceSpec Service(this StackSpec stack, string name) =>
        stack.Services.Single(service => service.Name == $"shop_{name}");

    public static string Lines(this IEnumerable<Remark> remarks) =>
        string.Concat(remarks.Select(remark => $"{remark.Subject}: {remark.Text}\n"));

    public static StackSpec ReadCompose(string text)
    {
        ComposeResult result = ComposeReader.Read(
            new ComposeInput
            {
                FileName = "stack.yml",
                Text = text,
                StackName = "shop",
                Directory = HostDirectory,
                ReadFile = path => Path.GetFileName(path) == "text.txt" ? Content : null,
            }
        );
        Assert.Empty(result.Errors);
        return result.Stack!;
    }

    /// <summary>Deploys the imported stack and then the file, and returns what the file changed.</summary>
    public static IEnumerable<string> Adopt(TranslatedStack imported, StackSpec file)
    {
        ControlScene scene = new();
        scene.AddNode();
        ILookup<bool, SecretSpec> byMembership = imported.Files.ToLookup(
            one => one.IsMember,
            one => one.Spec.Content.IsEmpty ? one.Spec with { Content = [.. Content] } : one.Spec
        );
        foreach (NetworkSpec network in imported.ExternalNetworks)
        {
            scene.Do(t => NetworkCommands.Create(t, network, scene.Ids));
        }

        foreach (SecretSpec secret in byMembership[false])
        {
            scene.Do(t => SecretCommands.Create(t, secret, scene.Ids));
        }

        Deploy(imported.Spec with { Secrets = [.. byMembership[true]] });
        return Deploy(file).Changes.Select(change => $"{change.Action} {change.Name}");

        StackDeployment Deploy(StackSpec spec) => scene.Do(t => StackCommands.Deploy(t, spec, prune: false, scene.Ids));
    }
}

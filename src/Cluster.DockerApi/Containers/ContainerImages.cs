using Cluster.Api.V1;
using Grpc.Core;
using Specs = Cluster.Model.Specs;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Reads the images of containers, which may have been removed since. An instance serves one request, and fetches each
/// image once.
/// </summary>
internal sealed class ContainerImages(NodeConnection node)
{
    private readonly Dictionary<string, JsonNode?> _known = new(StringComparer.Ordinal);

    /// <summary>Returns ports such as <c>80/tcp</c>.</summary>
    public async Task<IEnumerable<string>> ReadExposedPortsAsync(LocalContainer container, CancellationToken ct) =>
        (await ReadAsync(container, ct))?["config"]?["ExposedPorts"] is JsonObject ports ? ports.Select(static port => port.Key) : [];

    /// <summary>Adds the settings that the container has from its image, as Docker shows them.</summary>
    public async Task CompleteAsync(LocalContainer container, CancellationToken ct)
    {
        if ((await ReadAsync(container, ct))?["config"] is not JsonObject image) return;
        ContainerSpec own = container.Spec.Container;
        HashSet<string> variables = [.. own.Env.Select(static variable => variable.Split('=')[0])];
        own.Env.Add([.. TextsOf(image["Env"]).Where(variable => !variables.Contains(variable.Split('=')[0]))]);
        foreach ((string key, JsonNode? value) in image["Labels"] as JsonObject ?? [])
            own.Labels.TryAdd(key, $"{value}");
        if (own.Command.Count == 0) // another entrypoint takes the image's arguments away
        {
            own.Command.Add(TextsOf(image["Entrypoint"]));
            if (own.Args.Count == 0) own.Args.Add(TextsOf(image["Cmd"]));
        }

        if (own.WorkingDirectory.Length == 0) own.WorkingDirectory = $"{image["WorkingDir"]}";
        if (own.User.Length == 0) own.User = $"{image["User"]}";
        if (own.StopSignal.Length == 0) own.StopSignal = $"{image["StopSignal"]}";
    }

    /// <summary>The container as <c>inspect</c> shows it, with all that it has from its image.</summary>
    public async Task<JsonObject> ShowAsync(LocalContainer container, CancellationToken ct)
    {
        await CompleteAsync(container, ct);
        JsonObject shown = LocalContainerJson.Of(container, await ReadExposedPortsAsync(container, ct));
        foreach ((_, JsonNode? endpoint) in shown["NetworkSettings"]!["Networks"]!.AsObject())
        {
            // Docker has null here, whereas 'cluster container inspect' has always had a list.
            if (endpoint?["Aliases"] is JsonArray { Count: 0 }) endpoint["Aliases"] = null;
        }

        JsonNode? image = (await ReadAsync(container, ct))?["config"];
        JsonNode config = shown["Config"]!;
        foreach ((string target, _) in image?["Volumes"] as JsonObject ?? [])
            config["Volumes"]![target] = new JsonObject();
        if (image?["Healthcheck"] is not JsonObject check) return shown;
        JsonNode own = config["Healthcheck"] ??= new JsonObject();
        foreach ((string name, JsonNode? value) in check)
            if (own[name] is null or JsonArray { Count: 0 } || $"{own[name]}" == "0") own[name] = value?.DeepClone();
        return shown;
    }

    /// <summary>
    /// Applies <c>"Entrypoint": []</c> of a new container. Unlike <c>[""]</c>, it keeps the image's command if the request
    /// has none.
    /// </summary>
    public async Task<Specs.ContainerSpec> ClearEntrypointAsync(Specs.ContainerSpec container, CancellationToken ct)
    {
        // Without the image, the creation fails, and the client pulls it and asks again.
        JsonNode? image = (await ReadAsync(container.Image, ct))?["config"];
        if (!TextsOf(image?["Entrypoint"]).Any()) return container;
        Specs.ValueList<string> args = container.Args.IsEmpty ? [.. TextsOf(image?["Cmd"])] : container.Args;
        return Specs.ContainerProgram.WithProgram(container, Specs.ContainerProgram.NoEntrypoint, args);
    }

    private static IEnumerable<string> TextsOf(JsonNode? list) =>
        (list as JsonArray ?? []).Select(static item => $"{item}");

    /// <summary>Whether the container was created from the image, or from one built on it.</summary>
    public async Task<bool> IsMadeFromAsync(LocalContainer container, string image, CancellationToken ct)
    {
        if (ImageReference.KeyOf(image) == ImageReference.KeyOf(container.Spec.Container.Image)) return true;
        return await ReadAsync(image, ct) is { } wanted && await ReadAsync(container, ct) is { } own
            && Begins(own["rootfs"]?["diff_ids"], wanted["rootfs"]?["diff_ids"]) && Begins(own["history"], wanted["history"]);
    }

    private Task<JsonNode?> ReadAsync(LocalContainer container, CancellationToken ct) =>
        ReadAsync(container.ImageDigest.Length > 0 ? container.ImageDigest : container.Spec.Container.Image, ct);

    /// <summary>Returns null if the image does not exist or the caller may not see it.</summary>
    private async Task<JsonNode?> ReadAsync(string reference, CancellationToken ct)
    {
        if (_known.TryGetValue(reference, out JsonNode? known)) return known;
        try
        {
            DescribeImageResponse image = await node.Builds.DescribeImageAsync(new DescribeImageRequest { Reference = reference }, node.Soon(ct));
            return _known[reference] = JsonNode.Parse(image.Config.Span);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition or StatusCode.InvalidArgument
            or StatusCode.PermissionDenied)
        {
            return _known[reference] = null;
        }
    }

    private static bool Begins(JsonNode? list, JsonNode? beginning)
    {
        JsonArray all = list as JsonArray ?? [], first = beginning as JsonArray ?? [];
        return first.Count <= all.Count && first.Zip(all).All(static pair => JsonNode.DeepEquals(pair.First, pair.Second));
    }
}

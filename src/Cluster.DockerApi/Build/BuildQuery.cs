using Cluster.Api.V1;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Networks;

namespace Cluster.DockerApi.Build;

/// <summary>Reads a build request, all of which is in the query string.</summary>
internal static class BuildQuery
{
    /// <summary>The parameters that are read or safely ignored. Build containers are always removed.</summary>
    private static readonly string[] Known =
    [
        "buildargs", "buildid", "dockerfile", "forcerm", "labels", "networkmode", "nocache", "platform", "pull", "q", "rm", "t", "target", "version",
        "session",
    ];

    public static BuildStart Read(ApiCall call)
    {
        // Libraries ask for BuildKit with the context in the body. The same builder takes that, and answers as text.
        if (call.Query("version") is not ("" or "1" or "2")
            || call.Query("remote") is "client-session" or "upload-request")
            throw ApiException.Unsupported(
                "BuildKit is available only through buildx: install buildx, or set DOCKER_BUILDKIT=0 for the client");
        foreach (string name in call.QueryNames.Except(Known, StringComparer.Ordinal))
            if (call.Query(name) is not ("" or "0" or "null" or "[]" or "{}" or "false" or "False"))
                throw ApiException.Invalid($"{name} is not supported in builds: leave it out");
        if (call.Query("platform") is { Length: > 0 } platform) MachineFacts.Check(platform);
        string network = call.Query("networkmode");
        string[] names = [.. call.Queries("t").Where(static name => name.Length > 0)];
        foreach (string name in names) ImageReference.Parse(name).OrRefuse("t");
        return new BuildStart
        {
            Dockerfile = call.Query("dockerfile"),
            Names = { names },
            Arguments = { MapOf(call, "buildargs") },
            Labels = { MapOf(call, "labels") },
            Target = call.Query("target"),
            NoCache = call.Flag("nocache"),
            Pull = call.Flag("pull"),
            Network = network is "" or "default" ? NetworkMode.Bridge : NodeNetworks.ModeOf(network)?.ToProto()
                ?? throw ApiException.Invalid($"networkmode '{network}' is not supported in builds: default, host or none"),
        };
    }

    private static Dictionary<string, string> MapOf(ApiCall call, string name)
    {
        if (call.Query(name) is not { Length: > 0 } text) return [];
        return new JsonFields(new JsonObject { [name] = RequestJson.Parse(text, name) }).Map(name).Items
            .ToDictionary(static pair => pair.Key, static pair => pair.Value, StringComparer.Ordinal);
    }
}

using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>Translates the options of BuildKit's Dockerfile frontend and exporters into a build of this node.</summary>
internal static class BuildOptions
{
    /// <summary>The exporters: an image of the node, or its files in a directory or archive of the client.</summary>
    public const string ToImage = "moby", ToDirectory = "local", ToArchive = "tar";

    private const string ImageScheme = "docker-image://", UploadAddress = "http://buildkit-session";

    /// <summary>Options that this builder cannot honour, each with the flag that sets it.</summary>
    private static readonly Dictionary<string, string> Impossible = new(StringComparer.Ordinal)
    {
        ["shm-size"] = "--shm-size", ["ulimit"] = "--ulimit", ["cgroup-parent"] = "--cgroup-parent",
        ["requestid"] = "--check and --call", ["multi-platform"] = "BUILDKIT_MULTI_PLATFORM",
        ["memory"] = "--resource", ["memswap"] = "--resource", ["cpushares"] = "--resource",
        ["cpuperiod"] = "--resource", ["cpuquota"] = "--resource", ["cpusetcpus"] = "--resource",
        ["cpusetmems"] = "--resource",
    };

    /// <summary>Clients print the message after their own words, without the name of a status.</summary>
    public static RpcException Refusal(string message) => new(new Status(StatusCode.Unknown, message));

    public static BuildStart Read(SolveRequest solve, FrontendRequest frontend)
    {
        IDictionary<string, string> options = frontend.Options;
        if (frontend.Frontend != "dockerfile.v0")
            throw Refusal("only Dockerfiles are built here, by the node's own frontend: leave BUILDKIT_SYNTAX out");
        if (options.Keys.FirstOrDefault(Impossible.ContainsKey) is { } impossible)
            throw Refusal($"builds do not support {Impossible[impossible]}: leave that out");
        if (frontend.Inputs.ContainsKey("context") || (Get(options, "context").Length > 0 && UploadOf(options) is null))
            throw Refusal("the context must be a local directory: 'git clone' or download it, and build the directory");

        // For a context on standard input buildx always names a policy session, although it has no policy file.
        if (solve.SourcePolicy.Length > 0 || (solve.SourcePolicySession.Length > 0 && UploadOf(options) is null))
            throw Refusal("source policies are not supported: build with --policy disabled=true");
        bool hasOwnDirectory = UploadOf(options) is null || options.ContainsKey("dockerfilekey");
        Exporter? exporter = ExporterOf(solve);
        string[] names = Items(exporter is { Type: ToImage } ? Get(exporter.Attributes, "name") : "");
        if (names.Select(ImageReference.Parse).FirstOrDefault(static name => !name.IsOk).Error is { } wrong)
            throw Refusal(wrong.Message);
        return new BuildStart
        {
            Interactive = true,
            Dockerfile = Get(options, "filename"),
            DockerfileDirectory = hasOwnDirectory ? Get(options, "dockerfilekey", "dockerfile") : "",
            Names = { names },
            CacheOnly = exporter is not { Type: ToImage },
            ExportFiles = exporter is { Type: ToDirectory or ToArchive },
            Arguments = { WithPrefix(options, "build-arg:") },
            Labels = { WithPrefix(options, "label:") },
            Contexts =
                { WithPrefix(options, "context:").Select(context => ContextOf(context.Key, context.Value, frontend)) },
            Target = Get(options, "target"),
            Platform = Get(options, "platform"),
            NoCache = options.TryGetValue("no-cache", out string? stages) && stages.Length == 0,
            NoCacheStages = { Items(stages ?? "") },
            Pull = Get(options, "image-resolve-mode") == "pull",
            Hosts = { Items(Get(options, "add-hosts")).Select(static host => host.Replace('=', ':')) },
            AllowHostNetwork = solve.Entitlements.Contains("network.host"),
            Network = Get(options, "force-network-mode") switch
            {
                "host" => NetworkMode.Host,
                "none" => NetworkMode.None,
                _ => NetworkMode.Bridge,
            },
        };
    }

    /// <summary>The path of the upload that is the context; null: the context is a directory.</summary>
    public static string? UploadOf(IDictionary<string, string> options) =>
        Get(options, "context") is var context && context.StartsWith(UploadAddress + "/", StringComparison.Ordinal)
            ? context[UploadAddress.Length..]
            : null;

    /// <summary>
    /// Describes a result as a graph of one image. A bake passes that back as the input of another target.
    /// </summary>
    public static Definition DefinitionOf(string digest)
    {
        SourceOperation source = new() { Identifier = $"{ImageScheme}build@{digest}" };
        ByteString image = new Operation { Source = source }.ToByteString();
        OperationInput result = new() { Digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(image.Span)) };
        return new Definition
        {
            Operations = { image, new Operation { Inputs = { result } }.ToByteString() },
            Metadata = { [result.Digest] = new Google.Protobuf.WellKnownTypes.Empty() },
        };
    }

    public static string Get(IDictionary<string, string> options, string name, string otherwise = "") =>
        options.TryGetValue(name, out string? value) ? value : otherwise;

    /// <summary>Null: the client wants no result.</summary>
    public static Exporter? ExporterOf(SolveRequest solve)
    {
        Exporter? exporter = solve.Exporters.FirstOrDefault()
            ?? (solve.Exporter.Length > 0
                ? new Exporter { Type = solve.Exporter, Attributes = { solve.ExporterAttributes } } : null);
        if (solve.Exporters.Count > 1) throw Refusal("only one output per build is supported: run a separate build for each");
        if (exporter is { Type: not (ToImage or ToDirectory or ToArchive) })
        {
            throw Refusal(
                $"builds produce an image on the node or local files, not an output of type {exporter.Type}: "
                    + "leave --output out, and take the result with 'docker save'");
        }

        if (exporter is not null && Get(exporter.Attributes, "platform-split") == "true")
            throw Refusal("multi-platform builds are not supported: leave platform-split out, and name its directory in dest");
        return exporter?.Attributes.Keys.Any(static key =>
            key.StartsWith("annotation", StringComparison.Ordinal)) != true
            ? exporter
            : throw Refusal("image annotations are not supported: use --label");
    }

    private static BuildNamedContext ContextOf(string name, string source, FrontendRequest frontend)
    {
        if (source.Split(':', 2) is ["local", var directory])
            return new BuildNamedContext { Name = name, Directory = directory };
        if (source.Split(':', 2) is ["input", var input]
            && frontend.Inputs.TryGetValue(input, out Definition? definition)
            && definition.Operations is [var only, _])
            source = Operation.Parser.ParseFrom(only).Source?.Identifier ?? source;
        return source.StartsWith(ImageScheme, StringComparison.Ordinal)
            ? new BuildNamedContext { Name = name, Image = source[ImageScheme.Length..] }
            : throw Refusal(
                $"the context {name} must be a directory, {ImageScheme}NAME, or another target of the bake");
    }

    private static Dictionary<string, string> WithPrefix(IDictionary<string, string> options, string prefix) => options
        .Where(option => option.Key.StartsWith(prefix, StringComparison.Ordinal))
        .ToDictionary(option => option.Key[prefix.Length..], static option => option.Value, StringComparer.Ordinal);

    private static string[] Items(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries);
}

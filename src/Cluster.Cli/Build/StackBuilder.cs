using System.Text;
using Cluster.Api.V1;
using Cluster.Client.Stacks;
using Cluster.Compose;
using Cluster.Compose.Build;
using Cluster.Model.Images;
using Cluster.Model.Specs;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Build;

/// <summary>
/// Builds the images of a stack on this manager, or on one of a context. Other nodes get them from there,
/// as they get any image that was built or loaded. The output of the steps goes to stderr.
/// </summary>
internal sealed class StackBuilder(CliContext context, DaemonConnection daemon, bool isQuiet)
{
    /// <summary>The name in the archive of a Dockerfile that is inline or outside of the context.</summary>
    private const string AddedDockerfile = ".compose.Dockerfile";

    /// <summary>The manager of a context that has the images built so far.</summary>
    private string? _manager;

    /// <summary>Applies <see cref="CloneBuilds"/> if the file's stack is a clone. A service keeps an image that the clone has built.</summary>
    public static async Task<ComposeResult> RenameIfCloneAsync(DaemonConnection daemon, ComposeResult file, bool buildsAll, CancellationToken ct)
    {
        if (file.Builds.Count == 0) return file;
        string name = file.Stack!.Name;
        Stack? stack = await FindStackAsync(daemon, name, ct);
        if (stack?.Name != name || stack.CloneInfo is null) return file;
        string[] running = [.. (await daemon.ListStackServicesAsync(stack, ct)).Select(static row => row.Service.Spec.Container.Image)];
        bool Runs(ComposeBuild build) => running.Any(image => IsBuildOf(CloneBuilds.NameOf(name, build), image));
        return CloneBuilds.Rename(file, build => buildsAll || build.IsAlwaysBuilt || Runs(build));
    }

    /// <summary>
    /// Decides which images are built. Without <c>--build</c>, a named image is left to its registry, a service that
    /// runs keeps its image, and only the rest is built.
    /// </summary>
    /// <returns>The builds, and the names with digests of the images that are kept.</returns>
    public async Task<(List<ComposeBuild> Builds, Dictionary<string, string> Kept)> PlanAsync(
        IReadOnlyList<ComposeBuild> all, bool buildsAll, CancellationToken ct)
    {
        List<ComposeBuild> builds = [];
        Dictionary<string, string> kept = new(StringComparer.Ordinal);
        List<(Service Service, ServiceCounts Counts)>? services = null;
        foreach (ComposeBuild build in all.DistinctBy(static build => build.Image))
        {
            if (buildsAll || build.IsAlwaysBuilt)
            {
                builds.Add(build);
                continue;
            }

            if (!build.IsNamed)
            {
                services ??= await daemon.ListServicesAsync(ct);
                string? running = services.Select(static row => row.Service.Spec)
                    .FirstOrDefault(spec => spec.Name == build.Service)?.Container.Image;
                if (running is null || !IsBuildOf(build.Image, running))
                {
                    builds.Add(build);
                    continue;
                }

                kept[build.Image] = running;
            }

            await context.Error.WriteLineAsync($"warning: image {build.Image} is used as it is: add --build to build it");
        }

        builds.ForEach(Check);
        return (builds, kept);
    }

    private static bool IsBuildOf(string name, string image) => image.StartsWith($"{name}:{ImageReference.DefaultTag}@", StringComparison.Ordinal);

    private static async Task<Stack?> FindStackAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            return await daemon.GetStackAsync(name, ct);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.InvalidArgument)
        {
            // The name of a new stack may also be an ambiguous prefix of ids.
            return null;
        }
    }

    /// <summary>Refuses a build that cannot begin, so that no other image is built first.</summary>
    private void Check(ComposeBuild build)
    {
        foreach (ComposeProblem warning in build.Warnings) context.Error.WriteLine($"warning: {warning}");
        if (build.Errors.Count > 0) throw new CliException(string.Join("; ", build.Errors));
        if (!Directory.Exists(build.Context))
            throw new CliException($"service {build.Service}: no such directory {build.Context} (build.context)");
        if (build.InlineDockerfile is null && !File.Exists(build.Dockerfile))
            throw new CliException($"service {build.Service}: no such file {build.Dockerfile} (build.dockerfile)");
        if (build.Contexts.FirstOrDefault(static one => !one.IsImage && !Directory.Exists(one.Source)) is { } missing)
            throw new CliException(
                $"service {build.Service}: no such directory {missing.Source} (build.additional_contexts)");
    }

    /// <returns>The digest of the image.</returns>
    public async Task<string> BuildAsync(ComposeBuild build, CancellationToken ct)
    {
        BuildImageResponse end = await RunAsync(build, await FindRequiredPlatformsAsync(build, ct), ct);
        if (end.Error.Length > 0) throw new CliException($"the image of service {build.Service} was not built, so nothing was deployed: {end.Error}");
        foreach (string warning in end.Warnings) await context.Error.WriteLineAsync($"warning: service {build.Service}: {warning}");
        _manager ??= daemon.Manager;
        return _manager == daemon.Manager ? end.Digest : throw new CliException(
            $"manager {_manager} was lost with the images that it had built, so nothing was deployed: run the command again");
    }

    /// <summary>Published files list platforms for all their users, so only those that this cluster uses are required.</summary>
    /// <returns>None for the platform of the manager that builds.</returns>
    private async Task<string[]> FindRequiredPlatformsAsync(ComposeBuild build, CancellationToken ct)
    {
        if (build.ListedPlatforms.IsEmpty) return [.. build.Platforms];
        BuildPlatform[] nodes = [.. (await daemon.ListNodesAsync(ct)).Select(static node => BuildPlatform.Of(node.Description?.Architecture ?? ""))];
        string[] required = [.. build.Platforms.Union(build.ListedPlatforms.Where(text => nodes.Any(node => IsOf(text, node))))];
        if (required.Length == 0)
            await context.Error.WriteLineAsync(
                $"warning: no node has one of the build.platforms of service {build.Service}, so its image is also built for the manager's");
        return required;

        static bool IsOf(string text, BuildPlatform node) =>
            BuildPlatform.Parse(text, node) is { IsOk: true, Value: var platform } && platform.Architecture == node.Architecture;
    }

    private async Task<BuildImageResponse> RunAsync(ComposeBuild build, string[] platforms, CancellationToken ct)
    {
        (string dockerfile, BuildContext files) = ContextOf(build);
        BuildStart start = new()
        {
            Dockerfile = dockerfile,
            Names = { build.Tags.Prepend(build.Image).Distinct(StringComparer.Ordinal) },
            Arguments = { build.Arguments.Items },
            Labels = { build.Labels.Items },
            Target = build.Target,
            Platform = string.Join(',', platforms),
            OptionalPlatforms = { build.ListedPlatforms.Except(platforms) },
            NoCache = build.NoCache,
            Pull = build.Pull,
            Network = build.Network.ToProto(),
            DeniesLoopback = build.DeniesLoopback,
            Hosts = { build.Hosts },
            Contexts =
            {
                build.Contexts.Select(static one => one.IsImage
                    ? new BuildNamedContext { Name = one.Name, Image = one.Source }
                    : new BuildNamedContext { Name = one.Name, Directory = one.Source }),
            },
        };
        foreach (ComposeBuildSecret secret in build.Secrets)
            start.Secrets[secret.Id] = ByteString.CopyFrom(secret.Content.AsSpan());
        if (!isQuiet) await context.Error.WriteLineAsync($"building image {build.Image} of service {build.Service}");
        Decoder decoder = Encoding.UTF8.GetDecoder(); // a character may be split between two messages
        try
        {
            return await new BuildCall(start, files).RunAsync(context, daemon, isQuiet, PrintAsync, ct);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            return new BuildImageResponse { Error = e.Status.Detail.Length > 0 ? e.Status.Detail : e.StatusCode.ToString() };
        }

        async Task PrintAsync(ReadOnlyMemory<byte> output)
        {
            if (isQuiet) return;
            char[] text = new char[Encoding.UTF8.GetMaxCharCount(output.Length)];
            int count = decoder.GetChars(output.Span, text, flush: false);
            await context.RawError.WriteAsync(text.AsMemory(0, count), ct);
            await context.RawError.FlushAsync(ct);
        }
    }

    /// <summary>
    /// An added Dockerfile comes with ignore rules of its own, which keep both files out of the image.
    /// </summary>
    public static (string Dockerfile, BuildContext Files) ContextOf(ComposeBuild build)
    {
        string path = build.InlineDockerfile is null
            ? SlashPath.FromLocal(Path.GetRelativePath(build.Context, build.Dockerfile))
            : AddedDockerfile;
        if (build.InlineDockerfile is null && !path.StartsWith("../", StringComparison.Ordinal) && !Path.IsPathRooted(path))
            return (path, new BuildContext(build.Context, path));
        string? file =
            IgnoreRules.FilesFor(path).Select(name => Path.Combine(build.Context, name)).FirstOrDefault(File.Exists);
        string rules = $"{(file is null ? "" : InputFile.ReadText(file))}\n{AddedDockerfile}*\n";
        return (AddedDockerfile, new BuildContext(build.Context, path)
        {
            Added =
            [
                (AddedDockerfile, build.InlineDockerfile ?? InputFile.ReadText(build.Dockerfile)),
                (AddedDockerfile + ".dockerignore", rules),
            ],
        });
    }
}

using Cluster.Agent.Runtime;

namespace Cluster.Agent.Build;

/// <summary>
/// Creates images on this node, from a Dockerfile or from a container. A cancelled or failed attempt leaves nothing
/// behind.
/// </summary>
public interface IImageBuilder
{
    /// <summary>Builds an image as a Dockerfile says, and gives its digest.</summary>
    /// <param name="request">What is wanted.</param>
    /// <param name="client">Has the files and secrets, and is told the progress.</param>
    /// <param name="runner">Runs its commands.</param>
    /// <param name="ct">Gives up.</param>
    /// <exception cref="StepFailedException">A command has failed.</exception>
    /// <exception cref="RuntimeException">What is wanted cannot be done.</exception>
    Task<string> BuildAsync(BuildRequest request, IBuildClient client, IStepRunner runner, CancellationToken ct);

    /// <summary>Creates an image from a container's current state, and returns its digest.</summary>
    Task<string> CommitAsync(CommitRequest request, CancellationToken ct);

    /// <summary>Returns the configuration and layer sizes of an image on this node.</summary>
    Task<ImageDescription> DescribeAsync(string reference, CancellationToken ct);

    /// <summary>
    /// Prunes build cache entries from before the given time, and returns the ids of those steps. Images keep their
    /// layers.
    /// </summary>
    Task<IReadOnlyList<string>> ForgetStepsAsync(DateTimeOffset until, CancellationToken ct);
}

/// <summary>The client that has asked for a build. The build makes one call at a time.</summary>
public interface IBuildClient
{
    Task BeginStepAsync(BuildStep step, CancellationToken ct);

    /// <summary>Reports that the present step was taken from an earlier build.</summary>
    Task ReportCachedAsync(CancellationToken ct);

    Task PrintAsync(ReadOnlyMemory<byte> output, CancellationToken ct);

    /// <summary>Reports with the result what the image lacks.</summary>
    void Warn(string warning);

    /// <summary>Writes files of the client as a tar archive, which may hold more than was asked for.</summary>
    /// <param name="directory">The client's name of a directory; empty: the context.</param>
    /// <param name="paths">Paths or patterns; none: all files.</param>
    /// <param name="excluded">Patterns of files that are not needed.</param>
    /// <param name="archive">Takes the archive.</param>
    /// <param name="ct">Cancels the transfer.</param>
    Task ReadFilesAsync(
        string directory, IReadOnlyList<string> paths, IReadOnlyList<string> excluded, Stream archive,
        CancellationToken ct);

    /// <summary>Sends the files of the result, as a tar archive.</summary>
    Task ExportAsync(Stream archive, CancellationToken ct);

    /// <summary>Returns null if the client has no such secret.</summary>
    Task<byte[]?> ReadSecretAsync(string id, CancellationToken ct);

    /// <summary>Returns the image that the client means by a name in FROM or --from: the name, or the name with a digest.</summary>
    Task<string> ChooseImageAsync(string name, CancellationToken ct);

    /// <summary>The client's logins, among them the one for this registry if it has one.</summary>
    Task<IReadOnlyList<Model.Objects.Registry>> ReadLoginsAsync(string registry, CancellationToken ct);
}

/// <param name="Number">The first step is 1.</param>
/// <param name="Count">The steps of the whole build.</param>
/// <param name="Stage">Empty: the stage has no name.</param>
/// <param name="Instruction">The instruction on one line.</param>
public sealed record BuildStep(int Number, int Count, string Stage, string Instruction);

/// <summary>Takes the place of a stage or an image in FROM and --from.</summary>
/// <param name="Source">An image, or the client's name of a directory.</param>
public sealed record NamedContext(string Name, string Source, bool IsImage);

/// <summary>Runs build commands in containers on this machine.</summary>
public interface IStepRunner
{
    /// <summary>
    /// Creates a container that is not started and has no files yet, so that the caller can prepare them.
    /// </summary>
    /// <param name="container">The container's spec. Its image name is for display only.</param>
    /// <param name="imageDigest">The digest of the image to use.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task<IStepContainer> CreateAsync(StandaloneSpec container, string imageDigest, CancellationToken ct);
}

/// <summary>The container of one build step. It is removed on disposal, and after a restart of the daemon.</summary>
public interface IStepContainer : IAsyncDisposable
{
    TaskId Id { get; }

    /// <summary>Whether the kernel has killed one of its processes for lack of memory. Known after <see cref="RunAsync"/>.</summary>
    bool WasOutOfMemory { get; }

    /// <summary>Runs the container until it has exited and all output is consumed, and returns its exit code.</summary>
    Task<int> RunAsync(Func<ContainerStream, ReadOnlyMemory<byte>, Task> printAsync, CancellationToken ct);
}

public sealed record BuildRequest
{
    /// <summary>Followed by the rest of a digest, this names the result of another build of this node.</summary>
    public const string ResultPrefix = "build@sha256:";

    /// <summary>The Dockerfile's path in the build context.</summary>
    public string Dockerfile { get; init; } = "Dockerfile";

    /// <summary>The image's names. Without any, it is known only by its id.</summary>
    public ValueList<string> Names { get; init; } = [];

    /// <summary>Values for the Dockerfile's ARG instructions.</summary>
    public Labels Arguments { get; init; } = Labels.Empty;

    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>The stage to build. Empty means the last one.</summary>
    public string Target { get; init; } = "";

    /// <summary>Disables the build cache.</summary>
    public bool IsNew { get; init; }

    /// <summary>Images of this node. If there are names and none of them exists, the build cache is not used.</summary>
    public ValueList<string> CacheFrom { get; init; } = [];

    /// <summary>Pulls base images from their registries even if they are present.</summary>
    public bool IsPulled { get; init; }

    /// <summary>The network mode of the build commands.</summary>
    public NetworkMode Network { get; init; }

    /// <summary>A user-defined network that takes the place of the bridge; empty: none.</summary>
    public string NetworkName { get; init; } = "";

    /// <summary>The size of <c>/dev/shm</c> of the commands; 0: the default.</summary>
    public long SharedMemoryBytes { get; init; }

    /// <summary>The standard error of the commands is shown in red.</summary>
    public bool ColorsErrors { get; init; }

    /// <summary>ADD downloads nothing from the node's loopback.</summary>
    public bool DeniesLoopback { get; init; }

    /// <summary>A step may ask for the node's network.</summary>
    public bool AllowsHostNetwork { get; init; }

    /// <summary>Lines for <c>/etc/hosts</c> of the commands.</summary>
    public ValueList<string> Hosts { get; init; } = [];

    /// <summary>The platforms to build for, with commas between them; empty: the node's.</summary>
    public string Platform { get; init; } = "";

    /// <summary>Further platforms. One that cannot be built is left out, with a warning.</summary>
    public ValueList<string> OptionalPlatforms { get; init; } = [];

    /// <summary>The client speaks BuildKit's protocol, and expects BuildKit's checks and warnings.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>The client's directory with the Dockerfile; empty: the context, which is then one archive.</summary>
    public string DockerfileDirectory { get; init; } = "";

    /// <summary>Stages that take nothing from earlier builds.</summary>
    public ValueList<string> NewStages { get; init; } = [];

    public ValueList<NamedContext> Contexts { get; init; } = [];

    /// <summary>The result is kept like a step, for other builds, and is not listed as an image.</summary>
    public bool IsCacheOnly { get; init; }

    /// <summary>The client gets the files of the result.</summary>
    public bool ExportsFiles { get; init; }
}

/// <param name="TaskId">The container.</param>
/// <param name="ImageDigest">The digest of its image.</param>
/// <param name="Container">Its spec.</param>
/// <param name="Name">The new image's name. If empty, the image is known only by its id.</param>
public sealed record CommitRequest(TaskId TaskId, string ImageDigest, ContainerSpec Container, string Name)
{
    /// <summary>The container is running and must be paused during the commit.</summary>
    public bool IsPaused { get; init; }

    public string Author { get; init; } = "";

    public string Comment { get; init; } = "";

    /// <summary>Dockerfile instructions to apply, such as <c>ENV a=1</c>.</summary>
    public ValueList<string> Changes { get; init; } = [];
}

/// <param name="Digest">The digest that the image's name resolves to.</param>
/// <param name="Config">The JSON configuration, as in the OCI image specification.</param>
/// <param name="LayerSizes">The stored sizes of the layers, lowest first.</param>
public sealed record ImageDescription(string Digest, ReadOnlyMemory<byte> Config, IReadOnlyList<long> LayerSizes);

/// <summary>A build command exited with a non-zero code.</summary>
public sealed class StepFailedException(string message, int exitCode) : Exception(message)
{
    public int ExitCode { get; } = exitCode;

    public static StepFailedException Of(IEnumerable<string> command, int exitCode, IStepContainer container)
    {
        // A fast leak meets the kernel before the node evicts it, and the exit code alone would not say why.
        string cause = container.WasOutOfMemory ? " (the node ran out of memory, and the kernel killed a process of this step)" : "";
        return new($"The command '{string.Join(' ', command)}' returned a non-zero code: {exitCode}{cause}", exitCode);
    }
}

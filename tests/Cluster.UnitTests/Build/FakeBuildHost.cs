using System.Collections.Concurrent;
using Cluster.Agent.Build;
using Cluster.Agent.Build.Transfer;
using Cluster.UnitTests.Agent.Standalone;
using Grpc.Core;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Build;

/// <summary>A manager's real build services and file cache, with a builder that only receives the files.</summary>
internal sealed class FakeBuildHost : IImageBuilder, IAsyncDisposable
{
    public static readonly string Digest = "sha256:" + new string('b', 64);

    private readonly string _directory = Directory.CreateTempSubdirectory("build-host-").FullName;

    public FakeBuildHost()
    {
        FileCache cache = new(CacheDirectory, TimeProvider.System);
        Services =
        [
            BuildServices.Bind(this, Machine.Containers, cache, (_, _) => Task.FromResult(Newest)),
            BuildServices.BindArchives(Machine.Images, Machine.Containers, cache),
            V1.Images.BindService(Images),
        ];
    }

    public IReadOnlyList<ServerServiceDefinition> Services { get; }

    public LocalMachine Machine { get; } = new();

    public ListedImages Images { get; } = new();

    public string CacheDirectory => Path.Combine(_directory, "files");

    /// <summary>What the other managers have under every name.</summary>
    public V1.ResolvedImage? Newest { get; set; }

    /// <summary>The archives that builds have received: the context, then the named contexts.</summary>
    public ConcurrentQueue<byte[]> Archives { get; } = new();

    /// <summary>Runs after the files have arrived.</summary>
    public Func<IBuildClient, CancellationToken, Task> StepAsync { get; set; } = static (_, _) => Task.CompletedTask;

    public async Task<string> BuildAsync(
        BuildRequest request,
        IBuildClient client,
        IStepRunner runner,
        CancellationToken ct
    )
    {
        foreach (string directory in request.Contexts.Select(static context => context.Source).Prepend(""))
        {
            using MemoryStream archive = new();
            await client.ReadFilesAsync(directory, [], [], archive, ct);
            Archives.Enqueue(archive.ToArray());
        }

        await client.BeginStepAsync(new BuildStep(1, 1, "", "FROM scratch"), ct);
        await StepAsync(client, ct);
        return Digest;
    }

    public Task<string> CommitAsync(CommitRequest request, CancellationToken ct) => throw new NotSupportedException();

    public Task<ImageDescription> DescribeAsync(string reference, CancellationToken ct) =>
        Task.FromResult(new ImageDescription(Digest, "{}"u8.ToArray(), []));

    public Task<IReadOnlyList<string>> ForgetStepsAsync(DateTimeOffset until, CancellationToken ct) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    public async ValueTask DisposeAsync()
    {
        await Machine.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }
}

using Cluster.Api.V1;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Cluster.DockerApi.Machine;
using Cluster.Model.Time;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// BuildKit's control service. The worker names no snapshotter, so buildx itself refuses several platforms,
/// attestations and exported caches.
/// </summary>
internal sealed class BuildKitControlService(NodeConnection node, BuildJobs jobs, ClientSessions sessions)
    : Wire.Control.ControlBase
{
    /// <summary>The version is that of BuildKit's protocol as it is served here.</summary>
    private static BuilderVersion Version => new() { Package = "cluster", Version = "v0.20.0" };

    public override Task<WorkerList> ListWorkers(Empty request, ServerCallContext context)
    {
        WorkerPlatform platform = new() { Os = "linux", Architecture = MachineFacts.Architecture };
        Worker worker = new() { Id = "cluster", Platforms = { platform }, Version = Version };
        return Task.FromResult(new WorkerList { Workers = { worker } });
    }

    public override Task<InfoResponse> Info(Empty request, ServerCallContext context) =>
        Task.FromResult(new InfoResponse { Version = Version });

    public override Task<SolveResponse> Solve(SolveRequest request, ServerCallContext context) =>
        jobs[request.Ref].SolveAsync(request, context.CancellationToken);

    public override async Task Status(
        Wire.StatusRequest request, IServerStreamWriter<Wire.StatusResponse> responseStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        await foreach (Wire.StatusResponse news in jobs[request.Ref].Progress.News.ReadAllAsync(ct))
            await responseStream.WriteAsync(news, ct);
    }

    public override Task Session(
        IAsyncStreamReader<SessionBytes> requestStream, IServerStreamWriter<SessionBytes> responseStream,
        ServerCallContext context) => sessions.HoldAsync(
        context.RequestHeaders.GetValue(ClientSessions.IdHeader.ToLowerInvariant())
            ?? throw BuildOptions.Refusal($"a session needs the header {ClientSessions.IdHeader}"),
        ct => requestStream.ReadAllAsync(ct).Select(static part => part.Data.Memory),
        (bytes, ct) => responseStream.WriteAsync(new SessionBytes { Data = ByteString.CopyFrom(bytes.Span) }, ct),
        context.CancellationToken);

    public override async Task Prune(
        Wire.PruneRequest request, IServerStreamWriter<UsageRecord> responseStream, ServerCallContext context)
    {
        if (request.Filters.Any(static filter => filter.Length > 0)
            || request.ReservedBytes != 0 || request.MostUsedBytes != 0 || request.LeastFreeBytes != 0)
            throw BuildOptions.Refusal(
                "the build cache is pruned by age: write --filter until=24h, or nothing");
        PruneStepsRequest prune = new();
        if (request.KeepNanoseconds > 0)
        {
            DateTimeOffset until =
                node.Clock.GetUtcNow().AddTicks(-request.KeepNanoseconds / TimeSpan.NanosecondsPerTick);
            prune.UntilTicks = ClusterTime.FromUtc(until).Ticks;
        }

        CancellationToken ct = context.CancellationToken;
        foreach (string id in (await node.Builds.PruneStepsAsync(prune, cancellationToken: ct)).Ids)
            await responseStream.WriteAsync(new UsageRecord { Id = id }, ct);
    }

    public override Task<Empty> DiskUsage(Empty request, ServerCallContext context) =>
        throw BuildOptions.Refusal("the node does not measure its build cache: 'docker builder prune' empties it");

    /// <summary>Before a build, buildx calls this to learn whether there is a history. Any error means no.</summary>
    public override Task ListenBuildHistory(Empty request, IServerStreamWriter<Empty> responseStream, ServerCallContext context) =>
        throw NoHistory();

    public override Task<Empty> UpdateBuildHistory(Empty request, ServerCallContext context) => throw NoHistory();

    private static RpcException NoHistory() => BuildOptions.Refusal(
        "the node keeps no history of builds: 'docker image ls' lists their results, and 'docker history IMAGE' the steps of one");
}

/// <summary>
/// The calls of BuildKit's gateway that buildx makes: it asks for one build of a Dockerfile, and returns.
/// </summary>
internal sealed class GatewayService(BuildJobs jobs) : LLBBridge.LLBBridgeBase
{
    /// <summary>The last three let a target of a bake build on another.</summary>
    private static readonly string[] Capabilities =
    [
        "solve.base", "return", "returnmap", "proto.refarray",
        "reference.output", "frontend.inputs", "gateway.evaluate",
    ];

    public override Task<Pong> Ping(Empty request, ServerCallContext context) => Task.FromResult(
        new Pong { Capabilities = { Capabilities.Select(static id => new Capability { Id = id, Enabled = true }) } });

    public override async Task<FrontendResponse> Solve(FrontendRequest request, ServerCallContext context)
    {
        string digest = await JobOf(context).BuildAsync(request, context.CancellationToken);
        ResultReference result = new() { Id = digest, Definition = BuildOptions.DefinitionOf(digest) };
        return new FrontendResponse { Result = new FrontendResult { Reference = result } };
    }

    /// <summary>BuildKit builds lazily, on this call. Here a result is complete when Solve answers.</summary>
    public override Task<Empty> Evaluate(Empty request, ServerCallContext context) => Task.FromResult(new Empty());

    public override Task<Empty> Return(ReturnRequest request, ServerCallContext context)
    {
        JobOf(context).Return(request.Error);
        return Task.FromResult(new Empty());
    }

    private BuildJob JobOf(ServerCallContext context) =>
        jobs[context.RequestHeaders.GetValue("buildkit-controlapi-buildid")
            ?? throw BuildOptions.Refusal("the call names no build")];
}

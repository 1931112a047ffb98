using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed class FakeNode : LocalNode.LocalNodeBase
{
    public InitRequest? Initialised { get; private set; }

    public JoinRequest? Joined { get; private set; }

    public LeaveRequest? Left { get; private set; }

    public string NodeId { get; set; } = "";

    public LocalNodeState State { get; set; } = LocalNodeState.Active;

    public NodeRole Role { get; set; }

    public string ConnectedManager { get; set; } = "";

    public string ConnectionError { get; set; } = "";

    public UnlockRequest? Unlocked { get; private set; }

    /// <summary>Null: nobody has begun to send one.</summary>
    public byte[]? Restored { get; private set; }

    public override Task<GetNodeStatusResponse> GetStatus(GetNodeStatusRequest request, ServerCallContext context) =>
        Task.FromResult(new GetNodeStatusResponse
        {
            NodeId = NodeId, DaemonVersion = "9.9", State = State, Role = Role,
            ConnectedManager = ConnectedManager, ConnectionError = ConnectionError,
        });

    public override Task<InitResponse> Init(InitRequest request, ServerCallContext context)
    {
        Initialised = request;
        return Task.FromResult(new InitResponse { NodeId = "node-1", WorkerToken = "WORKER-TOKEN", ManagerAddress = "192.0.2.1:2377" });
    }

    public override async Task<InitResponse> Restore(IAsyncStreamReader<RestoreRequest> requestStream, ServerCallContext context)
    {
        Restored = [];
        await foreach (RestoreRequest request in requestStream.ReadAllAsync(context.CancellationToken))
            Restored = [.. Restored, .. request.Data.Span];
        return new InitResponse { NodeId = "node-1", ManagerAddress = "192.0.2.1:2377" };
    }

    public override Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
    {
        Joined = request;
        return Task.FromResult(new JoinResponse { NodeId = "node-2", Role = NodeRole.Worker });
    }

    public override Task<LeaveResponse> Leave(LeaveRequest request, ServerCallContext context)
    {
        Left = request;
        return request.Force
            ? Task.FromResult(new LeaveResponse())
            : throw new RpcException(new Status(StatusCode.FailedPrecondition, "this is the last manager: use --force"));
    }

    public override Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        Unlocked = request;
        return Task.FromResult(new UnlockResponse());
    }

    /// <summary>What <c>network verify</c> finds.</summary>
    public List<string> NetworkDifferences { get; } = [];

    public override Task<VerifyNetworksResponse> VerifyNetworks(VerifyNetworksRequest request, ServerCallContext context) =>
        Task.FromResult(new VerifyNetworksResponse { Differences = { NetworkDifferences } });

    public override Task<ListOwnedResponse> ListOwned(ListOwnedRequest request, ServerCallContext context) =>
        Task.FromResult(new ListOwnedResponse { TaskIds = { "t1", "t2" }, ContainerNamespace = "cluster" });
}

internal sealed class FakeImages : Images.ImagesBase
{
    public static readonly string Digest = "sha256:" + new string('a', 64);

    /// <summary>Names of the one image that there is.</summary>
    public List<string> References { get; } = ["docker.io/lab/web:1"];

    /// <summary>Which images were wanted last.</summary>
    public ImageFilter? Filter { get; private set; }

    public byte[] Loaded { get; private set; } = [];

    /// <summary>What is saved lacks its end.</summary>
    public bool IsCutOff { get; set; }

    public (string Image, string Name) Tagged { get; private set; }

    public override async Task<LoadImageResponse> LoadImage(IAsyncStreamReader<LoadImageRequest> requestStream, ServerCallContext context)
    {
        using MemoryStream all = new();
        await foreach (LoadImageRequest request in requestStream.ReadAllAsync(context.CancellationToken)) all.Write(request.Data.Span);
        Loaded = all.ToArray();
        return new LoadImageResponse { References = { "lab/web:1" } };
    }

    public override async Task SaveImages(
        SaveImagesRequest request, IServerStreamWriter<SaveImagesResponse> responseStream, ServerCallContext context)
    {
        if (request.References.Contains("lab/none")) throw new RpcException(new Status(StatusCode.NotFound, "No such image: lab/none"));
        foreach (string reference in request.References)
            await responseStream.WriteAsync(new SaveImagesResponse { Data = ByteString.CopyFromUtf8(reference + ";") }, context.CancellationToken);
        if (IsCutOff) throw new RpcException(new Status(StatusCode.FailedPrecondition, "a part has gone"));
    }

    public PullImageRequest? Pulled { get; private set; }

    public override async Task PullImage(PullImageRequest request, IServerStreamWriter<PullImageResponse> responseStream, ServerCallContext context)
    {
        Pulled = request;
        if (request.Reference == "lab/none:1") throw new RpcException(new Status(StatusCode.FailedPrecondition, "lab/none:1 cannot be pulled"));
        await responseStream.WriteAsync(new PullImageResponse { DoneBytes = 1, TotalBytes = 2 }, context.CancellationToken);
        Image image = new() { Reference = request.Reference, Digest = "sha256:" + new string('a', 64) };
        await responseStream.WriteAsync(new PullImageResponse { Image = image }, context.CancellationToken);
    }

    public override Task PushImage(PullImageRequest request, IServerStreamWriter<PullImageResponse> responseStream, ServerCallContext context) =>
        PullImage(request, responseStream, context);

    public override Task<TagImageResponse> TagImage(TagImageRequest request, ServerCallContext context)
    {
        Tagged = (request.Reference, request.Name);
        return Task.FromResult(new TagImageResponse());
    }

    public override Task<RemoveImagesResponse> RemoveImage(RemoveImageRequest request, ServerCallContext context) =>
        request.Reference == "lab/none"
            ? throw new RpcException(new Status(StatusCode.NotFound, "No such image: lab/none"))
            : Task.FromResult(new RemoveImagesResponse { References = { Remove(request.Reference), Digest } });

    public List<string> Removed { get; } = [];

    private string Remove(string reference)
    {
        Removed.Add(reference);
        return reference;
    }

    public override Task<RemoveImagesResponse> PruneImages(PruneImagesRequest request, ServerCallContext context)
    {
        Filter = request.Filter;
        return Task.FromResult(new RemoveImagesResponse { References = { request.All ? ["nginx:1", "lab/web:1", Digest] : ["nginx:1"] } });
    }

    public override Task<ListImagesResponse> ListImages(ListImagesRequest request, ServerCallContext context)
    {
        Filter = request.Filter;
        return Task.FromResult(new ListImagesResponse { Images = { References.Select(static reference => new Image
        {
            Reference = reference, Digest = Digest, SizeBytes = 1_420_000, CreatedAtTicks = Records.Ago(TimeSpan.FromHours(3)),
            Labels = { { "built", "yes" } },
        }) } });
    }
}

internal sealed class FakeLogs : Logs.LogsBase
{
    public SubscribeLogsRequest? Asked { get; private set; }

    public List<LogBatch> Batches { get; } = [];

    /// <summary>False: it is an older manager, which serves one service or task in a call.</summary>
    public bool Searches { get; set; }

    /// <summary>What is printed after the manager has gone away; null: it stays.</summary>
    public LogBatch? AfterBreak { get; set; }

    /// <summary>One for each call. The manager goes away after each but the last.</summary>
    public List<RouteLogBatch> RouteBatches { get; } = [];

    public SubscribeRouteLogsRequest? AskedForRoutes { get; private set; }

    public override async Task SubscribeRouteLogs(
        SubscribeRouteLogsRequest request, IServerStreamWriter<RouteLogBatch> responseStream, ServerCallContext context)
    {
        AskedForRoutes = request;
        await responseStream.WriteAsync(RouteBatches[0], context.CancellationToken);
        if (RouteBatches.Count == 1) return;
        RouteBatches.RemoveAt(0);
        throw new RpcException(new Status(StatusCode.Unavailable, "the manager stops"));
    }

    public override async Task SubscribeLogs(SubscribeLogsRequest request, IServerStreamWriter<LogBatch> responseStream, ServerCallContext context)
    {
        if (!Searches && request.ServiceId.Length + request.TaskId.Length == 0)
            throw new RpcException(new Status(StatusCode.InvalidArgument, "give either service_id or task_id"));
        Asked = request;
        foreach (LogBatch batch in Batches) await responseStream.WriteAsync(batch, context.CancellationToken);
        if (AfterBreak is not { } later) return;
        AfterBreak = null;
        Batches.Add(later);
        throw new RpcException(new Status(StatusCode.Unavailable, "the manager stops"));
    }

    public static LogLine Line(string taskId, string text, LogStream stream = LogStream.Stdout) =>
        new() { TaskId = taskId, NodeId = Records.W1, Stream = stream, AtTicks = 638_000_000_000_000_000, Data = ByteString.CopyFromUtf8(text) };
}

/// <summary>Says where the watch starts, then sends what the test has given it, then waits; or is not there.</summary>
internal sealed class FakeWatch : Watch.WatchBase
{
    private readonly System.Threading.Channels.Channel<WatchBatch> _batches = System.Threading.Channels.Channel.CreateUnbounded<WatchBatch>();

    public bool IsMissing { get; set; }

    public WatchRequest? Asked { get; private set; }

    /// <summary>Runs when somebody begins to watch.</summary>
    public Action? OnWatch { get; set; }

    public void Send(WatchBatch batch) => _batches.Writer.TryWrite(batch);

    /// <summary>The watch ends after what was sent.</summary>
    public void End() => _batches.Writer.Complete();

    public override async Task Watch(WatchRequest request, IServerStreamWriter<WatchBatch> responseStream, ServerCallContext context)
    {
        if (IsMissing) throw new RpcException(new Status(StatusCode.Unimplemented, "no watch"));
        Asked = request;
        OnWatch?.Invoke();
        await responseStream.WriteAsync(new WatchBatch { Version = 1 }, context.CancellationToken);
        await foreach (WatchBatch batch in _batches.Reader.ReadAllAsync(context.CancellationToken))
            await responseStream.WriteAsync(batch, context.CancellationToken);
    }
}

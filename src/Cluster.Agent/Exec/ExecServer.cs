using Cluster.Agent.Hosting;
using Cluster.Agent.Metrics;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Exec;

/// <summary>
/// Serves the requests that arrive over one session: exec commands, image parts that other nodes lack, and container
/// usage. The requests end with the session.
/// </summary>
internal sealed partial class ExecServer(
    IContainerRuntime runtime, IImageStore? images, IDispatcherSession session, TimeProvider timeProvider, ILogger logger,
    CancellationToken ending)
{
    /// <summary>Concurrent requests beyond this limit are rejected.</summary>
    public const int Limit = 64;

    private const int UsagesInMessage = 500, AnswerBytes = 32 << 10;

    private readonly RequestedWork _work = new(ending), _images = new(ending), _forwards = new(ending);
    private readonly RequestedWork _questions = new(ending), _searches = new(ending);

    public OneOffs.OneOffTasks? OneOffs { get; init; }

    public void Start(ManagerMessage.ExecRequest request) => Start(
        _work, request.ExecId, $"running a command in the container of task {request.TaskId}",
        async (client, ct) =>
        {
            if (request.Plan.Attaches && OneOffs is { } oneOffs)
                return await oneOffs.AttachAsync(request.TaskId, request.Plan.Terminal, client, ct);
            if (request.Plan.Signal.Length == 0)
                return await runtime.ExecAsync(request.TaskId, request.Plan, client, ct);
            await runtime.SignalAsync(request.TaskId, request.Plan.Signal, ct);
            return 0;
        });

    /// <summary>
    /// Image requests are counted separately: many nodes may pull at once, and that must not block a user's exec.
    /// </summary>
    public void Start(ManagerMessage.ImageRequest request) =>
        Start(_images, request.ExecId, $"sending a part of image {request.Part.Reference} to another node", async (client, ct) =>
        {
            if (images is null) throw new RuntimeException("this node does not serve images to other nodes", IsTemporary: false);
            if (request.PullsFirst) await images.PullAsync(request.Part.Reference, static _ => { }, ct);
            await images.SendAsync(request.Part, piece => client.WriteAsync(ContainerStream.Stdout, piece, ct), ct);
            return 0;
        });

    public void Start(ManagerMessage.CsiRequest request, Csi.CsiNode? csi) =>
        Start(_work, request.ExecId, "calling a CSI driver", async (client, ct) =>
        {
            if (csi is null) throw new RuntimeException("this node has no CSI drivers", IsTemporary: false);
            await client.WriteAsync(ContainerStream.Stdout, (await csi.CallAsync(request.Call, ct)).ToProto().ToByteArray(), ct);
            return 0;
        });

    public void Start(ManagerMessage.UsageRequest request) => Start(_work, request.ExecId, "reporting container resource usage", async (client, ct) =>
    {
        Api.V1.TaskUsages first = new() { Machine = MachineUsageReader.Read(timeProvider.GetUtcNow()) };
        await client.WriteAsync(ContainerStream.Stdout, first.ToByteArray(), ct);
        foreach (TaskUsage[] some in (await runtime.ReadUsageAsync(ct)).Chunk(UsagesInMessage))
            await client.WriteAsync(ContainerStream.Stdout, new Api.V1.TaskUsages { Tasks = { some.Select(ToProto) } }.ToByteArray(), ct);
        return 0;
    });

    public void Start(ManagerMessage.VolumeDataRequest request, Volumes.VolumeRequests? volumes) => Start(
        _work, request.ExecId, "working on a volume",
        (client, ct) => volumes?.ServeAsync(request.Request, client, ct)
            ?? throw new RuntimeException("this node has no volumes", IsTemporary: false));

    /// <summary>Questions are counted separately, so that open dashboards cannot block an exec.</summary>
    public void Start(ManagerMessage.Question question, Insight.NodeInsight? insight) =>
        Start(_questions, question.ExecId, "handling a query from a manager", async (client, ct) =>
        {
            if (insight is null) throw new RuntimeException("this node does not record metrics", IsTemporary: false);
            foreach (byte[] part in (await insight.AnswerAsync(question.Asked, ct)).ToByteArray().Chunk(AnswerBytes))
                await client.WriteAsync(ContainerStream.Stdout, part, ct);
            return 0;
        });

    /// <summary>Searches are counted separately, because followers stay for long.</summary>
    public void Start(ManagerMessage.LogSearchRequest request, Logs.LogQueryServer? logs) =>
        _searches.Start(request.ExecId, (others, ct) => ServeAsync(
            request.ExecId, "searching logs",
            (client, token) => logs?.ServeAsync(request.Query, others, client, token)
                ?? throw new RuntimeException("this node does not search logs", IsTemporary: false),
            ct));

    public void Stop(string execId)
    {
        _searches.Stop(execId);
        _questions.Stop(execId);
        _work.Stop(execId);
        _images.Stop(execId);
        _forwards.Stop(execId);
    }

    public Task DrainAsync() =>
        Task.WhenAll(_work.DrainAsync(), _images.DrainAsync(), _forwards.DrainAsync(), _questions.DrainAsync(), _searches.DrainAsync());

    internal static Api.V1.TaskUsage ToProto(TaskUsage usage) => new()
    {
        TaskId = usage.TaskId.ToString(),
        AtTicks = ClusterTime.FromUtc(usage.At).Ticks,
        CpuMicroseconds = (long)usage.Cpu.TotalMicroseconds,
        MemoryBytes = usage.MemoryBytes,
        MemoryLimitBytes = usage.MemoryLimitBytes,
        ReceivedBytes = usage.ReceivedBytes,
        SentBytes = usage.SentBytes,
        ReadBytes = usage.ReadBytes,
        WrittenBytes = usage.WrittenBytes,
        Processes = usage.Processes,
    };

    private void Start(RequestedWork kind, string id, string what, Func<IExecClient, CancellationToken, Task<int>> run) =>
        kind.Start(id, (others, ct) => ServeAsync(id, what, others >= Limit ? RefuseAsync : run, ct));

    private static Task<int> RefuseAsync(IExecClient client, CancellationToken ct) =>
        throw new RuntimeException($"this node runs at most {Limit} such operations at once; try again later", IsTemporary: true);

    private async Task ServeAsync(string id, string what, Func<IExecClient, CancellationToken, Task<int>> run, CancellationToken ct)
    {
        try
        {
            await session.ServeExecAsync(id, run, ct);
        }
        catch (OperationCanceledException)
        {
            // The request was cancelled, or the session has ended.
        }
        catch (Exception e) // the edge: a command must not end the session
        {
            LogNotServed(logger, what, e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{What} failed: {Reason}")]
    private static partial void LogNotServed(ILogger logger, string what, string reason);
}

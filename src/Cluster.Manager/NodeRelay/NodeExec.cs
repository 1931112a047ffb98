using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Objects;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.NodeRelay;

/// <summary>
/// Runs commands in containers on any node through its agent, over a session on this manager or through the manager
/// that has the session. Safe on any thread.
/// </summary>
internal sealed class NodeExec(
    ExecBroker broker, Observed<StoreSnapshot> committed, ManagerChannels channels, NodeId self, TimeProvider timeProvider)
{
    /// <summary>
    /// The task id sent with read requests. Managers and nodes that know only exec treat such a request as a command,
    /// find no task with this id, and report that.
    /// </summary>
    public static readonly string NoTask = new TaskId(1).ToString();

    /// <summary>A node that is ready but has no session is opening its next one.</summary>
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(15), SessionPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Reads data from a node.</summary>
    /// <returns>The reason why the data is incomplete, or null on success.</returns>
    public async Task<string?> ReadAsync(ExecStart start, Func<ByteString, CancellationToken, Task> take, CancellationToken ct)
    {
        start.TaskId = NoTask;
        NodeReader reader = new(take);
        try
        {
            return await TryRunAsync(start, reader, reader, ct) ? reader.Error : NotConnected(start);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            return e.Status.Detail;
        }
    }

    /// <summary>Completes when the command has exited and the caller has received the result.</summary>
    public async Task RunAsync(ExecStart start, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        long since = timeProvider.GetTimestamp();
        while (!await TryRunAsync(start, input, output, ct))
        {
            bool isReady = committed.Current.GetNode(NodeOf(start))?.Status.State == NodeState.Ready;
            if (!isReady || timeProvider.GetElapsedTime(since) > SessionTimeout)
                throw Replies.Refused(ErrorKind.FailedPrecondition, NotConnected(start));
            await Task.Delay(SessionPause, timeProvider, ct);
        }
    }

    /// <summary>Returns false if no manager has a session with the node.</summary>
    public async Task<bool> TryRunAsync(
        ExecStart start, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        if (await broker.OpenAsync(NodeOf(start), start, ct) is { } here)
        {
            await CarryAsync(here, input, output, ct);
            return true;
        }

        foreach (NodeRecord manager in committed.Current.Managers.Where(other => other.Id != self))
        {
            using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call =
                new Managers.ManagersClient(channels.To(manager.Manager!.Address)).RunOnNode(cancellationToken: ct);
            if (!await IsThereAsync(call, start, ct)) continue;
            await CarryAsync(new ExecStreams(call.ResponseStream, call.RequestStream), input, output, ct);
            return true;
        }

        return false;
    }

    private string NotConnected(ExecStart start) =>
        $"node {committed.Current.GetNode(NodeOf(start))?.Spec.Name ?? "(removed)"} ({start.NodeId}) is not connected";

    /// <summary>
    /// Serves another manager, using only a session on this manager. An empty first response confirms that the session
    /// exists.
    /// </summary>
    public async Task ServeAsync(IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        if (!await input.MoveNext(ct) || input.Current.Start is not { } start)
            throw Replies.Refused(ErrorKind.Invalid, "start: the first message says what to run");
        ExecRendezvous here = await broker.OpenAsync(NodeOf(start), start, ct)
            ?? throw new RpcException(new Status(StatusCode.NotFound, "the node has no session here"));
        await output.WriteAsync(new ExecOutput(), ct);
        await CarryAsync(here, input, output, ct);
    }

    private static NodeId NodeOf(ExecStart start) => NodeId.TryParse(start.NodeId, out NodeId node)
        ? node
        : throw Replies.Refused(ErrorKind.Invalid, $"node_id: '{start.NodeId}' is not an id");

    private async Task CarryAsync(
        ExecRendezvous here, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        try
        {
            await CarryAsync(await here.Streams, input, output, ct);
        }
        finally
        {
            broker.Close(here);
        }
    }

    /// <summary>Relays input in one direction and output in the other, until the final response.</summary>
    private static async Task CarryAsync(
        ExecStreams streams, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task typing = TypeAsync(input, streams.Input, ending.Token);
        try
        {
            while (await NextAsync(streams.Output, ct) is { } next)
            {
                await output.WriteAsync(next, ct);
                if (next.HasExitCode || next.Error.Length > 0) return;
            }

            throw new RpcException(new Status(StatusCode.Unavailable, RpcErrorText.NodeLost));
        }
        finally
        {
            await ending.CancelAsync();
            await typing;
        }
    }

    private static async Task TypeAsync(IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecInput> agent, CancellationToken ct)
    {
        try
        {
            while (await input.MoveNext(ct)) await agent.WriteAsync(input.Current, ct);
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or IOException or InvalidOperationException)
        {
            // One side has gone; the output direction reports that.
        }
    }

    /// <summary>Returns null if the node has gone.</summary>
    private static async Task<ExecOutput?> NextAsync(IAsyncStreamReader<ExecOutput> output, CancellationToken ct)
    {
        try
        {
            return await output.MoveNext(ct) ? output.Current : null;
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException or IOException)
        {
            return null;
        }
    }

    private static async Task<bool> IsThereAsync(AsyncDuplexStreamingCall<ExecInput, ExecOutput> call, ExecStart start, CancellationToken ct)
    {
        try
        {
            await call.RequestStream.WriteAsync(new ExecInput { Start = start }, ct);
            return await call.ResponseStream.MoveNext(ct);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.Unavailable or StatusCode.Unimplemented)
        {
            return false;
        }
    }
}

/// <summary>Receives data other than command output from a node, and sends no input.</summary>
internal sealed class NodeReader(Func<ByteString, CancellationToken, Task> take) : IAsyncStreamWriter<ExecOutput>, IAsyncStreamReader<ExecInput>
{
    /// <summary>The reason why the node did not send all the data.</summary>
    public string? Error { get; private set; }

    public WriteOptions? WriteOptions { get; set; }

    public ExecInput Current => throw new InvalidOperationException();

    public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(false);

    public Task WriteAsync(ExecOutput message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(ExecOutput message, CancellationToken cancellationToken)
    {
        if (message.Error.Length > 0) Error = message.Error;
        if (!message.Stdout.IsEmpty) await take(message.Stdout, cancellationToken);
    }
}

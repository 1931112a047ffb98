using Cluster.Api.V1;
using Cluster.Manager.Hosting;
using Cluster.Manager.Peers;
using Cluster.Manager.Services;
using Cluster.Model.Objects;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Exec;

/// <summary>Commands in containers of any node, by its agent: over its session here, or through the manager that has it. Any thread.</summary>
internal sealed class NodeExec(
    ExecBroker broker, Observed<StoreSnapshot> committed, ManagerChannels channels, NodeId self, TimeProvider timeProvider)
{
    /// <summary>
    /// What managers and nodes look for that know commands only, and so take what a manager wants to read for one: no task has this id, and they
    /// say so.
    /// </summary>
    private static readonly string NoTask = new TaskId(1).ToString();

    /// <summary>A node that is ready, and has no session, is opening its next one.</summary>
    private static readonly TimeSpan SessionPatience = TimeSpan.FromSeconds(15), SessionPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Has a node send something that it knows.</summary>
    /// <returns>Why not all of it came; null: it did.</returns>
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

    /// <summary>Completes when the command has ended and whoever wanted it knows.</summary>
    public async Task RunAsync(ExecStart start, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        long since = timeProvider.GetTimestamp();
        while (!await TryRunAsync(start, input, output, ct))
        {
            bool isReady = committed.Current.GetNode(NodeOf(start))?.Status.State == NodeState.Ready;
            if (!isReady || timeProvider.GetElapsedTime(since) > SessionPatience)
                throw Replies.Refused(RefusalKind.FailedPrecondition, NotConnected(start));
            await Task.Delay(SessionPause, timeProvider, ct);
        }
    }

    /// <summary>False: no manager has a session with the node.</summary>
    private async Task<bool> TryRunAsync(
        ExecStart start, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        if (await broker.OpenAsync(NodeOf(start), start, ct) is { } here)
        {
            await CarryAsync(here, input, output, ct);
            return true;
        }

        foreach (NodeRecord manager in committed.Current.Nodes.Where(other => other.Manager is not null && other.Id != self))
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

    /// <summary>For another manager: only over a session here. The first answer, empty, says that there is one.</summary>
    public async Task ServeAsync(IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
    {
        if (!await input.MoveNext(ct) || input.Current.Start is not { } start)
            throw Replies.Refused(RefusalKind.Invalid, "start: the first message says what to run");
        ExecMeeting here = await broker.OpenAsync(NodeOf(start), start, ct)
            ?? throw new RpcException(new Status(StatusCode.NotFound, "the node has no session here"));
        await output.WriteAsync(new ExecOutput(), ct);
        await CarryAsync(here, input, output, ct);
    }

    private static NodeId NodeOf(ExecStart start) => NodeId.TryParse(start.NodeId, out NodeId node)
        ? node
        : throw Replies.Refused(RefusalKind.Invalid, $"node_id: '{start.NodeId}' is not an id");

    private async Task CarryAsync(ExecMeeting here, IAsyncStreamReader<ExecInput> input, IAsyncStreamWriter<ExecOutput> output, CancellationToken ct)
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

    /// <summary>What is typed goes one way, what is printed the other, until the last answer.</summary>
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

            throw new RpcException(new Status(StatusCode.Unavailable, "the node broke off in the middle of the command: it may still run"));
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
            // One of the two has gone; the other way says so.
        }
    }

    /// <summary>Null: the node has gone.</summary>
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

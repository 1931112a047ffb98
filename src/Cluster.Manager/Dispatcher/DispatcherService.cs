using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Rpc.Server;
using Grpc.Core;
using AssignmentItem = Cluster.Api.V1.AssignmentItem;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Serves an agent's session: hello, welcome, then assignments whenever the node's tasks change, while the agent sends
/// heartbeats and status updates. The node's identity comes from the certificate, not from the messages. Only committed
/// state is sent.
/// </summary>
internal sealed class DispatcherService(
    ManagerEventLoop control, AgentSessions sessions, NodeReportsClient leader, AssignmentMessages assignments, Authorizer authorizer,
    StatusRelay statuses, LoadRelay load, PathWatchRelay paths, TimeProvider timeProvider)
    : V1.Dispatcher.DispatcherBase
{
    public override async Task Session(
        IAsyncStreamReader<AgentMessage> requestStream, IServerStreamWriter<ManagerMessage> responseStream, ServerCallContext context)
    {
        Caller caller = authorizer.CallerOf(context);
        if (caller.NodeId is not { } nodeId) throw Refused(ErrorKind.PermissionDenied, "only a node of this cluster has a session");
        if (!await requestStream.MoveNext(context.CancellationToken) || requestStream.Current.Hello is not { } hello)
            throw Refused(ErrorKind.Invalid, "a session begins with hello");

        using AgentStream stream = new();
        SessionAnswer answer = await control.AskAsync(() => Open(nodeId, hello, stream), context.CancellationToken);
        if (answer.Session is not { } session) throw new RpcException(new Status(StatusCode.Unavailable, answer.Message));
        session.EndsWithLevel = hello.Description is { CopiesVolumes: true } or { FeatureLevel: > 0 };

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, context.GetStopToken(), stream.Ended);
        try
        {
            MarkNodeReadyRequest request = new()
            {
                NodeId = nodeId.ToString(),
                Description = hello.Description,
                Address = AddressOf(caller),
                Session = await DescribeAsync(session, ending.Token),
            };
            ulong readyAt = (await leader.MarkReadyAsync(request, ending.Token)).Version;
            await control.PostAsync(() => sessions.Begin(session, readyAt, control.Committed.Current), ending.Token);
            SessionInbox inbox = new();
            Task reading = ReadAsync(requestStream, session, stream, inbox, ending.Token);
            Task handling = HandleAsync(inbox, session, stream, caller, ending.Token);
            Task writing = WriteAsync(responseStream, stream, new AssignmentFeed(nodeId), hello, ending.Token);
            await await Task.WhenAny(reading, handling, writing);
            if (reading.IsCompletedSuccessfully) await await Task.WhenAny(handling, writing); // the agent's last messages count
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested && !context.CancellationToken.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "the session has ended: open a new one"));
        }
        catch (CodecException e)
        {
            throw Refused(ErrorKind.Invalid, e.Message);
        }
        finally
        {
            await ending.CancelAsync();
            await control.PostAsync(() => sessions.End(session), CancellationToken.None);
        }
    }

    private SessionAnswer Open(NodeId node, Hello hello, AgentStream stream) => sessions.Open(
        node, new AgentPosition(hello.Incarnation, hello.Version), stream, control.Committed.Current, !control.Leadership.Current.Leader.IsNone,
        control.Core.Now, control.Core.Elapsed);

    private async Task<SessionState> DescribeAsync(AgentSession session, CancellationToken ct) =>
        (await control.AskAsync(() => session.Report(control.Core.Elapsed), ct)).ToProto();

    private async Task WriteAsync(
        IServerStreamWriter<ManagerMessage> responses, AgentStream stream, AssignmentFeed feed, Hello hello, CancellationToken ct)
    {
        using SecretSeal seal = new();
        await responses.WriteAsync(await stream.Outgoing.ReadAsync(ct), ct); // the welcome
        if (load.Watch is { } watch) await responses.WriteAsync(watch, ct);
        if (paths.Watch is { } pathWatch) await responses.WriteAsync(pathWatch, ct);
        if (feed.Begin(sessions.Assignments, AssignmentCodec.DigestToModel(hello.Digest)) is { } first) await SendAsync(first);
        else await responses.WriteAsync(new ManagerMessage { InventoryRequest = new InventoryRequest() }, ct);

        while (await stream.Outgoing.WaitToReadAsync(ct))
        {
            await SendQueuedAsync();
            bool haveChanged = stream.TakeAssignmentsChanged();
            if (haveChanged) await WaitForTurnAsync();
            if (stream.TakeInventory() is { } inventory) await SendAsync(feed.Answer(inventory, sessions.Assignments));
            else if (haveChanged && feed.Next(sessions.Assignments) is { } next) await SendAsync(next);
        }

        // One change may wake every session. Heartbeats are answered meanwhile, or the last agents would leave.
        async Task WaitForTurnAsync()
        {
            Task turn = LowPriority.WaitAsync(ct);
            while (await Task.WhenAny(turn, stream.Outgoing.WaitToReadAsync(ct).AsTask()) != turn && !ct.IsCancellationRequested)
                await SendQueuedAsync();
            await turn;
            stream.TakeAssignmentsChanged(); // what follows covers later changes, whose wake-up may be gone
        }

        async Task SendQueuedAsync()
        {
            while (stream.Outgoing.TryRead(out ManagerMessage? message))
            {
                if (!ReferenceEquals(message, AgentStream.Wake)) await responses.WriteAsync(message, ct);
            }
        }

        async Task SendAsync(AssignmentDelta delta)
        {
            foreach (ManagerMessage message in assignments.Of(delta))
            {
                seal.Seal(message.Assignments, hello.SealKey);
                await responses.WriteAsync(message, ct);
                assignments.CountSent(message.Assignments);
            }
        }
    }

    /// <summary>Answers what needs no leader at once. Returns when the agent ends the session.</summary>
    private async Task ReadAsync(
        IAsyncStreamReader<AgentMessage> requests, AgentSession session, AgentStream stream, SessionInbox inbox, CancellationToken ct)
    {
        LoadRateLimit loadPace = new(timeProvider);
        while (await requests.MoveNext(ct))
        {
            AgentMessage message = requests.Current;
            TimeSpan? clockSkew = message.Heartbeat is { } heartbeat ? WallClocks.Ahead(heartbeat.WallClockTicks, timeProvider) : null;
            await control.PostAsync(() => sessions.Heard(session, clockSkew, control.Core.Elapsed), ct);
            switch (message.MessageCase)
            {
                case AgentMessage.MessageOneofCase.Heartbeat:
                    LogRetentionLimits? retention = LogCodec.ToProto(control.Committed.Current.Cluster?.Spec.LogRetention ?? default);
                    stream.TrySend(new ManagerMessage { HeartbeatAck = new HeartbeatAck { LogRetention = retention } });
                    break;
                case AgentMessage.MessageOneofCase.Load:
                    if (loadPace.TryPass()) load.Take(session.NodeId, message.Load);
                    break;
                case AgentMessage.MessageOneofCase.Inventory:
                    stream.GiveInventory([.. message.Inventory.Items.Select(ReadItem)]);
                    break;
                default:
                    await inbox.AddAsync(message, ct);
                    break;
            }
        }

        inbox.Complete();
    }

    /// <summary>Passes the other messages to the leader. Returns after the last, or when the node has left.</summary>
    private async Task HandleAsync(SessionInbox inbox, AgentSession session, AgentStream stream, Caller caller, CancellationToken ct)
    {
        NodeUpdateRateLimit pace = new(timeProvider);
        while (await inbox.TakeAsync(ct) is { } message)
        {
            switch (message.MessageCase)
            {
                case AgentMessage.MessageOneofCase.Statuses:
                    await LowPriority.WaitAsync(ct); // agents that still wait for their tasks come first

                    // Updates are acknowledged only after they are committed.
                    await statuses.PassAsync(new() { NodeId = session.NodeId.ToString(), Updates = { message.Statuses.Updates } }, ct);
                    await LowPriority.WaitAsync(ct); // one commit may answer thousands of sessions
                    stream.TrySend(new ManagerMessage { StatusAck = new StatusAck { Sequence = message.Statuses.Sequence } });
                    break;
                case AgentMessage.MessageOneofCase.Volumes:
                    ReportVolumesRequest report = new() { NodeId = session.NodeId.ToString(), Report = message.Volumes };
                    stream.TrySend(new ManagerMessage { Volumes = await leader.ReportVolumesAsync(report, ct) });
                    break;
                case AgentMessage.MessageOneofCase.News:
                    await pace.KeepAsync(ct);
                    await leader.UpdateNodeAsync(
                        new TakeNodeNewsRequest { News = message.News, Address = AddressOf(caller), Session = await DescribeAsync(session, ct) }, ct);
                    if (message.News.Departure == NodeDeparture.Left) return;
                    break;
                default:
                    throw Refused(ErrorKind.Invalid, $"{message.MessageCase} is not allowed in an established session");
            }
        }
    }

    private static string AddressOf(Caller caller) => caller.Address?.ToString() ?? "";

    private static (AssignmentKey Key, UInt128 Digest) ReadItem(AssignmentItem item)
    {
        PackedItem held = item.ToModel();
        return (held.Key, held.Digest);
    }

    private static RpcException Refused(ErrorKind kind, string message) => Replies.Refused(kind, message);
}

/// <summary>
/// Rate-limits a node's status updates, since each is a change that all managers write and many nodes receive. A node
/// that sends them constantly is limited to one per second.
/// </summary>
internal sealed class NodeUpdateRateLimit(TimeProvider timeProvider)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), AtOnce = Period * 20;

    private TimeSpan _ahead;
    private long _last = timeProvider.GetTimestamp();

    /// <summary>Completes when the next update may be processed.</summary>
    public Task KeepAsync(CancellationToken ct)
    {
        long now = timeProvider.GetTimestamp();
        TimeSpan left = _ahead - timeProvider.GetElapsedTime(_last, now);
        (_ahead, _last) = ((left > TimeSpan.Zero ? left : TimeSpan.Zero) + Period, now);
        return _ahead > AtOnce ? Task.Delay(_ahead - AtOnce, timeProvider, ct) : Task.CompletedTask;
    }
}

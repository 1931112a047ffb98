using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Api.V1;
using Cluster.Control.Assignments;
using Cluster.Control.Dispatch;
using Cluster.Manager.Hosting;
using Cluster.Manager.Security;
using Cluster.Manager.Services;
using Cluster.Manager.Supervision;
using Cluster.Model.Objects;
using Cluster.Rpc.Server;
using Grpc.Core;
using AssignmentItem = Cluster.Api.V1.AssignmentItem;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Sessions;

/// <summary>
/// One agent's session: hello, welcome, then assignments whenever the node's tasks change, and the agent's heartbeats and reports. The
/// node is the certificate's, whatever the messages say. Only committed state is sent.
/// </summary>
internal sealed class DispatcherService(
    ControlThread control, AgentSessions sessions, NodeReportsClient leader, AssignmentMessages assignments, Authorizer authorizer,
    TimeProvider timeProvider)
    : Dispatcher.DispatcherBase
{
    public override async Task Session(
        IAsyncStreamReader<AgentMessage> requestStream, IServerStreamWriter<ManagerMessage> responseStream, ServerCallContext context)
    {
        Caller caller = authorizer.CallerOf(context);
        if (caller.NodeId is not { } nodeId) throw Refused(RefusalKind.PermissionDenied, "only a node of this cluster has a session");
        if (!await requestStream.MoveNext(context.CancellationToken) || requestStream.Current.Hello is not { } hello)
            throw Refused(RefusalKind.Invalid, "a session begins with hello");

        using AgentStream stream = new();
        SessionAnswer answer = await control.AskAsync(() => Open(nodeId, hello, stream), context.CancellationToken);
        if (answer.Session is not { } session) throw new RpcException(new Status(StatusCode.Unavailable, answer.Message));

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
            Task reading = ReadAsync(requestStream, session, stream, caller, ending.Token);
            Task writing = WriteAsync(responseStream, stream, new AssignmentFeed(nodeId), hello, ending.Token);
            await await Task.WhenAny(reading, writing);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested && !context.CancellationToken.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "the session has ended: open a new one"));
        }
        catch (CodecException e)
        {
            throw Refused(RefusalKind.Invalid, e.Message);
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
        using FileSeal seal = new();
        await responses.WriteAsync(await stream.Outgoing.ReadAsync(ct), ct); // the welcome
        if (feed.Begin(sessions.Assignments, AssignmentCodec.DigestToModel(hello.Digest)) is { } first) await SendAsync(first);
        else await responses.WriteAsync(new ManagerMessage { InventoryRequest = new InventoryRequest() }, ct);

        while (await stream.Outgoing.WaitToReadAsync(ct))
        {
            while (stream.Outgoing.TryRead(out ManagerMessage? message))
            {
                if (!ReferenceEquals(message, AgentStream.Wake)) await responses.WriteAsync(message, ct);
            }

            bool haveChanged = stream.TakeAssignmentsChanged();
            if (stream.TakeInventory() is { } inventory) await SendAsync(feed.Answer(inventory, sessions.Assignments));
            else if (haveChanged && feed.Next(sessions.Assignments) is { } next) await SendAsync(next);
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

    /// <summary>Returns when the node has left, or when the agent ends the session.</summary>
    private async Task ReadAsync(
        IAsyncStreamReader<AgentMessage> requests, AgentSession session, AgentStream stream, Caller caller, CancellationToken ct)
    {
        NewsPace pace = new(timeProvider);
        while (await requests.MoveNext(ct))
        {
            AgentMessage message = requests.Current;
            TimeSpan? clockSkew = message.Heartbeat is { } heartbeat ? WallClocks.Ahead(heartbeat.WallClockTicks, timeProvider) : null;
            await control.PostAsync(() => sessions.Heard(session, clockSkew, control.Core.Elapsed), ct);
            switch (message.MessageCase)
            {
                case AgentMessage.MessageOneofCase.Heartbeat:
                    stream.TrySend(new ManagerMessage { HeartbeatAck = new HeartbeatAck() });
                    break;
                case AgentMessage.MessageOneofCase.Statuses:
                    // Acknowledged when committed, and not before.
                    await leader.UpdateTaskStatusesAsync(
                        new UpdateTaskStatusesRequest { NodeId = session.NodeId.ToString(), Updates = { message.Statuses.Updates } }, ct);
                    stream.TrySend(new ManagerMessage { StatusAck = new StatusAck { Sequence = message.Statuses.Sequence } });
                    break;
                case AgentMessage.MessageOneofCase.Inventory:
                    stream.GiveInventory([.. message.Inventory.Items.Select(ReadItem)]);
                    break;
                case AgentMessage.MessageOneofCase.News:
                    await pace.KeepAsync(ct);
                    await leader.TakeNewsAsync(
                        new TakeNodeNewsRequest { News = message.News, Address = AddressOf(caller), Session = await DescribeAsync(session, ct) }, ct);
                    if (message.News.Departure == NodeDeparture.Left) return;
                    break;
                default:
                    throw Refused(RefusalKind.Invalid, $"{message.MessageCase} has no place in a session that has begun");
            }
        }
    }

    private static string AddressOf(Caller caller) => caller.Address?.ToString() ?? "";

    private static (AssignmentKey Key, UInt128 Digest) ReadItem(AssignmentItem item)
    {
        PackedItem held = item.ToModel();
        return (held.Key, held.Digest);
    }

    private static RpcException Refused(RefusalKind kind, string message) => Replies.Refused(kind, message);
}

using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.NodeRelay;

/// <summary>
/// Connects callers that want to run a command in a container with the agent that has the container. Thread-safe.
/// </summary>
internal sealed class ExecBroker(ManagerEventLoop control, AgentSessions sessions, IIdSource ids, TimeProvider timeProvider)
{
    /// <summary>An agent calls back at once or never, since it may be an older version.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, ExecRendezvous> _meetings = new(StringComparer.Ordinal);

    /// <summary>
    /// Asks the node's agent to run the command and waits for it to call back. Returns null if the node has no session
    /// on this manager.
    /// </summary>
    public async Task<ExecRendezvous?> OpenAsync(NodeId nodeId, ExecStart start, CancellationToken ct)
    {
        ExecRendezvous meeting = new(Base36.Format(ids.Next()), nodeId);
        _meetings[meeting.Id] = meeting;
        bool hasMet = false;
        try
        {
            ExecRequest request = new() { ExecId = meeting.Id, Start = start };
            if (!await control.AskAsync(() => TrySend(nodeId, request), ct)) return null;
            await meeting.Streams.WaitAsync(Timeout, timeProvider, ct);
            hasMet = true;
            return meeting;
        }
        catch (TimeoutException)
        {
            throw Replies.Refused(
                ErrorKind.FailedPrecondition,
                    $"node {nodeId} was asked to run the command, and does not respond: does it run this version of clusterd?");
        }
        finally
        {
            if (!hasMet) Close(meeting);
        }
    }

    /// <summary>
    /// Closes an exec that its caller no longer needs. The agent stops the command if it is still running.
    /// </summary>
    public void Close(ExecRendezvous meeting)
    {
        if (!_meetings.TryRemove(meeting.Id, out _)) return;
        meeting.End();
        control.TryPost(() => TrySend(meeting.NodeId, new ExecRequest { ExecId = meeting.Id, Close = true }));
    }

    /// <summary>
    /// Matches an agent's call to its rendezvous. Returns null if no caller waits for it, it belongs to another node,
    /// or it is already matched.
    /// </summary>
    public ExecRendezvous? Meet(string id, NodeId node, ExecStreams streams) =>
        _meetings.TryGetValue(id, out ExecRendezvous? meeting) && meeting.TryMeet(node, streams) ? meeting : null;

    private bool TrySend(NodeId nodeId, ExecRequest request) =>
        sessions.Find(nodeId)?.Stream is AgentStream stream && stream.TrySend(new ManagerMessage { ExecRequest = request });
}

/// <summary>
/// The rendezvous for one exec: it waits for the agent that runs the command, and then for the command's end.
/// </summary>
internal sealed class ExecRendezvous(string id, NodeId nodeId)
{
    private readonly TaskCompletionSource<ExecStreams> _came = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Id => id;

    public NodeId NodeId => nodeId;

    /// <summary>The agent's streams.</summary>
    public Task<ExecStreams> Streams => _came.Task;

    /// <summary>Completes when the agent's call is no longer needed.</summary>
    public System.Threading.Tasks.Task Over => _over.Task;

    /// <summary>Returns true only once, and only for the node that was asked.</summary>
    public bool TryMeet(NodeId node, ExecStreams streams) => node == nodeId && _came.TrySetResult(streams);

    public void End() => _over.TrySetResult();
}

/// <summary>The input and output streams of the side that runs a command.</summary>
internal readonly record struct ExecStreams(IAsyncStreamReader<ExecOutput> Output, IAsyncStreamWriter<ExecInput> Input);

/// <summary>
/// Accepts the calls of agents that run commands, and hands their streams to the caller that requested the command.
/// </summary>
internal sealed class ExecRelayService(ExecBroker broker, Authorizer authorizer) : ExecRelay.ExecRelayBase
{
    public override async Task Attach(
        IAsyncStreamReader<ExecOutput> requestStream, IServerStreamWriter<ExecInput> responseStream, ServerCallContext context)
    {
        if (authorizer.CallerOf(context).NodeId is not { } node)
            throw new RpcException(new Status(StatusCode.Unauthenticated, "only a node runs commands"));
        if (!await requestStream.MoveNext(context.CancellationToken)) return;
        if (broker.Meet(requestStream.Current.ExecId, node, new ExecStreams(requestStream, responseStream)) is { } meeting)
            await meeting.Over.WaitAsync(context.CancellationToken);
    }
}

using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Model.Certificates;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Agent.Session;

/// <summary>
/// One duplex call to one manager, with the channel that carries it and the log publications. Owned by the session
/// runner.
/// </summary>
internal sealed class DispatcherSession : IDispatcherSession
{
    private readonly NodeId _nodeId;
    private readonly ChannelBase _channel;
    private readonly CancellationTokenSource _ending;
    private readonly AsyncDuplexStreamingCall<Api.V1.AgentMessage, Api.V1.ManagerMessage> _call;
    private readonly AssignmentParts _parts = new();
    private readonly SecretSeal _seal = new();
    private readonly Action<ValueList<string>> _followManagers;
    private readonly Action<DesiredIdentity> _followIdentity;
    private readonly TimeProvider _timeProvider;
    private readonly HeartbeatWatch _watch;
    private TimeSpan _heartbeatPeriod;
    private volatile string? _givenUp;

    public DispatcherSession(
        string manager,
        NodeId nodeId,
        ChannelBase channel,
        CancellationTokenSource ending,
        Action<ValueList<string>> followManagers,
        Action<DesiredIdentity> followIdentity,
        TimeProvider timeProvider)
    {
        (Manager, _nodeId, _channel, _ending, _followManagers, _followIdentity, _timeProvider) =
            (manager, nodeId, channel, ending, followManagers, followIdentity, timeProvider);
        _call = new Api.V1.Dispatcher.DispatcherClient(channel).Session(cancellationToken: ending.Token);
        _watch = new(() => (channel as Rpc.RpcChannel)?.BytesReceived, GiveUp, timeProvider);
    }

    public string Manager { get; }

    /// <summary>The cluster's feature level when the session began, or 0 if the manager is too old to say.</summary>
    public int FeatureLevel { get; private set; }

    public SessionWelcome Welcome { get; private set; } = new("", TimeSpan.Zero, 0, []);

    /// <summary>Sends the hello and waits for the welcome.</summary>
    /// <exception cref="RpcException">The manager rejected the session, or is unreachable.</exception>
    public async Task OpenAsync(SessionHello hello, TimeSpan timeout)
    {
        using CancellationTokenSource impatience = new(timeout, _timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token, impatience.Token);
        try
        {
            Task written = _call.RequestStream.WriteAsync(SessionCodec.ToProto(hello, _seal.PublicKey));
            bool hasFirst = await _call.ResponseStream.MoveNext(either.Token);
            await written;
            if (!hasFirst || _call.ResponseStream.Current.MessageCase != Api.V1.ManagerMessage.MessageOneofCase.Welcome)
            {
                throw new SessionLostException("the manager ended the session before it began");
            }
        }
        catch (Exception e) when (impatience.IsCancellationRequested
            && e is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled })
        {
            throw new SessionLostException($"the manager did not respond within {timeout.TotalSeconds:0} s", e);
        }

        Welcome = SessionCodec.ToModel(_call.ResponseStream.Current.Welcome);
        FeatureLevel = _call.ResponseStream.Current.Welcome.FeatureLevel;
        _heartbeatPeriod = Welcome.HeartbeatPeriod;
        _followManagers(Welcome.Managers);
        if (Welcome.Identity is { } identity) _followIdentity(identity);
    }

    public async IAsyncEnumerable<ManagerMessage> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        while (await MoveNextAsync(ct))
        {
            ManagerMessage? message = Decode(_call.ResponseStream.Current);
            if (message is ManagerMessage.ManagerList list) _followManagers(list.Addresses);
            if (message is ManagerMessage.RoleChange change) _followIdentity(change.Identity);
            if (message is ManagerMessage.HeartbeatAcknowledgement { HeartbeatPeriod: { } period }) _heartbeatPeriod = period;
            if (message is not null) yield return message;
        }
    }

    public async Task SendAsync(AgentMessage message, CancellationToken ct)
    {
        if (message is AgentMessage.Heartbeat) _watch.Expect(_heartbeatPeriod, _ending.Token);
        try
        {
            await _call.RequestStream.WriteAsync(SessionCodec.ToProto(message, _timeProvider.GetUtcNow()), ct);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            throw Lost(e);
        }
    }

    public async Task PublishLogsAsync(string subscriptionId, IAsyncEnumerable<TaskLogLines> lines, CancellationToken ct)
    {
        try
        {
            using AsyncClientStreamingCall<Api.V1.LogPublication, Api.V1.LogPublicationResult> call =
                new Api.V1.LogRelay.LogRelayClient(_channel).Publish(cancellationToken: ct);
            await call.RequestStream.WriteAsync(new Api.V1.LogPublication { SubscriptionId = subscriptionId }, ct);
            await foreach (TaskLogLines next in lines.WithCancellation(ct))
            {
                await call.RequestStream.WriteAsync(LogPublications.ToProto(subscriptionId, _nodeId, next), ct);
            }

            await call.RequestStream.CompleteAsync();
            await call.ResponseAsync;
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException && !ct.IsCancellationRequested)
        {
            throw Lost(e);
        }
    }

    public async Task ServeExecAsync(string execId, Func<IExecClient, CancellationToken, Task<int>> run, CancellationToken ct)
    {
        try
        {
            using AsyncDuplexStreamingCall<Api.V1.ExecOutput, Api.V1.ExecInput> call =
                new Api.V1.ExecRelay.ExecRelayClient(_channel).Attach(cancellationToken: ct);
            await call.RequestStream.WriteAsync(new Api.V1.ExecOutput { ExecId = execId }, ct);
            RelayedExecClient client = new(call.ResponseStream, call.RequestStream);
            Api.V1.ExecOutput end = new();
            try
            {
                end.ExitCode = await run(client, ct);
            }
            catch (RuntimeException e)
            {
                end.Error = e.Message;
            }

            await call.RequestStream.WriteAsync(end, ct);
            await call.RequestStream.CompleteAsync();
            await client.DrainAsync(ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.OK || (e.StatusCode == StatusCode.Cancelled && !ct.IsCancellationRequested))
        {
            // The manager has ended or cancelled the call because its client has left. That is how every backup releases its
            // snapshots, and how a search ends that has found enough.
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            ct.ThrowIfCancellationRequested();
            throw Lost(e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _watch.Checking;
        _call.Dispose();
        (_channel as IDisposable)?.Dispose();
        _ending.Dispose();
        _seal.Dispose();
    }

    private async Task<bool> MoveNextAsync(CancellationToken ct)
    {
        try
        {
            return await _call.ResponseStream.MoveNext(ct);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            ct.ThrowIfCancellationRequested();
            throw Lost(e);
        }
    }

    private ManagerMessage? Decode(Api.V1.ManagerMessage message)
    {
        try
        {
            return SessionCodec.ToModel(message, _parts, _seal);
        }
        catch (CodecException e)
        {
            throw new SessionLostException($"the manager sent a malformed message: {e.Message}", e);
        }
    }

    private void GiveUp(string reason)
    {
        _givenUp = reason;
        _ending.Cancel();
    }

    private SessionLostException Lost(Exception cause) =>
        new(_givenUp ?? (cause is RpcException rpc ? $"{rpc.StatusCode}: {rpc.Status.Detail}" : cause.Message), cause);
}

/// <summary>Encodes log lines for sending to the manager.</summary>
internal static class LogPublications
{
    public static Api.V1.LogPublication ToProto(string subscriptionId, NodeId nodeId, TaskLogLines next)
    {
        string taskId = next.TaskId.ToString();
        string node = nodeId.ToString();
        Api.V1.LogPublication publication = new() { SubscriptionId = subscriptionId, EndOfTask = next.IsEnd ? taskId : "", Error = next.Error ?? "" };
        publication.Lines.AddRange(next.Lines.Select(line => ToProto(line, taskId, node)));
        return publication;
    }

    public static Api.V1.LogLine ToProto(ContainerLogLine line, string taskId, string nodeId) => new()
    {
        TaskId = taskId,
        NodeId = nodeId,
        Stream = line.Stream == ContainerStream.Stderr ? Api.V1.LogStream.Stderr : Api.V1.LogStream.Stdout,
        AtTicks = line.At.UtcTicks,
        Data = ByteString.CopyFrom(line.Data.Span),
        Details = line.Details,
        GoesOn = line.GoesOn,
        Unterminated = line.IsUnterminated,
    };
}

using Cluster.Api.Calls;
using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Client.Volumes;

/// <summary>
/// A request whose effect on a node lasts as long as its call. The node undoes it when the call ends or its heartbeats
/// stop, so nothing stays behind when this process is killed or suspended.
/// </summary>
internal sealed class HeldVolumeCall : IAsyncDisposable
{
    public const string UnknownAction = "version of clusterd cannot do this";

    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(5);

    private readonly VolumeNode _node;
    private readonly SharedPause.Participant? _pause;
    private readonly CancellationTokenSource _ending = new();
    private readonly AsyncDuplexStreamingCall<ExecInput, ExecOutput> _call;
    private readonly Task _sending;
    private Task<ByteString>? _reading;

    public HeldVolumeCall(
        VolumeNode node,
        VolumeRequest request,
        TimeProvider time,
        SharedPause.Participant? pause = null
    )
    {
        _node = node;
        _pause = pause;
        _call = node.IsInCluster
            ? node.Daemon.VolumeData.RunOnVolume(cancellationToken: _ending.Token)
            : node.Daemon.LocalVolumeData.RunOnVolume(cancellationToken: _ending.Token);
        _sending = SendAsync(request, time);
    }

    /// <summary>Returns the node's next message.</summary>
    /// <exception cref="CliException">The node has refused the request, or has given it up.</exception>
    public async Task<ByteString> ReadAsync(CancellationToken ct)
    {
        _reading ??= ReceiveAsync();
        ByteString message = await _reading.WaitAsync(ct);
        _reading = null;
        return message;
    }

    /// <summary>Runs work that needs the effect, and fails it with the node's reason if the call ends first.</summary>
    public async Task WhileOpenAsync(Func<CancellationToken, Task> work, CancellationToken ct)
    {
        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(ct);
        _reading ??= ReceiveAsync();
        Task working = work(stopping.Token);
        if (await Task.WhenAny(working, _reading) != working)
        {
            await stopping.CancelAsync();
            await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _reading;
        }

        await working;
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _sending;
        await (_reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _call.Dispose();
        _ending.Dispose();
    }

    private async Task SendAsync(VolumeRequest request, TimeProvider time)
    {
        try
        {
            ExecStart start = new() { NodeId = _node.Found.NodeId, VolumeRequest = request.ToByteString() };
            await _call.RequestStream.WriteAsync(new ExecInput { Start = start }, _ending.Token);
            while (true)
            {
                await _call.RequestStream.WriteAsync(await NextInputAsync(time), _ending.Token);
            }
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or InvalidOperationException or RpcException)
        {
            // The response has the reason.
        }
    }

    /// <summary>Returns the next answer of a shared pause, or a heartbeat if that is due first.</summary>
    private async Task<ExecInput> NextInputAsync(TimeProvider time)
    {
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
        Task due = Task.Delay(HeartbeatPeriod, time, waiting.Token);
        await Task.WhenAny(due, _pause?.Answers.WaitToReadAsync(waiting.Token).AsTask() ?? due);
        await waiting.CancelAsync();
        _ending.Token.ThrowIfCancellationRequested();
        return _pause is not null && _pause.Answers.TryRead(out ExecInput? answer)
            ? answer
            : new ExecInput { Data = ByteString.CopyFrom(0) };
    }

    private async Task<ByteString> ReceiveAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(_ending.Token))
            {
                ExecOutput response = _call.ResponseStream.Current;
                _pause?.Receive(response);
                if (response.Error.Contains(UnknownAction, StringComparison.Ordinal))
                {
                    throw new NodeTooOldException(_node.Name);
                }

                if (response.Error.Length > 0)
                {
                    throw new CliException(response.Error);
                }

                if (response.Stdout.Length > 0)
                {
                    return response.Stdout;
                }
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw _node.Daemon.Explain(e);
        }

        throw new CliException($"the connection to {_node.Name} was lost");
    }
}

/// <summary>The node does not know a request.</summary>
internal sealed class NodeTooOldException(string node)
    : IOException($"{node} runs an older version of clusterd, which cannot do this: upgrade it first");

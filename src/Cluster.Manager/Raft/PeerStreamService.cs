using Cluster.Api.V1;
using Cluster.Raft;
using Cluster.Raft.Messages;
using Cluster.Rpc.Server;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Raft;

/// <summary>
/// The receiving end of other managers' streams. Messages are passed to Raft on the thread that read them. Invalid
/// bytes end only the stream that carried them, and the sender is told why.
/// </summary>
internal sealed class PeerStreamService(PeerAdmission admission, RaftHost raft, TimeProvider timeProvider)
{
    /// <summary>Larger than the maximum entry with its frame.</summary>
    private const int MaxMessageBytes = 32 << 20;

    private const int ReadBytes = 64 << 10;

    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(2);

    public RpcProtocol Protocol => new(PeerStreams.Protocol, PeerStreams.Method, ServeAsync);

    private async Task ServeAsync(RpcConnection connection)
    {
        string error;
        try
        {
            if (connection.Authorization.StatusCode != StatusCode.OK) throw new RpcException(connection.Authorization);
            PeerHeader? header = await PeerStreams.ReadFrameAsync(connection.Stream, PeerHeader.Parser, connection.Ended);
            MemberId from = admission.Admit(header, connection.Peer);
            await PeerStreams.WriteFrameAsync(connection.Stream, new StreamAnswer { Accepted = true }, connection.Ended);
            await ReceiveAsync(from, connection.Stream, connection.Ended);
            return;
        }
        catch (RpcException e)
        {
            error = e.Status.Detail;
        }
        catch (InvalidDataException e)
        {
            error = $"a message of Raft's cannot be read: {e.Message}";
        }

        await PeerStreams.WriteFrameAsync(connection.Stream, new StreamAnswer { Refusal = error }, connection.Ended);
        await DrainAsync(connection);
    }

    /// <summary>
    /// Waits for the caller to hang up. Closing a connection with unread bytes resets it, and the reset may overtake
    /// the response.
    /// </summary>
    private async Task DrainAsync(RpcConnection connection)
    {
        using CancellationTokenSource timeout = new(DrainTime, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, connection.Ended);
        byte[] buffer = new byte[ReadBytes];
        while (await connection.Stream.ReadAsync(buffer, either.Token) > 0)
        {
        }
    }

    private async Task ReceiveAsync(MemberId from, Stream stream, CancellationToken ct)
    {
        MessageReader reader = new(MaxMessageBytes);
        List<RaftMessage> messages = [];
        byte[] buffer = new byte[ReadBytes];
        for (int count; (count = await stream.ReadAsync(buffer, ct)) > 0;)
        {
            reader.Read(buffer.AsMemory(0, count), messages);
            for (int i = 0; i < messages.Count; i++) await TakeAsync(from, messages[i], ct);
            messages.Clear();

            // Check only after delivering the messages: a leader that has removed itself still hands over leadership.
            admission.CheckNotRemoved(from);
        }
    }

    private ValueTask TakeAsync(MemberId from, RaftMessage message, CancellationToken ct)
    {
        if (message.From != from) throw new InvalidDataException($"manager {from} has sent a message of {message.From}");
        if (message is InstallSnapshot) throw new InvalidDataException("a snapshot comes by a call of its own");
        return raft.ReceiveAsync(message, ct);
    }
}

/// <summary>
/// The gRPC service that other managers call for Raft. <see cref="PeerStreamService"/> handles their message streams.
/// </summary>
internal sealed class PeerService(SnapshotReceiver snapshots) : RaftPeers.RaftPeersBase
{
    public override Task SendSnapshot(
        IAsyncStreamReader<SnapshotPart> requestStream, IServerStreamWriter<SnapshotProgress> responseStream, ServerCallContext context) =>
        snapshots.ReceiveAsync(requestStream, responseStream, context);
}

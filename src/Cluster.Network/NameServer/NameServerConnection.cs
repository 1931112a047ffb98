using System.Net.Sockets;
using Cluster.Network.Dns;
using Google.Protobuf;
using V1 = Cluster.Api.V1;

namespace Cluster.Network.NameServer;

/// <summary>
/// One end of the connection between clusterd and its name server process. Each message follows its length; see
/// <c>name_server.proto</c>. Every method throws an <see cref="IOException"/> if the other process has gone.
/// </summary>
internal sealed class NameServerConnection(Socket socket, TimeProvider time) : IDisposable
{
    /// <summary>.NET cannot wait for a message that carries sockets.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(2);

    private readonly NetworkStream _stream = new(socket, ownsSocket: true);

    /// <summary>Returns null if no process listens at the path.</summary>
    public static async Task<NameServerConnection?> TryOpenAsync(string path, TimeProvider time, CancellationToken ct)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), ct);
            return new NameServerConnection(socket, time);
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>The sockets of the added tasks stay open in this process too.</summary>
    public async Task SendUpdateAsync(NameServerUpdate update, CancellationToken ct)
    {
        await WriteAsync(ToProto(update), ct);
        foreach (DnsListener listener in update.Added.Select(static task => task.Listener))
        {
            while (!Interop.TrySendSockets(socket.SafeHandle, listener.UdpHandle, listener.TcpHandle))
            {
                await Task.Delay(RetryPause, time, ct);
            }
        }
    }

    /// <summary>The caller owns the sockets of the added tasks.</summary>
    public async Task<NameServerUpdate> ReceiveUpdateAsync(CancellationToken ct)
    {
        V1.NameServerUpdate update = await ReadAsync(V1.NameServerUpdate.Parser, ct);
        List<ServedTask> added = [];
        try
        {
            foreach (V1.NameServerTask task in update.AddedTasks)
            {
                added.Add(ToModel(task, await ReceiveListenerAsync(ct)));
            }
        }
        catch
        {
            added.ForEach(static task => task.Listener.Dispose());
            throw;
        }

        return new NameServerUpdate
        {
            ClusterNames = update.HasClusterNames ? update.ClusterNames : null,
            LocalNames = update.HasLocalNames ? update.LocalNames : null,
            Removed = [.. update.RemovedTaskIds.Select(static id => TaskId.Parse(id))],
            Added = added,
            Program = update.Program,
        };
    }

    public Task SendReplyAsync(IEnumerable<string> warnings, CancellationToken ct) =>
        WriteAsync(new V1.NameServerReply { Warnings = { warnings } }, ct);

    /// <summary>Returns the name server's warnings.</summary>
    public async Task<IReadOnlyList<string>> ReceiveReplyAsync(CancellationToken ct) =>
        (await ReadAsync(V1.NameServerReply.Parser, ct)).Warnings;

    /// <summary>Completes when the other process sends something or exits. It consumes nothing.</summary>
    public async Task WaitUntilReadableAsync(CancellationToken ct) => await socket.ReceiveAsync(Memory<byte>.Empty, ct);

    public void Dispose() => _stream.Dispose();

    private static V1.NameServerUpdate ToProto(NameServerUpdate update)
    {
        V1.NameServerUpdate proto = new()
        {
            RemovedTaskIds = { update.Removed.Select(static id => id.ToString()) },
            AddedTasks = { update.Added.Select(ToProto) },
            Program = update.Program,
        };
        if (update.ClusterNames is { } cluster)
        {
            proto.ClusterNames = cluster;
        }

        if (update.LocalNames is { } local)
        {
            proto.LocalNames = local;
        }

        return proto;
    }

    private static V1.NameServerTask ToProto(ServedTask task) =>
        new()
        {
            Id = task.Id.ToString(),
            NetworkIds = { task.Networks.Select(static id => id.ToString()) },
            UpstreamAddresses = { task.Upstream.Select(static address => address.ToString()) },
            Internal = task.IsInternal,
            NetworkNamespace = task.Namespace,
        };

    private static ServedTask ToModel(V1.NameServerTask task, DnsListener listener) =>
        new(
            TaskId.Parse(task.Id),
            task.NetworkIds.Select(static id => NetworkId.Parse(id)).ToValueList(),
            task.UpstreamAddresses.Select(static address => IPAddress.Parse(address)).ToValueList(),
            task.Internal,
            task.NetworkNamespace,
            listener
        );

    private async Task<DnsListener> ReceiveListenerAsync(CancellationToken ct)
    {
        while (true)
        {
            if (Interop.TryReceiveSockets(socket.SafeHandle) is { } sockets)
            {
                return new DnsListener(sockets.First, sockets.Second);
            }

            await Task.Delay(RetryPause, time, ct);
        }
    }

    private async Task WriteAsync(IMessage message, CancellationToken ct)
    {
        byte[] bytes = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(bytes, bytes.Length - sizeof(int));
        message.WriteTo(bytes.AsSpan(sizeof(int)));
        await _stream.WriteAsync(bytes, ct);
    }

    /// <summary>Reads no byte beyond the message: the sockets that the next one carries would be lost.</summary>
    private async Task<T> ReadAsync<T>(MessageParser<T> parser, CancellationToken ct)
        where T : IMessage<T>
    {
        byte[] length = new byte[sizeof(int)];
        await _stream.ReadExactlyAsync(length, ct);
        byte[] bytes = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        if (bytes.Length > 0) // reading zero bytes would wait for the next message
        {
            await _stream.ReadExactlyAsync(bytes, ct);
        }

        return parser.ParseFrom(bytes);
    }
}

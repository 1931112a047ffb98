using System.Buffers.Binary;
using System.Globalization;
using System.Net.Sockets;
using Google.Protobuf;

namespace Cluster.Proxy.Hosting;

/// <summary>
/// The proxy's process: <c>clusterd --serve-routes DIRECTORY PROGRAM</c>. It gets routes and secrets from clusterd over
/// a Unix socket, and serves on with the last ones while clusterd is away. It ends when it has no routes, or when the
/// owner file no longer has its process id: a newer proxy has taken over, or clusterd has removed the file.
/// </summary>
public static class ProxyProgram
{
    public const string Option = "--serve-routes";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500),
        FirstRoutesTimeout = TimeSpan.FromMinutes(1);

    /// <param name="directory">A directory that only root can enter.</param>
    /// <param name="program">Identifies the program file; it is only reported back.</param>
    public static async Task<int> RunAsync(string directory, string program)
    {
        TimeProvider time = TimeProvider.System;
        string self = Environment.ProcessId.ToString(CultureInfo.InvariantCulture), owner = OwnerPath(directory);
        IPAddress any = Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        await using ProxyServer server = new(port => new IPEndPoint(any, port), time)
        {
            RequestWaits = () => WakeSocket.Send(directory),
            DashboardSocket = Path.GetFullPath(Path.Combine(directory, "..", Model.Login.DashboardRoute.RelaySocket)),
        };
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

        // .NET removes the file that a socket was bound to when it is closed, and by then it may be a newer proxy's.
        listener.Bind(new UnixDomainSocketEndPoint(Path.Combine(directory, self)));
        listener.Listen();
        File.Move(Path.Combine(directory, self), SocketPath(directory), overwrite: true);
        using CancellationTokenSource ending = new(FirstRoutesTimeout, time);
        Task? watching = null;
        try
        {
            while (true)
            {
                await using NetworkStream daemon = new(await listener.AcceptAsync(ending.Token), ownsSocket: true);
                while (await ProxyMessages.ReadAsync(daemon, V1.ProxyRequest.Parser, ending.Token) is { } request)
                {
                    // Reading certificates is slow, and this thread also serves requests.
                    V1.ProxyStatus status = await Task.Run(() => server.HandleAsync(request), CancellationToken.None);
                    if (server.HasRoutes) watching ??= WatchAsync();
                    status.Program = program;
                    await ProxyMessages.WriteAsync(daemon, status, ending.Token);
                    if (request.Routes is not null && !server.HasRoutes) return 0;
                }
            }
        }
        catch (OperationCanceledException)
        {
            return 0;
        }

        async Task WatchAsync()
        {
            ending.CancelAfter(Timeout.InfiniteTimeSpan);
            File.WriteAllText(owner, self);
            while (IsOwner()) await Task.Delay(LookPeriod, time, CancellationToken.None);
            await ending.CancelAsync();
        }

        bool IsOwner()
        {
            try
            {
                return File.ReadAllText(owner) == self;
            }
            catch (IOException e)
            {
                return e is not (FileNotFoundException or DirectoryNotFoundException); // such as too many open files
            }
        }
    }

    internal static string SocketPath(string directory) => Path.Combine(directory, "sock");

    internal static string OwnerPath(string directory) => Path.Combine(directory, "owner");
}

/// <summary>Sends messages between clusterd and its proxy, each after its length.</summary>
internal static class ProxyMessages
{
    /// <summary>A closed connection is not reported here, but by the next read.</summary>
    public static async Task WriteAsync(Stream stream, IMessage message, CancellationToken ct)
    {
        byte[] bytes = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(bytes, bytes.Length - sizeof(int));
        message.WriteTo(bytes.AsSpan(sizeof(int)));
        try
        {
            await stream.WriteAsync(bytes, ct);
        }
        catch (IOException)
        {
            // See above.
        }
        finally
        {
            Array.Clear(bytes);
        }
    }

    /// <summary>Returns null if the other process has gone.</summary>
    public static async Task<T?> ReadAsync<T>(Stream stream, MessageParser<T> parser, CancellationToken ct) where T
        : class, IMessage<T>
    {
        try
        {
            byte[] length = new byte[sizeof(int)];
            await stream.ReadExactlyAsync(length, ct);
            byte[] bytes = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await stream.ReadExactlyAsync(bytes, ct);
            return parser.ParseFrom(bytes);
        }
        catch (IOException)
        {
            return null;
        }
    }
}

using Cluster.Api.V1;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>The services that a client offers on <c>/session</c>: its files, secrets and logins.</summary>
internal sealed class ClientSession : IDisposable
{
    private const int StreamWindowBytes = 1 << 20, PartBytes = 256 << 10;

    private static readonly Marshaller<UploadPart> Parts =
        Marshallers.Create(static part => part.ToByteArray(), UploadPart.Parser.ParseFrom);

    /// <summary>The method of <see cref="FileSend"/>, with the messages that it takes for one file.</summary>
    private static readonly Method<UploadPart, UploadPart> SendFile =
        new(MethodType.DuplexStreaming, FileSend.Descriptor.FullName, "DiffCopy", Parts, Parts);

    private readonly GrpcChannel _channel;

    public ClientSession(ConnectionPipes pipes)
    {
        Stream? unused = pipes.AsStream();
        _channel = GrpcChannel.ForAddress("http://session", new GrpcChannelOptions
        {
            DisposeHttpClient = true,
            HttpHandler = new SocketsHttpHandler
            {
                UseProxy = false,
                ActivityHeadersPropagator = null,
                PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
                InitialHttp2StreamWindowSize = StreamWindowBytes,
                ConnectCallback = (_, _) => ValueTask.FromResult(
                    Interlocked.Exchange(ref unused, null)
                        ?? throw new IOException("the client has closed its session")),
            },
        });
    }

    /// <summary>
    /// Makes a call without effect: the client closes a session on which HTTP/2 does not begin at once.
    /// </summary>
    public async Task GreetAsync(CancellationToken ct)
    {
        try
        {
            await ReadSecretAsync("", ct);
        }
        catch (RpcException)
        {
            // A session that is broken fails the build that needs it.
        }
    }

    /// <summary>Returns null if the client has no such secret.</summary>
    public async Task<ByteString?> ReadSecretAsync(string id, CancellationToken ct)
    {
        try
        {
            Wire.Secrets.SecretsClient secrets = new(_channel);
            return (await secrets.GetSecretAsync(new SecretRequest { Id = id }, cancellationToken: ct)).Data;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.Unimplemented)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns null if the client has no login, or its credential helper fails: the image may need none.
    /// </summary>
    public async Task<Registry?> ReadLoginAsync(string registry, CancellationToken ct)
    {
        try
        {
            CredentialsRequest request =
                new() { Host = registry == RegistryName.Default ? "registry-1.docker.io" : registry };
            CredentialsResponse login =
                await new Auth.AuthClient(_channel).CredentialsAsync(request, cancellationToken: ct);

            // A secret without a user is an identity token.
            string user = login.User.Length > 0 ? login.User : Model.Objects.Registry.IdentityTokenUser;
            return login.User.Length + login.Secret.Length > 0
                ? new Registry { Name = registry, User = user, Password = login.Secret } : null;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unknown or StatusCode.Unimplemented)
        {
            return null;
        }
    }

    /// <summary>Writes files of one of the client's directories as a tar archive.</summary>
    public async Task ReadFilesAsync(string directory, BuildFiles files, Stream archive, CancellationToken ct)
    {
        Metadata headers = new() { { "dir-name", Uri.EscapeDataString(directory) }, { "dir-name-encoded", "1" } };
        RepeatedHeaders.TryAdd(headers, RepeatedHeaders.Excluded, files.Excluded);
        RepeatedHeaders.TryAdd(headers, RepeatedHeaders.Paths, files.Paths);
        using AsyncDuplexStreamingCall<Packet, Packet> call =
            new FileSync.FileSyncClient(_channel).DiffCopy(headers, cancellationToken: ct);
        await new FileReceiver(call.ResponseStream, call.RequestStream).WriteAsync(archive, ct);
    }

    /// <summary>Copies the archive that the client reads from its standard input.</summary>
    public async Task ReadUploadAsync(string path, Stream archive, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<UploadPart, UploadPart> call =
            new Upload.UploadClient(_channel).Pull(new Metadata { { "urlpath", path } }, cancellationToken: ct);
        while (await call.ResponseStream.MoveNext(ct))
            await archive.WriteAsync(call.ResponseStream.Current.Data.Memory, ct);
    }

    /// <summary>Sends the files of a tar archive into the directory that the client has chosen.</summary>
    public async Task WriteFilesAsync(Stream archive, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<Packet, Packet> call =
            new FileSend.FileSendClient(_channel).DiffCopy(cancellationToken: ct);
        await new FileSender(call.ResponseStream, call.RequestStream).SendAsync(archive, ct);
    }

    /// <summary>Sends the content of the one file that the client has chosen.</summary>
    public async Task WriteFileAsync(Stream content, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<UploadPart, UploadPart> call = _channel.CreateCallInvoker()
            .AsyncDuplexStreamingCall(SendFile, host: null, new CallOptions(cancellationToken: ct));
        await Rpc.RequestParts.SendAsync(
            call.RequestStream, first: null, content, PartBytes,
            static part => new UploadPart { Data = ByteString.CopyFrom(part.Span) }, ct);
        await call.ResponseStream.MoveNext(ct); // the status tells whether the file was written
    }

    public void Dispose() => _channel.Dispose();
}

/// <summary>
/// The open sessions by their ids. A build may name a session before it has arrived. Any thread may call.
/// </summary>
internal sealed class ClientSessions(TimeProvider clock)
{
    public const string IdHeader = "X-Docker-Expose-Session-Uuid";

    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ClientSession> _open = new(StringComparer.Ordinal);
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Offers a session to builds until its connection ends.</summary>
    public async Task HoldAsync(
        string id, ConnectionPipes.Reader read, ConnectionPipes.Writer writeAsync, CancellationToken ct)
    {
        await using ConnectionPipes pipes = new(read, writeAsync, RepeatedHeaders.Restore);
        using ClientSession session = new(pipes);
        lock (_lock)
        {
            _open[id] = session;
            _added.SetResult();
            _added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        try
        {
            await session.GreetAsync(ct);
            await pipes.Ended.WaitAsync(ct);
        }
        finally
        {
            lock (_lock) _open.Remove(id);
        }
    }

    public async Task<ClientSession> FindAsync(string id, CancellationToken ct)
    {
        Task timeout = Task.Delay(ArrivalTimeout, clock, ct);
        while (true)
        {
            Task added;
            lock (_lock)
            {
                if (_open.TryGetValue(id, out ClientSession? session)) return session;
                added = _added.Task;
            }

            if (await Task.WhenAny(added, timeout) != timeout) continue;
            await timeout;
            throw BuildOptions.Refusal($"the client has not opened the session {id}");
        }
    }
}

using System.Formats.Tar;
using System.Net.Sockets;
using System.Text;
using Cluster.Api.V1;
using Cluster.DockerApi.Build.BuildKit;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;
using Kind = Cluster.DockerApi.Build.BuildKit.Wire.Packet.Types.Kind;
using Task = System.Threading.Tasks.Task;
using Wire = Cluster.DockerApi.Build.BuildKit.Wire;

namespace Cluster.UnitTests.Build;

/// <summary>Builds as buildx asks for them, over /grpc and /session.</summary>
public sealed class BuildKitTests
{
    private static readonly byte[] Large = [.. Enumerable.Range(0, 5 << 20).Select(static i => (byte)(i % 251))];

    [Fact]
    public async Task Builds_with_the_files_and_secrets_of_the_session()
    {
        using CancellationTokenSource ended = new(TimeSpan.FromMinutes(5), TimeProvider.System);
        CancellationToken ct = ended.Token;
        await using DockerSocket docker = await DockerSocket.OpenAsync();
        FakeBuilds builds = docker.Daemon.Builds;
        BuildFiles wanted =
            new() { Paths = { "src", "a, b.ü" }, Excluded = { "**/*.log", "!keep.log", "exclude-patt.1" } };
        builds.Questions.AddRange([new() { Files = wanted }, new() { Secret = "key" }, new() { Secret = "none" },
            new() { Registry = "a.b" }]);
        ClientFiles files = new();
        await using RpcServer client = new(new RpcServerOptions
        {
            Endpoints = [RpcEndpoint.Unix(docker.Path + ".client")],
            Services = [FileSync.BindService(files), Wire.Secrets.BindService(new ClientSecrets())],
        });
        await client.StartAsync(ct);
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(docker.Path + ".client"), ct);
        await using Stream own = new NetworkStream(socket), session = await UpgradeAsync(docker, "/session", ct);
        Task relaying = Task.WhenAny(own.CopyToAsync(session, ct), session.CopyToAsync(own, ct));

        SocketsHttpHandler handler = new()
        {
            UseProxy = false, ConnectCallback = async (_, token) => await UpgradeAsync(docker, "/grpc", token),
        };
        using GrpcChannel channel =
            GrpcChannel.ForAddress("http://docker", new() { HttpHandler = handler, DisposeHttpClient = true });
        Wire.Control.ControlClient control = new(channel);
        LLBBridge.LLBBridgeClient gateway = new(channel);
        Metadata build = new() { { "buildkit-controlapi-buildid", "b1" } };
        using AsyncUnaryCall<SolveResponse> solving = control.SolveAsync(Solve("moby"), cancellationToken: ct);
        using AsyncServerStreamingCall<Wire.StatusResponse> status =
            control.Status(new() { Ref = "b1" }, cancellationToken: ct);
        await gateway.SolveAsync(Frontend("build-arg:A", "1"), build, cancellationToken: ct);
        await gateway.ReturnAsync(new ReturnRequest(), build, cancellationToken: ct);

        Assert.Equal(FakeBuilds.Digest, (await solving).Exported["containerimage.digest"]);
        Assert.Equal(("shop:1 shop:2", "1"), (string.Join(' ', builds.Start!.Names), builds.Start.Arguments["A"]));
        using var history = control.ListenBuildHistory(new(), cancellationToken: ct);
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => history.ResponseStream.MoveNext(ct));
        Assert.StartsWith("the node keeps no history of builds", refusal.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(wanted.Paths, files.Header("followpaths"));
        Assert.Equal(wanted.Excluded, files.Header("exclude-patterns"));
        Assert.Equal(
            [new() { Secret = ByteString.CopyFromUtf8("value") }, new(), new BuildReply()], builds.Replies[1..]);
        using TarReader archive = new(new MemoryStream(builds.Archive));
        List<TarEntry> entries = [];
        while (await archive.GetNextEntryAsync(copyData: true, ct) is { } entry) entries.Add(entry);
        Assert.Equal(
            ["./ Directory 0", "src Directory 0", "a RegularFile 2", "b RegularFile 3", "link SymbolicLink 0",
                "large RegularFile 5242880"],
            entries.Select(static entry => $"{entry.Name} {entry.EntryType} {entry.Length}"));
        Assert.True(Large.AsSpan().SequenceEqual(((MemoryStream)entries[^1].DataStream!).ToArray()));
        List<Wire.StatusResponse> news = await status.ResponseStream.ReadAllAsync(ct).ToListAsync(ct);
        Assert.Equal(
            "Step 1/1 : FROM lab/web:1\n", Assert.Single(news.SelectMany(static one => one.Logs)).Data.ToStringUtf8());
        Assert.Equal(
            ("exporting to image", true), (news[^1].Vertexes[0].Name, news[^1].Vertexes[0].Completed is not null));
        await ended.CancelAsync();
        await relaying;
    }

    [Theory]
    [InlineData("oci", "target", "a", "leave --output out")]
    [InlineData("moby", "shm-size", "5", "do not support --shm-size")]
    [InlineData("moby", "context", "https://example.org/a.git", "'git clone' or download it")]
    [InlineData("moby", "context:base", "oci-layout://a", "the context base must be a directory")]
    public void Says_what_to_type_instead(string exporter, string option, string value, string advice)
    {
        RpcException e = Assert.Throws<RpcException>(() => BuildOptions.Read(Solve(exporter), Frontend(option, value)));
        Assert.Contains(advice, e.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("local")]
    [InlineData("tar")]
    public void Asks_for_files_instead_of_an_image(string exporter)
    {
        BuildStart start = BuildOptions.Read(Solve(exporter), Frontend("target", "binary"));
        Assert.Equal((true, true, 0), (start.ExportFiles, start.CacheOnly, start.Names.Count));
    }

    [Fact]
    public void Takes_the_result_of_one_target_as_a_context_of_another()
    {
        FrontendRequest frontend = Frontend("context:base", "input:0-base");
        frontend.Inputs["0-base"] = BuildOptions.DefinitionOf(FakeBuilds.Digest);
        BuildStart start = BuildOptions.Read(new SolveRequest(), frontend);
        Assert.Equal(("base", "build@" + FakeBuilds.Digest, true),
            (start.Contexts[0].Name, start.Contexts[0].Image, start.CacheOnly));
    }

    private static SolveRequest Solve(string exporter) => new()
    {
        Ref = "b1", Session = "s1",
        Exporters = { new Exporter { Type = exporter, Attributes = { ["name"] = "shop:1,shop:2" } } },
    };

    private static FrontendRequest Frontend(string option, string value) =>
        new() { Frontend = "dockerfile.v0", Options = { [option] = value } };

    private static async Task<Stream> UpgradeAsync(DockerSocket docker, string path, CancellationToken ct)
    {
        NetworkStream stream = await docker.ConnectAsync(ct);
        string request =
            $"POST {path} HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 0\r\n"
            + "X-Docker-Expose-Session-Uuid: s1\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request), ct);
        byte[] next = new byte[1];
        for (string head = ""; !head.EndsWith("\r\n\r\n", StringComparison.Ordinal); head += (char)next[0])
            await stream.ReadExactlyAsync(next, ct);
        return stream;
    }

    private sealed class ClientSecrets : Wire.Secrets.SecretsBase
    {
        public override Task<SecretResponse> GetSecret(SecretRequest request, ServerCallContext context) =>
            request.Id == "key"
            ? Task.FromResult(new SecretResponse { Data = ByteString.CopyFromUtf8("value") })
            : throw new RpcException(new Status(StatusCode.NotFound, "not found"));
    }

    private sealed class ClientFiles : FileSync.FileSyncBase
    {
        private Metadata _headers = [];

        /// <summary>This server joins repeated headers with a bare comma; a client of .NET would add a blank.</summary>
        public IEnumerable<string> Header(string name) =>
            _headers.GetValue(name)!.Split(',').Select(Uri.UnescapeDataString);

        public override async Task DiffCopy(
            IAsyncStreamReader<Packet> requestStream, IServerStreamWriter<Packet> responseStream,
            ServerCallContext context)
        {
            _headers = context.RequestHeaders;
            FileStat?[] files =
            [
                new() { Path = "src", Mode = 1u << 31, Size = 4096 }, new() { Path = "a", Size = 2 },
                new() { Path = "b", Size = 3 },
                new() { Path = "link", Mode = 1 << 27, Link = "a", Size = 1 },
                new() { Path = "socket", Mode = 1 << 24 },
                new() { Path = "large", Size = Large.Length }, null,
            ];
            foreach (FileStat? file in files) await responseStream.WriteAsync(new Packet { File = file });
            while (await requestStream.MoveNext() && requestStream.Current is { Kind: Kind.Request, Id: var id })
                foreach (byte[] part in Large[..(int)files[id]!.Size].Chunk(32 << 10).Append([]))
                    await responseStream.WriteAsync(
                        new Packet { Kind = Kind.Data, Id = id, Data = ByteString.CopyFrom(part) });
            await responseStream.WriteAsync(new Packet { Kind = Kind.Finish });
        }
    }
}

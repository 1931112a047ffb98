using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Containers;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using ImagePart = Cluster.Agent.Runtime.ImagePart;
using PartMessage = Cluster.Api.V1.ImagePart;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Agent;

public sealed class ClusterImagesTests : IDisposable
{
    private const string NoSession = "this node has no session with a manager";

    private static readonly ImagePart Named = new("lab/web:1", "", 0), ByDigest = Named with { Digest = "sha256:1" };

    private readonly TemporaryDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    /// <summary>As right after the daemon has started.</summary>
    [Fact]
    public async Task Waits_for_a_manager_to_say_what_a_name_stands_for()
    {
        RpcEndpoint socket = RpcEndpoint.Unix(_temporary.File("manager.sock"));
        await using RpcServer server = new(new RpcServerOptions { Endpoints = [socket], Services = [ImageRelay.BindService(new Relay())] });
        await server.StartAsync(CancellationToken.None);
        int asked = 0;
        ClusterImages images = new(
            () => ++asked < 3 ? null : new RpcChannel(new RpcChannelOptions { Address = RpcAddress.Unix(_temporary.File("manager.sock")) }),
            TimeProvider.System);
        Assert.Equal("lab/web:1", await ReadAsync(images, Named));
        Assert.Equal(3, asked);
    }

    [Fact]
    public async Task Gives_up_when_no_manager_comes_and_at_once_where_a_registry_has_the_same()
    {
        int asked = 0;
        ClusterImages images = new(
            () =>
            {
                asked++;
                return null;
            },
            new FastTime());
        Assert.Equal(NoSession, (await Assert.ThrowsAsync<RuntimeException>(() => ReadAsync(images, ByDigest))).Message);
        Assert.Equal(1, asked);
        Assert.Equal(NoSession, (await Assert.ThrowsAsync<RuntimeException>(() => ReadAsync(images, Named))).Message);
        Assert.True(asked > 2);
    }

    private static async Task<string> ReadAsync(ClusterImages images, ImagePart part)
    {
        string text = "";
        await foreach (ReadOnlyMemory<byte> piece in images.ReadAsync(part, CancellationToken.None))
            text += ByteString.CopyFrom(piece.Span).ToStringUtf8();
        return text;
    }

    private sealed class Relay : ImageRelay.ImageRelayBase
    {
        public override Task ReadImage(ReadImageRequest request, IServerStreamWriter<PartMessage> responseStream, ServerCallContext context) =>
            responseStream.WriteAsync(new PartMessage { Data = ByteString.CopyFromUtf8(request.Reference) });
    }
}

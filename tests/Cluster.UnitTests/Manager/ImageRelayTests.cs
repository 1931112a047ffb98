using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Manager;

/// <summary>Two nodes and two managers over real TLS: the one node asks the one manager, the other has its session with the other.</summary>
public sealed class ImageRelayTests
{
    private static readonly string Digest = "sha256:" + new string('a', 64);

    private static readonly ImagePart Part = new("lab/web:1@" + Digest, "sha256:b", 7);

    [Fact]
    public async Task Has_the_node_that_has_an_image_send_it_to_the_one_that_lacks_it()
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
        CancellationToken ct = timeout.Token;
        await using RunningManager leader = await RunningManager.StartAsync(), follower = await leader.AddAsync();
        using ECDsa holderKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), askerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 holder = await leader.JoinWorkerAsync(holderKey), asker = await leader.JoinWorkerAsync(askerKey);
        await follower.WaitUntilKnownAsync(holder);
        DispatcherClient agent = new(new DispatcherClientOptions
        {
            NodeId = CertificateIdentity.TryRead(holder)!.NodeId,
            Managers = [follower.Address.ToString()],
            OpenChannel = _ => follower.Connect(holder),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        });
        NodeDescription description = new() { Hostname = "w1", EngineVersion = "1", Images = ["docker.io/lab/web:1", Digest] };
        await using IDispatcherSession session = await agent.OpenAsync(new SessionHello(description, 0, 0, 0), ct);
        Task serving = ServeAsync(session, ct);

        ClusterImages images = new(() => leader.Connect(asker), TimeProvider.System);
        Assert.Equal($"{Part.Reference} from 7", await ReadAsync(images, Part, ct));
        await serving;

        // By its name alone it could be anything: a worker is not asked.
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => ReadAsync(images, Part with { Reference = "lab/web:1" }, ct));
        Assert.Contains("has it, and image names are resolved only by managers", error.Message, StringComparison.Ordinal);
        Assert.False(error.IsTemporary);
        error = await Assert.ThrowsAsync<RuntimeException>(() => ReadAsync(images, Part with { Reference = "lab/other:1" }, ct));
        Assert.Equal(("no other node has it", false), (error.Message, error.IsTemporary));
    }

    private static async Task ServeAsync(IDispatcherSession session, CancellationToken ct)
    {
        await foreach (ManagerMessage message in session.ReadAsync(ct))
        {
            if (message is not ManagerMessage.ImageRequest { Part: var part } request) continue;
            await session.ServeExecAsync(request.ExecId, async (client, _) =>
            {
                await client.WriteAsync(ContainerStream.Stdout, Encoding.UTF8.GetBytes($"{part.Reference} "), ct);
                await client.WriteAsync(ContainerStream.Stdout, Encoding.UTF8.GetBytes($"from {part.Offset}"), ct);
                return 0;
            }, ct);
            return;
        }
    }

    /// <summary>Again while the manager has not heard yet that the node is ready.</summary>
    private static async Task<string> ReadAsync(ClusterImages images, ImagePart part, CancellationToken ct)
    {
        while (true)
        {
            string text = "";
            try
            {
                await foreach (ReadOnlyMemory<byte> piece in images.ReadAsync(part, ct)) text += Encoding.UTF8.GetString(piece.Span);
                return text;
            }
            catch (RuntimeException e) when (!e.IsTemporary && part == Part)
            {
                await Task.Delay(20, ct);
            }
        }
    }
}

using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>Images that come from other nodes after their registry has failed, in a real containerd.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class PeerPullTests(EngineFixture fixture)
{
    [Theory]
    [InlineData(ImageOrigin.Node)]
    [InlineData(ImageOrigin.Registry)]
    public async Task A_copy_keeps_its_origin_although_the_first_request_failed(ImageOrigin origin)
    {
        BusyboxImage image = new() { Files = new Dictionary<string, string> { ["origin"] = $"{origin}" } };
        (string digest, IReadOnlyDictionary<string, byte[]> parts) = image.BuildParts();
        await using TestRegistry empty = new();
        string name = $"{empty.Address}/lab/copied@{digest}";
        fixture.Engine.ClusterImages = new LateNodes(parts, isOffered: origin == ImageOrigin.Node);
        try
        {
            ImageInfo pulled = await fixture.Engine.Images.PullAsync(name, static _ => { }, EngineFixture.Ct);
            await fixture.Engine.Images.RemoveAsync(name, force: false, EngineFixture.Ct);

            Assert.Equal((digest, origin), (pulled.Digest, pulled.Origin));
        }
        finally
        {
            fixture.Engine.ClusterImages = null;
        }
    }

    /// <summary>Nodes whose manager misses the first request. They offer only images that are in no registry.</summary>
    private sealed class LateNodes(IReadOnlyDictionary<string, byte[]> parts, bool isOffered) : IClusterImages
    {
        private int _requests;

        public Task<RegistryAccess> GetRegistryAsync(RegistryQuery query, CancellationToken ct) =>
            Task.FromResult(RegistryAccess.None);

        public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
            ImagePart part,
            [EnumeratorCancellation] CancellationToken ct
        )
        {
            await Task.Yield();
            if (Interlocked.Increment(ref _requests) == 1)
            {
                throw new RuntimeException("this node has no session with a manager", IsTemporary: true);
            }

            if (!isOffered && !part.IsFallback)
            {
                throw new RuntimeException("no node has it", IsTemporary: false);
            }

            yield return parts[part.Digest].AsMemory((int)part.Offset);
        }
    }
}

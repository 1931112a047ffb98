using Cluster.Containers.Registries;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

public sealed class DownloadStreamTests
{
    /// <summary>A task that waits for an image would else wait for ever, and nobody would try again.</summary>
    [Fact]
    public async Task Fails_when_a_registry_stops_sending()
    {
        using HttpResponseMessage answer = new();
        await using DownloadStream download = new(answer, new SilentStream(), new FastTime());
        IOException error = await Assert.ThrowsAsync<IOException>(() => download.ReadAsync(new byte[16]).AsTask());
        Assert.Equal("no data received for 300 s", error.Message);
    }

    /// <summary>Sends nothing, and does not end either.</summary>
    private sealed class SilentStream : MemoryStream
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            return 0;
        }
    }
}

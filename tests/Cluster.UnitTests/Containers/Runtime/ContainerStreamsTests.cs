using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Containers.Runtime;
using Xunit;

namespace Cluster.UnitTests.Containers.Runtime;

public sealed class ContainerStreamsTests
{
    [Fact]
    public async Task What_a_full_disk_does_not_take_is_shown_all_the_same()
    {
        AttachedClients people = new();
        using AttachedClients.Attachment screen = people.Attach();
        using MemoryStream printed = new("hello"u8.ToArray());
        await ContainerStreams.CopyAsync(printed, "/dev/full", ContainerStream.Stdout, people, CancellationToken.None);
        people.End();
        List<byte> seen = [];
        await foreach (AttachedClients.Printed part in screen.ReadAsync(CancellationToken.None)) seen.AddRange(part.Data.Span);
        Assert.Equal("hello"u8.ToArray(), seen);
    }
}

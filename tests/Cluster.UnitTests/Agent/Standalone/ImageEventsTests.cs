using Cluster.Agent.Images;
using Cluster.Agent.Standalone;
using Cluster.Model.Time;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

public sealed class ImageEventsTests
{
    [Fact]
    public async Task Tell_of_names_and_of_the_image_that_goes_with_its_last_one()
    {
        LocalEvents events = new(TimeProvider.System);
        InMemoryImageStore images = new("a:1", "b:1");
        ImageEvents told = new(images, events);
        told.TellMoved("pull", "a:1");
        await told.TellNamedAsync("tag", ["b:1"], CancellationToken.None);
        await told.RemoveAsync(() => images.RemoveAsync("b:1", force: false, CancellationToken.None), CancellationToken.None);
        List<(string, string)> heard = [];
        ClusterTime now = ClusterTime.FromUtc(TimeProvider.System.GetUtcNow());
        await foreach (LocalEvent one in events.Listen(new ClusterTime(1), now, CancellationToken.None))
            heard.Add((one.Other!.Action, one.Other.Id));
        string id = InMemoryImageStore.DigestOf("b:1");
        Assert.Equal([("pull", "a:1"), ("tag", id), ("untag", id), ("delete", id)], heard);
    }
}

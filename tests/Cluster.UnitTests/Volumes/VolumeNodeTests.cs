using Cluster.Api.V1;
using Cluster.Client.CommandLine;
using Cluster.Client.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumeNodeTests
{
    [Fact]
    public void Prefers_the_node_that_the_cluster_names_for_a_volume()
    {
        VolumeNode stale = Node("m1");
        VolumeNode claimed = Node("w1");
        claimed.Found.Claimed.Add("db");
        VolumeNode managed = Node("w2");
        managed.Found.Managed.Add("db");

        Assert.Same(claimed, Choose(stale, claimed));
        Assert.Same(managed, Choose(stale, managed));
        Assert.Throws<CliException>(() => Choose(stale, claimed, managed));
        Assert.Throws<CliException>(() => Choose(stale, Node("m2")));
    }

    private static VolumeNode Node(string name) => new(null!, new NodeVolumes { NodeName = name }, IsHere: false);

    private static VolumeNode? Choose(params VolumeNode[] nodes) =>
        VolumeNode.ChooseFor("db", nodes, "volume db", static _ => true);
}

using System.Text;
using Cluster.Model;
using Cluster.Network.Rules;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class NftNamesTests
{
    [Theory]
    [InlineData("tunnel")]
    [InlineData("closed")]
    [InlineData("tcp_ports")]
    public void Refuses_a_name_that_could_become_a_keyword(string name)
    {
        Assert.Throws<InvariantException>(() => NftText.Chain(new StringBuilder(), name, "", []));
        Assert.Throws<InvariantException>(() => NftText.Elements(new StringBuilder(), "set", name, "mark", []));
    }

    [Theory]
    [InlineData("cl_tunnel")]
    [InlineData("cl0123456789abc")]
    [InlineData("cl0123456789abc_answers")]
    public void Takes_a_name_with_a_prefix(string name)
    {
        StringBuilder text = new();
        NftText.Chain(text, name, "", []);
        Assert.Equal($"\tchain {name} {{\n\t}}\n", text.ToString());
    }
}

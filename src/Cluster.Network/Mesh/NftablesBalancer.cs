using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Mesh;

/// <summary>
/// Balances with the same nftables rules that serve the node itself: a random active task for each connection.
/// </summary>
internal sealed class NftablesBalancer : ILoadBalancer
{
    public void Render(StringBuilder text, MeshRuleset ruleset, IReadOnlyList<MeshPort> ports) => NftText.Chain(
        text, "cl_elsewhere", "type nat hook prerouting priority dstnat + 1; policy accept;",
        [.. NftText.SkipOwnSockets, "fib daddr type local jump cl_published"]);

    public void Open(IReadOnlyList<MeshPort> ports)
    {
        // There is no state outside the table.
    }

    public void Close(IReadOnlyList<MeshPort> ports, IReadOnlySet<IPAddress> tasks)
    {
        // There is no state outside the table.
    }
}

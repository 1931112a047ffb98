using System.Text;

namespace Cluster.Network.Mesh;

/// <summary>
/// Balances external connections to published ports over their tasks, translating only the destination. The mesh's own
/// rules balance connections from this node and its containers. All implementations share one contract, tested in
/// Cluster.LabTests/Network.
/// </summary>
internal interface ILoadBalancer
{
    /// <summary>
    /// Writes the chains of the mesh's table that feed connections to the balancer. The chain <c>published</c> already
    /// exists.
    /// </summary>
    void Render(StringBuilder text, MeshRuleset ruleset, IReadOnlyList<MeshPort> ports);

    /// <summary>
    /// Prepares the balancer's state outside the table for the new destinations. Called before the table changes.
    /// </summary>
    /// <param name="ports">All published ports.</param>
    void Open(IReadOnlyList<MeshPort> ports);

    /// <summary>
    /// Removes destinations that are no longer used. Called after the table has changed, because until then it still
    /// sends connections there.
    /// </summary>
    /// <param name="ports">All published ports.</param>
    /// <param name="tasks">The ingress addresses of tasks on other nodes. Connections to them continue, even through
    /// ports that were removed.</param>
    void Close(IReadOnlyList<MeshPort> ports, IReadOnlySet<IPAddress> tasks);
}

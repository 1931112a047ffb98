using Cluster.Agent.Networking;

namespace Cluster.Network.Discovery;

/// <summary>
/// The names of all networks of this node: those of the cluster, and those of this machine alone. One thread changes
/// them, and any may read them.
/// </summary>
internal sealed class NodeNames
{
    private IReadOnlyDictionary<NetworkId, DnsRecords> _ofCluster = DnsRecords.Read(NetworkTable.Empty);
    private IReadOnlyDictionary<NetworkId, DnsRecords> _ofMachine = DnsRecords.Read(NetworkTable.Empty);
    private volatile IReadOnlyDictionary<NetworkId, DnsRecords> _all = DnsRecords.Read(NetworkTable.Empty);

    public IReadOnlyDictionary<NetworkId, DnsRecords> All => _all;

    public void UseCluster(NetworkTable table)
    {
        _ofCluster = DnsRecords.Read(table);
        Combine();
    }

    public void UseLocal(NetworkTable table)
    {
        _ofMachine = DnsRecords.Read(table);
        Combine();
    }

    private void Combine() => _all = _ofCluster.Concat(_ofMachine).ToDictionary();
}

namespace Cluster.Model.Addresses;

/// <summary>The network devices that the cluster creates on a node, as far as a host firewall must know them.</summary>
public static class NodeDevices
{
    /// <summary>The bridge to which the node's containers are attached.</summary>
    public const string Bridge = "cluster0";

    /// <summary>The tunnel that carries connections to published ports and routes to other nodes.</summary>
    public const string Mesh = "cluster-mesh";

    /// <summary>
    /// The address of <see cref="Mesh"/> on every node. With IPVS, the first packet of a connection to a published port
    /// is translated to it, and so passes the host's input rules.
    /// </summary>
    public const string MeshAddress = "169.254.77.2";

    /// <summary>Begins the names of the WireGuard devices, which change with the keys.</summary>
    public const string EncryptedPrefix = "cluster-w";

    /// <summary>The number of ports after <see cref="ClusterPorts.Tunnel"/> on which these devices listen.</summary>
    public const int EncryptedPorts = 3;
}

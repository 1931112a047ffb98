namespace Cluster.Model.Addresses;

/// <summary>
/// Ports reserved on every node. No service may publish them, with any protocol, and traffic to them is never
/// forwarded.
/// </summary>
public static class ClusterPorts
{
    /// <summary>The default TCP port of managers.</summary>
    public const int Managers = 2377;

    /// <summary>The default UDP port for overlay traffic. A cluster can be created with another port.</summary>
    public const int Tunnel = 4789;

    /// <summary>
    /// The number of ports reserved after <see cref="Tunnel"/>: three for encrypted traffic, and one used inside the
    /// encrypted tunnel.
    /// </summary>
    public const int ForEncryption = 4;

    /// <summary>Returns the purpose for which nodes reserve the port, or null if it is not reserved.</summary>
    /// <param name="tunnel">The cluster's port for overlay traffic.</param>
    public static string? UseOf(int port, int tunnel)
    {
        if (port == Managers) return "cluster management";
        if (port == tunnel) return "overlay networks";
        return port > tunnel && port <= tunnel + ForEncryption ? "encrypted networks" : null;
    }
}

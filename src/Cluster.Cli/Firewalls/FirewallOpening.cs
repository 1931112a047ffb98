using System.Net;
using Cluster.Model.Addresses;

namespace Cluster.Cli.Firewalls;

/// <summary>What a host firewall is asked to allow, besides the traffic of the cluster's own devices.</summary>
/// <param name="Sources">Who may use the ports between nodes. Empty means everybody, unless it is restricted.</param>
/// <param name="HasRoutes">Whether to open the ports of HTTP routes.</param>
internal sealed record FirewallOpening(int ManagerPort, int DataPathPort, IReadOnlyList<string> Sources, bool HasRoutes)
{
    /// <summary>The names of ufw's application profiles and of firewalld's services.</summary>
    public const string NodesName = "cluster-nodes";

    /// <inheritdoc cref="NodesName"/>
    public const string RoutesName = "cluster-routes";

    /// <summary>The port on which nodes compare their health, or 0.</summary>
    public int HealthPort { get; init; }

    /// <summary>The TCP ports between nodes.</summary>
    public IReadOnlyList<int> TcpPorts => HealthPort > 0 ? [ManagerPort, HealthPort] : [ManagerPort];

    public int LastWireGuardPort => DataPathPort + NodeDevices.EncryptedPorts;

    /// <summary>Returns an IPv4 or IPv6 address or subnet in the form in which the firewalls list it.</summary>
    public static string ParseSource(string text)
    {
        // .NET also takes "10.1" for an address.
        string address = text.Split('/')[0];
        bool isWhole = address.Contains(':', StringComparison.Ordinal) || address.Split('.').Length == 4;
        if (isWhole && IPAddress.TryParse(text, out IPAddress? single) && !text.Contains('%', StringComparison.Ordinal))
            return single.ToString();
        if (!isWhole || !IPNetwork.TryParse(text, out IPNetwork subnet) || subnet.PrefixLength == 0)
            throw new CliException($"--from: '{text}' is not an address or subnet, such as 10.0.0.5 or 10.0.0.0/24");

        bool isSingle = subnet.PrefixLength == subnet.BaseAddress.GetAddressBytes().Length * 8;
        return isSingle ? subnet.BaseAddress.ToString() : subnet.ToString();
    }
}

using Cluster.Network.Rules;

namespace Cluster.Network.Firewalls;

/// <summary>
/// The first packet of a connection that a firewall should let through. It is only followed through the rules, and
/// never sent. A property that is null may have any value.
/// </summary>
/// <param name="Hook"><see cref="Input"/> or <see cref="Forward"/>.</param>
internal sealed record Probe(string Hook, IpVersion Ip, PortProtocol Protocol)
{
    public const string Input = "input";
    public const string Forward = "forward";

    public string? InDevice { get; init; }

    public string? OutDevice { get; init; }

    public IPAddress? Source { get; init; }

    public int? Port { get; init; }

    /// <summary>Whether its destination was translated, as that of a connection to a published port is.</summary>
    public bool IsTranslated { get; init; }

    /// <summary>Whether it bypasses connection tracking, as the packets of overlay networks do.</summary>
    public bool IsUntracked { get; init; }
}

using Cluster.Model.Addresses;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Turns the restrictions of private ports into nftables matches for one node. A rule is written once for each match,
/// so a port without a match has no rule, and is closed. Pure.
/// </summary>
/// <param name="Bridge">The device of the node's containers.</param>
internal sealed record PortConditions(ValueList<NodeInterface> Interfaces, string Bridge)
{
    /// <summary>Matches the packets of the node's own programs in the output hook.</summary>
    private const string FromNode = "iif 0";

    /// <summary>
    /// Matches, in the prerouting hook, a packet that comes neither from a container nor through the interface that has
    /// its destination. A port on one address needs no <see cref="Interfaces"/> for that: the kernel knows its interface.
    /// </summary>
    public static string ArrivesElsewhere(string bridge) => $"iifname != \"{bridge}\" fib daddr . iif type != local ";

    /// <summary>Returns the rule once for each kind of first packet that may use the port.</summary>
    /// <param name="restrictions">Empty for a public port.</param>
    public IEnumerable<string> Apply(IpVersion ip, ValueList<PortRestriction> restrictions, string rule) =>
        restrictions.IsEmpty ? [rule] : Matches(ip, restrictions, ip.Name, [FromNode]).Select(match => match + rule);

    /// <summary>Returns the matches for the packets of translated flows that may go on, in both directions.</summary>
    public IEnumerable<string> OfFlows(IpVersion ip, ValueList<PortRestriction> restrictions, bool hasLoopback)
    {
        string header = $"ct original {ip.Name}";
        IEnumerable<string> matches = Matches(ip, restrictions, header, [FromNode, "ct direction reply"]);

        // Replies to the loopback pass neither the forward nor the output hook.
        return hasLoopback ? matches.Append($"{FromNode} {header} daddr {ip.Loopback} ") : matches;
    }

    /// <summary>Returns the matches for packets to a socket of the node.</summary>
    public IEnumerable<string> OfInput(IpVersion ip, ValueList<PortRestriction> restrictions) =>
        Matches(ip, restrictions, ip.Name, ["iifname \"lo\""]);

    /// <summary>Returns the addresses on which the port is open. Null stands for all.</summary>
    public IEnumerable<IPAddress?> AddressesOf(IpVersion ip, ValueList<PortRestriction> restrictions)
    {
        if (restrictions.IsEmpty || restrictions.Any(static one => one.Address is null))
        {
            return [null];
        }

        return restrictions.SelectMany(one => one.Address!.Resolve(Interfaces)).SelectMany(one => AddressesOf(ip, one));
    }

    private static IPAddress[] AddressesOf(IpVersion ip, NodeInterface device) =>
        [
            .. device
                .Addresses.Select(static address => address.ToIPAddress())
                .Where(address => IpVersion.Of(address) == ip),
        ];

    /// <summary>Leaves out the subnets inside others, because a set must not overlap.</summary>
    private static IPNetwork[] ClientsOf(IpVersion ip, PortRestriction restriction)
    {
        IPNetwork[] all = [.. restriction.Clients.Where(client => IpVersion.Of(client.BaseAddress) == ip).Distinct()];
        return Array.FindAll(all, inner =>
            !all.Any(outer => outer.PrefixLength < inner.PrefixLength && outer.Contains(inner.BaseAddress))
        );
    }

    /// <param name="header">Where the addresses of the connection are read.</param>
    /// <param name="otherArrivals">Matches for the packets that need not arrive on the address's interface.</param>
    private IEnumerable<string> Matches(
        IpVersion ip,
        ValueList<PortRestriction> restrictions,
        string header,
        string[] otherArrivals
    )
    {
        foreach (PortRestriction restriction in restrictions)
        {
            IPNetwork[] clients = ClientsOf(ip, restriction);
            if (clients.Length == 0 && !restriction.Allow.IsEmpty)
            {
                continue;
            }

            string source = clients.Length == 0 ? "" : $"{header} saddr {{ {string.Join(", ", clients)} }} ";
            if (restriction.Address is null)
            {
                yield return source;
                continue;
            }

            IEnumerable<string> matches =
                from device in restriction.Address.Resolve(Interfaces)
                let addresses = AddressesOf(ip, device)
                where addresses.Length > 0
                from arrival in otherArrivals.Prepend($"iifname {{ \"{device.Name}\", \"{Bridge}\" }}")
                select $"{arrival} {header} daddr {{ {string.Join<IPAddress>(", ", addresses)} }} {source}";
            foreach (string match in matches)
            {
                yield return match;
            }
        }
    }
}

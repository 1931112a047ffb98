using System.Text;
using Cluster.Model.Addresses;
using Cluster.Model.Routes;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// The rules for private ports outside the routing mesh. They have tables of their own, because
/// <see cref="PortForwards"/> takes over the forwards in its table, also in versions that would make them public. Pure.
/// </summary>
internal static class PrivatePortRules
{
    public const string HostTable = "cluster_private";

    private const string RouteTable = "cluster_routes";

    /// <summary>Forwards host-mode ports to the tasks with these bridge addresses.</summary>
    public static string OfHostPorts(
        IReadOnlyList<(HostPort Port, IPAddress Task)> forwards,
        PortConditions conditions,
        MeshBypass bypass
    )
    {
        if (forwards.Count == 0)
        {
            return Removal(HostTable);
        }

        StringBuilder text = new();
        foreach (IpVersion ip in IpVersion.Known)
        {
            IEnumerable<string> rules =
                from forward in forwards
                let port = forward.Port
                let task = ip == IpVersion.V4 ? forward.Task : DualStack.Bridge.AddressOf(forward.Task)
                let translation = $"{NftText.NameOf(port.Protocol)} dport {port.PublishedPort} dnat to {NftText.OneOf([task])}:{port.TargetPort}"
                from rule in conditions.Apply(ip, port.Restrictions, translation)
                select rule;
            var open =
                from forward in forwards
                from address in conditions.AddressesOf(ip, forward.Port.Restrictions)
                select (address, forward.Port.Protocol, forward.Port.PublishedPort);
            text.Append(ip.Begin(HostTable));
            BridgeRuleset.RenderPublished(text, [.. bypass.Rules(ip), .. rules], strays: []);
            RuleSwapGuard.Render(text, ip, bypass, open);
            text.Append("}\n");
        }

        return text.ToString();
    }

    /// <summary>
    /// Refuses connections to the port of private TCP routes where it has no route. The proxy can only close a
    /// connection that it has accepted, and leaves established ones alone.
    /// </summary>
    public static string OfRoutes(IEnumerable<RouteSpec> routes, PortConditions conditions)
    {
        IGrouping<int, RouteSpec>[] ports =
        [
            .. routes
                .Where(static route => route.TcpPort > 0)
                .GroupBy(static route => route.TcpPort)
                .Where(static same => same.All(static route => route.Address is not null)),
        ];
        if (ports.Length == 0)
        {
            return Removal(RouteTable);
        }

        StringBuilder text = new();
        foreach (IpVersion ip in IpVersion.Known)
        {
            IEnumerable<string> rules =
                from port in ports
                let open = conditions.OfInput(
                    ip,
                    [.. port.Select(static route => new PortRestriction(route.Address, []))]
                )
                from verdict in open.Select(static match => match + "accept")
                    .Append("ct direction original reject with tcp reset")
                select $"tcp dport {port.Key} {verdict}";
            text.Append(ip.Begin(RouteTable));
            NftText.Chain(text, "cl_input", "type filter hook input priority filter; policy accept;", rules);
            text.Append("}\n");
        }

        return text.ToString();
    }

    private static string Removal(string table) => string.Concat(IpVersion.Known.Select(ip => ip.Remove(table)));
}

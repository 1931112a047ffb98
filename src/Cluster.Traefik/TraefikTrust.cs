using Cluster.Model.Routes.Edge;

namespace Cluster.Traefik;

/// <summary>Reads the <c>trustedIPs</c> of Traefik's entry points.</summary>
internal static class TraefikTrust
{
    public static ValueList<EntryPointTrust> Of(TraefikInstance[] instances)
    {
        List<EntryPointTrust> trust = [];
        IEnumerable<IGrouping<int, TraefikEntryPoint>> ports = instances
            .SelectMany(static traefik => traefik.EntryPoints.Published)
            .Where(static one => one.Port is RouteSpec.HttpPort or RouteSpec.HttpsPort)
            .GroupBy(static one => one.Port, static one => one.Entry)
            .OrderBy(static port => port.Key);
        foreach (IGrouping<int, TraefikEntryPoint> port in ports)
        {
            ValueList<string> headers = TrustedByAll(port, "forwardedheaders.trustedips");
            ValueList<string> protocol = TrustedByAll(port, "proxyprotocol.trustedips");
            if (!headers.IsEmpty || !protocol.IsEmpty)
            {
                trust.Add(new(port.Key, headers, protocol));
            }
        }

        return [.. trust];
    }

    /// <summary>The Traefik services of several stacks can share a port, and none may widen the trust of another.</summary>
    private static ValueList<string> TrustedByAll(IEnumerable<TraefikEntryPoint> entries, string option) =>
        entries
            .Select(entry => entry.ListOf(option))
            .Aggregate(static (left, right) => left.Intersect(right))
            .Where(static subnet => PeerList.FindProblem(subnet) is null)
            .ToValueList();
}

using System.Globalization;
using System.Text;
using Cluster.Network.Bridge;
using Cluster.Network.Dns;
using Cluster.Network.Rules;

namespace Cluster.Network.Discovery;

/// <summary>
/// The rules in a task's own namespace, as one ruleset that is replaced in one transaction. They redirect port 53 to
/// the task's name server, and send each connection to a virtual IP to one of the service's active tasks, keeping the
/// source address. Established connections do not move. Service data is kept in maps so that it can be updated on its
/// own; see <see cref="ServiceMapChange"/>. Pure.
/// </summary>
internal static class TaskRuleset
{
    public const string Table = "cluster";

    /// <summary>
    /// The first map leads from a virtual IP to the chain that picks a task. The second leads from the virtual IP and
    /// the picked index to the task.
    /// </summary>
    public const string Services = "cl_services", Tasks = "cl_tasks";

    /// <param name="sizes">The numbers of active tasks per service that the rules must support.</param>
    /// <param name="isDualStack">Whether the task has IPv6 on any network.</param>
    public static string Render(int udpPort, int tcpPort, IReadOnlyList<VirtualService> services, IEnumerable<int> sizes, bool isDualStack)
    {
        StringBuilder text = new();
        Render(text, IpVersion.V4, services, sizes, [
            $"ip daddr {DnsListener.Address} udp dport {DnsListener.Port} dnat to {DnsListener.Address}:{udpPort}",
            $"ip daddr {DnsListener.Address} tcp dport {DnsListener.Port} dnat to {DnsListener.Address}:{tcpPort}"]);
        if (isDualStack) Render(text, IpVersion.V6, services, sizes, []);
        RenderRefusals(text);
        return text.ToString();
    }

    /// <summary>Returns the chain for connections to a service with this many active tasks.</summary>
    public static string ChainFor(int tasks) => string.Create(CultureInfo.InvariantCulture, $"cl_one_of_{tasks}");

    /// <summary>
    /// Drops refusals of DNS queries, because no socket listens if both the daemon and the name server have died. A
    /// refused client gives up, but one that gets no reply retries. The rules are on the loopback device, so that
    /// network traffic does not pass through them.
    /// </summary>
    private static void RenderRefusals(StringBuilder text)
    {
        const int questionBits = (8 + 20 + 2) * 8; // behind the headers of ICMP and IP stands what was refused; its second number is where it went
        NftText.Line(text, $"table netdev {Table}\ndelete table netdev {Table}\ntable netdev {Table} {{");
        NftText.Chain(text, "cl_refusals", "type filter hook ingress device \"lo\" priority 0; policy accept;", [
            $"ip saddr {DnsListener.Address} icmp type destination-unreachable @th,{questionBits},16 {DnsListener.Port} drop",
            $"ip saddr {DnsListener.Address} tcp sport {DnsListener.Port} {DeadBackendRules.Refusal} drop"]);
        NftText.Line(text, "}");
    }

    /// <param name="names">The rules that redirect queries to the name server.</param>
    private static void Render(
        StringBuilder text, IpVersion ip, IReadOnlyList<VirtualService> services, IEnumerable<int> sizes, IEnumerable<string> names)
    {
        List<VirtualService> own = [.. services.Where(service => IpVersion.Of(service.Address) == ip)];
        string toService = $"{ip.Name} daddr vmap @{Services}";
        text.Append(ip.Begin(Table));
        NftText.Elements(text, "map", Services, $"{ip.AddressType} : verdict", [
            .. own.Select(service => $"{service.Address} : goto {ChainFor(service.Tasks.Count)}")]);
        NftText.Elements(text, "map", Tasks, $"{ip.AddressType} . mark : {ip.AddressType}", [
            .. own.SelectMany(service => service.Tasks.Select((task, number) => $"{service.Address} . {number} : {task}"))]);
        ConnectRetries.Render(text, ip);
        foreach (int size in sizes) NftText.Chain(text, ChainFor(size), "", size == 0 ? Refuse : Choose(ip, size));
        NftText.Chain(text, "cl_connect", "type nat hook output priority -100; policy accept;", [.. names, toService]);
        // A packet in flight during a rule change may have matched neither the old rules nor the new ones.
        NftText.Chain(text, "cl_missed", "type nat hook output priority -90; policy accept;", [toService, .. names]);
        text.Append("}\n");
    }

    /// <summary>Fails the connection at once instead of after a minute.</summary>
    private static string[] Refuse => ["reject"];

    /// <summary>
    /// The choice is stored in the connection mark, the only computed value that rules can use in a lookup.
    /// </summary>
    private static string[] Choose(IpVersion ip, int size)
    {
        string choose = string.Create(CultureInfo.InvariantCulture, $"ct mark set numgen random mod {size}");
        return
        [
            choose,
            .. size > 1 ? ConnectRetries.RulesAfter(ip, choose) : [],
            $"dnat to {ip.Name} daddr . ct mark map @{Tasks}",
            "drop", // the task has gone a moment ago: who tries to connect sends it again
        ];
    }
}

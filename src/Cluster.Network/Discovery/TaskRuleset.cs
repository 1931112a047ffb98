using System.Globalization;
using System.Text;
using Cluster.Network.Bridge;
using Cluster.Network.Dns;
using Cluster.Network.Rules;

namespace Cluster.Network.Names;

/// <summary>
/// The rules in a task's own namespace, as one text that replaces them in one transaction: its name server is found at port 53, and each connection
/// to a service's address goes to one of the active tasks. It keeps the task's own address. Connections that are there stay where they are. What is
/// known of services stands in maps, so that these can change alone: see <see cref="ServiceChange"/>. Pure.
/// </summary>
internal static class TaskRuleset
{
    public const string Table = "cluster";

    /// <summary>From a service's address to the chain that chooses one of its tasks; and from the address and what was chosen to the task.</summary>
    public const string Services = "services", Tasks = "tasks";

    /// <param name="sizes">How many active tasks a service may have by these rules.</param>
    /// <param name="isDualStack">Whether the task has IPv6 on a network.</param>
    public static string Render(int udpPort, int tcpPort, IReadOnlyList<VirtualService> services, IEnumerable<int> sizes, bool isDualStack)
    {
        StringBuilder text = new();
        Render(text, IpVersion.V4, services, sizes, [
            $"ip daddr {DnsListener.Address} udp dport {DnsListener.Port} dnat to {DnsListener.Address}:{udpPort}",
            $"ip daddr {DnsListener.Address} tcp dport {DnsListener.Port} dnat to {DnsListener.Address}:{tcpPort}"],
            [$"ip daddr {DnsListener.Address} meta l4proto {{ tcp, udp }} th dport {DnsListener.Port} drop"]);
        if (isDualStack) Render(text, IpVersion.V6, services, sizes, [], []);
        RenderRefusals(text);
        return text.ToString();
    }

    /// <summary>The chain for connections to a service with so many active tasks.</summary>
    public static string ChainFor(int tasks) => string.Create(CultureInfo.InvariantCulture, $"one_of_{tasks}");

    /// <summary>
    /// While this process is started anew no name server listens. Who is refused gives up, and who hears nothing asks again. The rules are at the
    /// loopback device, so that packets of networks do not go through them.
    /// </summary>
    private static void RenderRefusals(StringBuilder text)
    {
        const int questionBits = (8 + 20 + 2) * 8; // behind the headers of ICMP and IP stands what was refused; its second number is where it went
        NftText.Line(text, $"table netdev {Table}\ndelete table netdev {Table}\ntable netdev {Table} {{");
        NftText.Chain(text, "refusals", "type filter hook ingress device \"lo\" priority 0; policy accept;", [
            $"ip saddr {DnsListener.Address} icmp type destination-unreachable @th,{questionBits},16 {DnsListener.Port} drop",
            $"ip saddr {DnsListener.Address} tcp sport {DnsListener.Port} {DeadServerRules.Refusal} drop"]);
        NftText.Line(text, "}");
    }

    /// <param name="names">Rules by which the name server is found.</param>
    /// <param name="missed">Rules for questions that did not reach it.</param>
    private static void Render(
        StringBuilder text, IpVersion ip, IReadOnlyList<VirtualService> services, IEnumerable<int> sizes, IEnumerable<string> names,
        IEnumerable<string> missed)
    {
        List<VirtualService> own = [.. services.Where(service => IpVersion.Of(service.Address) == ip)];
        string toService = $"{ip.Name} daddr vmap @{Services}";
        text.Append(ip.Begin(Table));
        NftText.Elements(text, "map", Services, $"{ip.AddressType} : verdict", [
            .. own.Select(service => $"{service.Address} : goto {ChainFor(service.Tasks.Count)}")]);
        NftText.Elements(text, "map", Tasks, $"{ip.AddressType} . mark : {ip.AddressType}", [
            .. own.SelectMany(service => service.Tasks.Select((task, number) => $"{service.Address} . {number} : {task}"))]);
        foreach (int size in sizes) NftText.Chain(text, ChainFor(size), "", size == 0 ? Refuse : Choose(ip, size));
        NftText.Chain(text, "connect", "type nat hook output priority -100; policy accept;", [.. names, toService]);
        // Who was on the way while the rules changed may have met neither the old nor the new.
        NftText.Chain(text, "missed", "type nat hook output priority -90; policy accept;", [toService, .. missed]);
        text.Append("}\n");
    }

    /// <summary>At once instead of after a minute.</summary>
    private static string[] Refuse => ["reject"];

    /// <summary>The choice is remembered with the connection, as rules can look up nothing else that they have reckoned.</summary>
    private static string[] Choose(IpVersion ip, int size) =>
    [
        string.Create(CultureInfo.InvariantCulture, $"ct mark set numgen random mod {size} dnat to {ip.Name} daddr . ct mark map @{Tasks}"),
        "drop", // the task has gone a moment ago: who tries to connect sends it again
    ];
}

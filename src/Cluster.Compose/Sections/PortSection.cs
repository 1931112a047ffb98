using System.Globalization;
using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>Reads a service's <c>ports</c>: <c>8080:80/tcp</c> with ranges, or a map for each port.</summary>
internal static class PortSection
{
    private static readonly Dictionary<string, string> Idle = new(StringComparer.Ordinal)
    {
        ["app_protocol"] = "connections are forwarded unchanged", ["name"] = "ports have numbers only",
    };

    public static ValueList<PortSpec> Read(Field ports)
    {
        HashSet<PortSpec> all = [];
        foreach (Field item in ports.Items())
        {
            all.UnionWith(item.IsMap ? ReadLong(item) : ReadShort(item));
            if (all.Count <= SpecLimits.MaxPorts) continue;

            // A short range can expand to thousands of ports.
            item.Error($"with this there are {all.Count} ports: a service can publish at most {SpecLimits.MaxPorts}; "
                + "with network_mode: host, all ports of a program are open on its node");
            break;
        }

        return all.OrderBy(port => (port.TargetPort, port.Protocol, port.PublishedPort, port.Mode)).ToValueList();
    }

    private static ValueList<PortSpec> ReadShort(Field item)
    {
        if (item.Text() is not { } text || !CheckAddress(item, AddressOf(text))) return [];
        Result<ValueList<PortSpec>> parsed = text.Contains('=', StringComparison.Ordinal)
            ? ClusterError.Invalid(
                $"'{text}' is not a port: write [published:]target[/tcp|udp|sctp], such as 8080:80, or a map with target and published")
            : ParseShort(text);
        if (parsed.IsOk) return parsed.Value;
        item.Error(parsed.Error!.Message);
        return [];
    }

    /// <summary>
    /// Reads the short form, whose address has been checked. A published port of 0 asks for a free one.
    /// </summary>
    public static Result<ValueList<PortSpec>> ParseShort(string text)
    {
        string address = AddressOf(text), rest = address.Length > 0 ? text[(address.Length + 1)..] : text;
        Result<ValueList<PortSpec>> ports =
            PortSyntax.Parse(rest.Split(':') is ["0", var target] ? target : rest.TrimStart(':'));
        return ports.IsOk && IsLoopback(address)
            ? ports.Value.Select(static port => port with { IsLoopbackOnly = true }).ToValueList()
            : ports;
    }

    private static bool IsLoopback(string address) => address.Trim('[', ']') is PortSyntax.Loopback or "::1";

    /// <summary>Returns the host address, or an empty string if there is none.</summary>
    private static string AddressOf(string port)
    {
        int end = port.StartsWith('[') ? port.IndexOf("]:", StringComparison.Ordinal) + 1 : port.IndexOf(':', StringComparison.Ordinal);
        return end > 0 && (port[0] == '[' || port.AsSpan(0, end).Contains('.')) ? port[..end] : "";
    }

    /// <summary>
    /// An address of one node cannot hold for all nodes, and a port on all addresses would let others in.
    /// </summary>
    private static bool CheckAddress(Field field, string address)
    {
        if (address.Trim('[', ']') is "" or "0.0.0.0" or "::" || IsLoopback(address)) return true;
        field.Error(
            $"a port cannot be published on {address} alone, which not every node has: write {PortSyntax.Loopback} "
            + "for local access on each node, or omit the address to publish on all addresses");
        return false;
    }

    private static ValueList<PortSpec> ReadLong(Field item)
    {
        FieldMap map = item.Map();
        Field target = map["target"];
        (int first, int last) =
            map["published"].Parse(static text => text is "" or "0" ? (0, 0) : PortSyntax.ParseRange(text)) ?? (0, 0);
        PortSpec port = new(
            map["protocol"].Choice(("tcp", PortProtocol.Tcp), ("udp", PortProtocol.Udp), ("sctp", PortProtocol.Sctp)) ?? PortProtocol.Tcp,
            target.Number(PortSyntax.FirstPort, PortSyntax.LastPort) ?? 0,
            first,
            map["mode"].Choice(("ingress", PublishMode.Ingress), ("host", PublishMode.Host)) ?? PublishMode.Ingress,
            map["x-cluster-" + PortSyntax.Affinity].Choice((PortSyntax.ClientAffinity, true), ("none", false)) ?? false,
            map["x-cluster-" + PortSyntax.Policy].Choice((PortSyntax.LocalPolicy, true), ("cluster", false)) ?? false,
            IsLoopback(map["host_ip"].Text() ?? ""));
        if (map["host_ip"].Text() is { } address) CheckAddress(map["host_ip"], address);
        map.Done(idle: Idle);
        if (!target.IsPresent)
            item.Error(string.Create(
                CultureInfo.InvariantCulture, $"target is missing: the container's port, {PortSyntax.FirstPort} to {PortSyntax.LastPort}"));
        return port.TargetPort == 0
            ? []
            : Enumerable.Range(first, last - first + 1).Select(number => port with { PublishedPort = number }).ToValueList();
    }
}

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

        return all.OrderBy(port => (port.TargetPort, port.Protocol, port.PublishedPort, port.Mode))
            .ThenBy(port => port.AddressText, StringComparer.Ordinal).ToValueList();
    }

    private static ValueList<PortSpec> ReadShort(Field item)
    {
        if (item.Text() is not { } text) return [];
        Result<ValueList<PortSpec>> parsed = text.Contains('=', StringComparison.Ordinal)
            ? ClusterError.Invalid(
                $"'{text}' is not a port: write [published:]target[/tcp|udp|sctp], such as 8080:80, or a map with target and published")
            : ParseShort(text);
        if (parsed.Error is { } error)
        {
            item.Error(error.Message);
            return [];
        }

        if (PortSyntax.SplitAddress(text) is ("", var ports)) WarnOfEmptyAddress(item, ports.TrimStart(':'), parsed.Value[0]);
        return parsed.Value;
    }

    /// <summary>As in Compose, an empty address means all. It is often a variable that should have been set.</summary>
    private static void WarnOfEmptyAddress(Field item, string name, PortSpec port) => item.Warn(
        $"the address is empty, so port {name} is {(port.IsPublic ? "public" : "open on all addresses")}: write 0.0.0.0 if you want that");

    /// <summary>Reads the short form. A published port of 0 asks for a free one.</summary>
    public static Result<ValueList<PortSpec>> ParseShort(string text)
    {
        (string? address, string ports) = text.Split(':') is [var host, var only] && host.Contains('.', StringComparison.Ordinal)
            ? (host, $":{only}")
            : PortSyntax.SplitAddress(text);
        if (ports.StartsWith("0:", StringComparison.Ordinal)) ports = ports[1..];
        return PortSyntax.Parse(address is null or "" ? ports.TrimStart(':') : $"{address}:{ports}");
    }

    /// <summary>Docker takes only an address in <c>host_ip</c>, so a file for both can name another place in our key.</summary>
    private static PortSpec Restrict(PortSpec port, Field item, FieldMap map)
    {
        Field host = map["host_ip"];
        string? hostIp = host.Text() is { Length: > 0 } given ? given : null;
        Field allow = map["x-cluster-allow"];
        ValueList<string> clients = [.. allow.OneOrMore().Select(static client => client.Text() ?? "")];
        if (allow.Value is not null && clients.IsEmpty) allow.Error("it is empty: name the clients' addresses or subnets, or leave it out");
        Field address = map["x-cluster-address"];
        Result<PortSpec> restricted = PortSyntax.Restrict(port, address.Value is null ? hostIp : address.Text() ?? "", clients);
        if (restricted.Error is { } error)
        {
            item.Error(error.Message);
            return port;
        }

        if (host.Value is not null && hostIp is null && address.Value is null)
            WarnOfEmptyAddress(host, port.PublishedPort > 0 ? $"{port.PublishedPort}:{port.TargetPort}" : $"{port.TargetPort}", restricted.Value);
        return restricted.Value;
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
            map["x-cluster-" + PortSyntax.Policy].Choice((PortSyntax.LocalPolicy, true), ("cluster", false)) ?? false);
        port = Restrict(port, item, map);
        map.Done(idle: Idle);
        if (!target.IsPresent)
            item.Error(string.Create(
                CultureInfo.InvariantCulture, $"target is missing: the container's port, {PortSyntax.FirstPort} to {PortSyntax.LastPort}"));
        return port.TargetPort == 0
            ? []
            : Enumerable.Range(first, last - first + 1).Select(number => port with { PublishedPort = number }).ToValueList();
    }
}

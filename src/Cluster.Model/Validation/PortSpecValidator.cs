using Cluster.Model.Addresses;
using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates published ports: ranges, duplicates, meaningless options, and ports reserved for the nodes.
/// </summary>
internal static class PortSpecValidator
{
    public static ClusterError? Validate(ValueList<PortSpec> ports, NetworkMode network)
    {
        if (ports.IsEmpty) return null;
        if (ports.Count > SpecLimits.MaxPorts)
            return ClusterError.Invalid($"{ports.Count} published ports are too many (at most {SpecLimits.MaxPorts})");
        if (network != NetworkMode.Bridge)
            return ClusterError.Invalid(
                $"ports cannot be published with network {network.ToString().ToLowerInvariant()}: leave out --publish or use network bridge");
        HashSet<(PortProtocol, int)> published = [];
        foreach (PortSpec port in ports)
        {
            ClusterError? error = Validate(port);
            if (error is null && port.PublishedPort > 0 && !published.Add((port.Protocol, port.PublishedPort)))
                error = ClusterError.Invalid($"port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is published twice");
            if (error is not null) return error;
        }

        return null;
    }

    private static ClusterError? Validate(PortSpec port)
    {
        if (port.TargetPort is < PortSyntax.FirstPort or > PortSyntax.LastPort)
            return ClusterError.Invalid($"target port {port.TargetPort} is not allowed: {PortSyntax.FirstPort} to {PortSyntax.LastPort}");
        if (port.PublishedPort is < 0 or > PortSyntax.LastPort)
            return ClusterError.Invalid(
                $"published port {port.PublishedPort} is not allowed: {PortSyntax.FirstPort} to {PortSyntax.LastPort}, or none for a free one");
        if (port is { Mode: PublishMode.Host, IsLoopbackOnly: true })
            return ClusterError.Invalid(
                $"port {port.TargetPort}/{PortSyntax.Name(port.Protocol)}: {PortSyntax.Loopback} is not possible "
                    + "with mode=host; use mode=ingress with policy=local");
        if (port.Mode == PublishMode.Host && port != port.ForContainer)
            return ClusterError.Invalid(
                $"port {port.TargetPort}/{PortSyntax.Name(port.Protocol)}: affinity and policy are for ingress ports, and with mode=host "
                    + "there is one task behind a port; leave them out, or use mode=ingress");
        return port.PublishedPort == ClusterPorts.Managers // which other ports the nodes need is a matter of the cluster's settings
            ? ClusterError.Invalid(
                $"published port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is not allowed: nodes need it themselves, "
                    + "for cluster management; publish another one")
            : null;
    }
}

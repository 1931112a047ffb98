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
        return ports.Select(Validate)
            .Concat(ports.Where(static port => port.PublishedPort > 0).GroupBy(static port => (port.Protocol, port.PublishedPort))
                .Select(static same => ValidateSameNumber([.. same])))
            .FirstOrDefault(static error => error is not null);
    }

    /// <summary>A number may be published on several addresses, and forwards to the same tasks in the same way on all of them.</summary>
    private static ClusterError? ValidateSameNumber(PortSpec[] same)
    {
        if (same.Length == 1) return null;
        string twice = $"port {same[0].PublishedPort}/{PortSyntax.Name(same[0].Protocol)} is published twice";
        if (same.Any(static port => port.IsPublic) || same.DistinctBy(static port => port.AddressText).Count() < same.Length)
            return ClusterError.Invalid(same.All(static port => port.IsPublic) ? twice : $"{twice}: give each its own address");
        return same.DistinctBy(static port => port with { IsLoopbackOnly = false, Restriction = null }).Count() > 1
            ? ClusterError.Invalid($"{twice} with different settings: only address and allow may differ")
            : null;
    }

    private static ClusterError? Validate(PortSpec port)
    {
        if (port.TargetPort is < PortSyntax.FirstPort or > PortSyntax.LastPort)
            return ClusterError.Invalid($"target port {port.TargetPort} is not allowed: {PortSyntax.FirstPort} to {PortSyntax.LastPort}");
        if (port.PublishedPort is < 0 or > PortSyntax.LastPort)
            return ClusterError.Invalid(
                $"published port {port.PublishedPort} is not allowed: {PortSyntax.FirstPort} to {PortSyntax.LastPort}, or none for a free one");
        if (port.Restriction?.Validate() is { } unfit)
            return unfit with { Message = $"port {port.TargetPort}/{PortSyntax.Name(port.Protocol)}: {unfit.Message}" };
        if (port is { IsLoopbackOnly: true, Restriction: not null })
            return ClusterError.Invalid(
                $"port {port.TargetPort}/{PortSyntax.Name(port.Protocol)}: a port on {PortSyntax.Loopback} has no other address and no allow list");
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

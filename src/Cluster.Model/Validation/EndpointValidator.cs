namespace Cluster.Model.Validation;

/// <summary>Validates how a service is reached: its networks, its aliases on them, and its endpoint mode.</summary>
internal static class EndpointValidator
{
    public static ClusterError? Validate(ServiceSpec spec)
    {
        if (!Enum.IsDefined(spec.EndpointMode))
            return ClusterError.Invalid($"unknown endpoint mode {spec.EndpointMode}: you can use vip and dnsrr");
        if (spec.EndpointMode == EndpointMode.Dnsrr && spec.Ports.FirstOrDefault(port => port.Mode == PublishMode.Ingress) is { } port)
            return ClusterError.Invalid(
                $"port {port.TargetPort} cannot be published on every node with endpoint mode dnsrr: publish it with mode=host, "
                    + "or use endpoint mode vip");
        return Networks(spec.Networks, spec.Network);
    }

    internal static ClusterError? Networks(ValueList<NetworkAttachment> networks, NetworkMode mode)
    {
        if (networks.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{networks.Count} networks are too many (at most {SpecLimits.MaxItems})");
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (NetworkAttachment network in networks)
        {
            if (mode != NetworkMode.Bridge)
                return ClusterError.Invalid(
                    $"network '{network.Name}' cannot be combined with network {mode.ToString().ToLowerInvariant()}: leave out one of them");
            if (!TextRules.IsObjectName(network.Name))
                return ClusterError.Invalid($"network '{network.Name}' is not a name: {TextRules.ObjectNameForm}");
            if (!names.Add(network.Name))
                return ClusterError.Invalid($"network '{network.Name}' is given twice: once with all its aliases is enough");
            if (TextRules.Texts("aliases", network.Aliases) is { } size) return size;
            foreach (string alias in network.Aliases)
                if (!TextRules.IsHostname(alias) && !TextRules.IsDnsLabel(alias))
                    return ClusterError.Invalid($"alias '{alias}' on network '{network.Name}' is not a host name");
        }

        return null;
    }
}

using Cluster.Model.Validation;

namespace Cluster.Model.Members;

/// <summary>Validates the settings that only members can have.</summary>
internal static class MemberValidator
{
    public static ClusterError? Validate(ServiceSpec spec) =>
        FixedAddresses(spec) ?? Policy(spec) ?? PrimaryCheck(spec);

    private static ClusterError? FixedAddresses(ServiceSpec spec)
    {
        foreach (NetworkAttachment network in spec.Networks.Where(static network => !network.Address.IsNone))
        {
            string? obstacle = network.Address.IsV4 ? spec.FindFixedAddressObstacle() : "it must be an IPv4 address";
            if (obstacle is not null)
            {
                return ClusterError.Invalid(
                    $"address {network.Address} on network {network.Name} is not allowed: {obstacle}"
                );
            }
        }

        return null;
    }

    private static ClusterError? Policy(ServiceSpec spec)
    {
        MemberPolicy policy = spec.Members;
        if (policy.MaxUnavailable is < 0 or > SpecLimits.MaxReplicas)
        {
            return ClusterError.Invalid(
                $"max unavailable {policy.MaxUnavailable} is not allowed: 1 to {SpecLimits.MaxReplicas}, or 0 for the default"
            );
        }

        if (policy.Group.Length > 0 && !TextRules.IsObjectName(policy.Group))
        {
            return ClusterError.Invalid($"member group '{policy.Group}' is not a name: {TextRules.ObjectNameForm}");
        }

        return policy.IsGiven() && spec.Mode != ServiceMode.Replicated
            ? ClusterError.Invalid("a member group and a limit on unavailable members are only for mode replicated")
            : null;
    }

    private static ClusterError? PrimaryCheck(ServiceSpec spec) =>
        spec switch
        {
            { Container.PrimaryCheck: null } => null,
            { Mode: not ServiceMode.Replicated } => ClusterError.Invalid("a primary check is only for mode replicated"),
            { Network: not NetworkMode.Bridge } => ClusterError.Invalid(
                "a primary check is not possible with the network host or none: use an overlay network"
            ),
            { EndpointMode: EndpointMode.Dnsrr } => ClusterError.Invalid(
                "a primary check needs the endpoint mode vip: with dnsrr, clients would keep the address of a former primary"
            ),
            _ => null,
        };
}

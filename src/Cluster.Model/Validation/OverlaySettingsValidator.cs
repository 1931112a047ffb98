using Cluster.Model.Addresses;

namespace Cluster.Model.Validation;

/// <summary>Validates the address pools from which a cluster allocates its networks.</summary>
internal static class OverlaySettingsValidator
{
    private const int MaxPools = 100;

    /// <summary>Swarm's limits. Higher ports are ephemeral.</summary>
    private const int FirstPort = 1024, LastPort = 49_151;

    public static ClusterError? Validate(OverlaySettings settings) =>
        settings.DataPathPort is < FirstPort or > LastPort or (>= ClusterPorts.Managers - ClusterPorts.ForEncryption and <= ClusterPorts.Managers)
            ? ClusterError.Invalid(
                $"data path port {settings.DataPathPort} is not allowed: {FirstPort} to {LastPort}, and neither it nor the "
                    + $"{ClusterPorts.ForEncryption} after it may be {ClusterPorts.Managers}")
            : Pools(settings);

    private static ClusterError? Pools(OverlaySettings settings)
    {
        int length = settings.SubnetPrefixLength;
        if (settings.AddressPools.Count is 0 or > MaxPools)
            return ClusterError.Invalid($"{settings.AddressPools.Count} address pools are not allowed: 1 to {MaxPools}");
        if (length is < NetworkSpecValidator.ShortestPrefix or > NetworkSpecValidator.LongestPrefix)
            return ClusterError.Invalid(
                $"address pool mask length {length} is not allowed: {NetworkSpecValidator.ShortestPrefix} to {NetworkSpecValidator.LongestPrefix}");
        for (int i = 0; i < settings.AddressPools.Count; i++)
        {
            Subnet pool = settings.AddressPools[i];
            if (!pool.First.IsV4 || pool.PrefixLength < NetworkSpecValidator.ShortestPrefix)
                return ClusterError.Invalid(
                    $"address pool {pool} is not allowed: IPv4, from /{NetworkSpecValidator.ShortestPrefix} on, such as 10.20.0.0/16");
            if (pool.PrefixLength > length)
                return ClusterError.Invalid(
                    $"address pool {pool} is smaller than a network's subnet (/{length}): give a larger mask length, or a larger pool");
            if (settings.AddressPools.Take(i).FirstOrDefault(pool.Overlaps) is { IsNone: false } other)
                return ClusterError.Invalid($"address pool {pool} overlaps {other}: give each address once");
        }

        return settings.AddressPools is [var only] && only == settings.Ingress
            ? ClusterError.Invalid(
                $"address pool {only} has room for one network (/{length}), which published ports need: "
                    + "give a larger mask length, or a larger pool")
            : null;
    }
}

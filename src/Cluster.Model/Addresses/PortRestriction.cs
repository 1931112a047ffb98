using System.Net;
using Cluster.Model.Routes;

namespace Cluster.Model.Addresses;

/// <summary>Makes a published port private. Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
/// <param name="Address">Null means all addresses.</param>
/// <param name="Allow">Addresses and subnets. If there are any, all other clients are refused.</param>
public sealed record PortRestriction(ListenAddress? Address, ValueList<string> Allow)
{
    /// <summary>Returns null if nothing is restricted.</summary>
    public static PortRestriction? Of(ListenAddress? address, ValueList<string> allow) =>
        address is null && allow.IsEmpty ? null : new(address, allow);

    public IEnumerable<IPNetwork> Clients => Allow.Select(RouteValidator.ParseSubnet).OfType<IPNetwork>();

    public ClusterError? Validate()
    {
        if (Address is null && Allow.IsEmpty)
        {
            return ClusterError.Invalid("its restriction has neither an address nor an allow list");
        }

        if (Allow.Count > RouteValidator.MaxItems)
        {
            return ClusterError.Invalid($"allow can be given at most {RouteValidator.MaxItems} times");
        }

        if (Allow.Select(ClientSubnets.FindMistake).OfType<string>().FirstOrDefault() is { } mistake)
        {
            return ClusterError.Invalid($"allow: {mistake}");
        }

        return Address?.Validate();
    }

    /// <summary>Completes "is published …".</summary>
    public override string ToString() =>
        $"on {Address?.Text ?? "all addresses"}{(Allow.IsEmpty ? "" : $" for {string.Join(", ", Allow)}")}";
}

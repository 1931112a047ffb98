using Cluster.Model.Addresses;
using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>Gives a port of <c>--publish-add</c> the addresses and the allow list that it does not mention.</summary>
internal static class PortAdditions
{
    /// <param name="port">The added port.</param>
    /// <param name="earlier">The service's ports with its number.</param>
    public static IEnumerable<PortSpec> KeepRestrictions(PortSpec port, IReadOnlyList<PortSpec> earlier)
    {
        if (port.IsLoopbackOnly || earlier.All(static old => old.Restriction is null))
        {
            return [port];
        }

        if (port.AddressText is null)
        {
            return earlier.Select(old => Replace(old, port));
        }

        PortSpec? replaced = earlier.FirstOrDefault(old =>
            old.AddressText is null || old.AddressText == port.AddressText
        );
        return [replaced is null ? port : Replace(replaced, port)];
    }

    private static PortSpec Replace(PortSpec earlier, PortSpec port)
    {
        if (earlier.Restriction is not { } kept)
        {
            return port with { IsLoopbackOnly = earlier.IsLoopbackOnly, Restriction = null };
        }

        ValueList<string> allow = port.Restriction is { Allow: { IsEmpty: false } given } ? given : kept.Allow;
        return port with { Restriction = PortRestriction.Of(port.Restriction?.Address ?? kept.Address, allow) };
    }
}

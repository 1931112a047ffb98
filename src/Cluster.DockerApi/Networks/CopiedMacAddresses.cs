using System.Globalization;
using Cluster.Model.Addresses;

namespace Cluster.DockerApi.Networks;

/// <summary>
/// Clients that copy a container send back the MAC address that they read from it. Such an address is recognizable,
/// because it is derived from an IP address on one of this machine's networks. It is discarded with a warning, and the
/// copy gets its own. Any other MAC address stays in the request, and is refused.
/// </summary>
internal sealed class CopiedMacAddresses(NodeConnection node)
{
    private const string MacAddress = "MacAddress";
    private const string Prefix = "02:42:";

    /// <summary>Removes them from a request to create a container, and returns the warnings.</summary>
    public async Task<IReadOnlyList<string>> DiscardAsync(JsonObject body, CancellationToken ct)
    {
        JsonObject endpoints = body.Field("NetworkingConfig").Field("EndpointsConfig") as JsonObject ?? [];
        JsonObject[] holders =
        [
            .. endpoints.Select(static pair => pair.Value).OfType<JsonObject>().Append(body).Where(IsInDoubt),
        ];
        if (holders.Length == 0)
        {
            return [];
        }

        NetworkSource source = new(node);
        Subnet[] subnets =
        [
            await source.BridgeSubnetAsync(ct),
            .. (await source.ListWithAttachedAsync(ct)).Select(static network => network.Subnet),
        ];
        SortedSet<string> warnings = new(StringComparer.Ordinal);
        foreach (JsonObject holder in holders)
        {
            string mac = $"{holder.Field(MacAddress)}";
            if (subnets.Any(subnet => !subnet.IsNone && subnet.Contains(SourceOf(mac))))
            {
                holder.Remove(holder.SpellingOf(MacAddress)!);
                warnings.Add(
                    $"MacAddress {mac} is discarded: a container's MAC address is derived from its IP address"
                );
            }
        }

        return [.. warnings];
    }

    /// <summary>An endpoint that has the matching IP address too needs no lookup (<see cref="EndpointRoutes"/>).</summary>
    private static bool IsInDoubt(JsonObject holder)
    {
        NetworkAddress source = SourceOf($"{holder.Field(MacAddress)}");
        bool isExplained =
            $"{holder.Field("IPAddress")}" == source.ToString()
            || $"{holder.Field("IPAMConfig").Field("IPv4Address")}" == source.ToString();
        return !source.IsNone && !isExplained;
    }

    /// <summary>The inverse of <see cref="NetworkJson.MacAddressOf"/>. None for other MAC addresses.</summary>
    private static NetworkAddress SourceOf(string mac)
    {
        if (mac.Length != "02:42:00:00:00:00".Length || !mac.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return default;
        }

        string digits = mac[Prefix.Length..].Replace(":", "", StringComparison.Ordinal);
        return uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint number)
            ? NetworkAddress.FromV4(number)
            : default;
    }
}

using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Reads the forwarded ports back from the output of <c>nft -j list table</c>, skipping anything unknown. Pure.
/// </summary>
internal static class NftState
{
    public static IReadOnlyList<PortForward> Parse(string json)
    {
        List<PortForward> forwards = [];
        using JsonDocument document = JsonDocument.Parse(json);
        if (!document.RootElement.TryGetProperty("nftables", out JsonElement objects)) return forwards;
        foreach (JsonElement item in objects.EnumerateArray())
        {
            if (!item.TryGetProperty("map", out JsonElement map) || !map.TryGetProperty("elem", out JsonElement elements)) continue;
            string name = map.GetProperty("name").GetString() ?? "";
            // Older releases left maps without the prefix. Their ports stay open across an upgrade.
            if (!name.StartsWith(NftText.Prefix, StringComparison.Ordinal)) name = NftText.Prefix + name;
            foreach (PortProtocol protocol in Enum.GetValues<PortProtocol>())
            {
                if (name != BridgeRuleset.MapName(protocol) && name != BridgeRuleset.BoundMapName(protocol)) continue;
                foreach (JsonElement element in elements.EnumerateArray()) Add(forwards, protocol, element);
            }
        }

        return forwards;
    }

    /// <summary>
    /// An element looks like <c>[8080, {"concat": ["172.31.240.5", 80]}]</c>. If the port is bound to one address, the
    /// key is a concatenation too.
    /// </summary>
    private static void Add(List<PortForward> forwards, PortProtocol protocol, JsonElement element)
    {
        if (element.ValueKind != JsonValueKind.Array || element.GetArrayLength() != 2) return;
        if (!TryRead(element[1], out IPAddress? address, out int targetPort)) return;
        if (TryRead(element[0], out IPAddress? at, out int port) || element[0].ValueKind == JsonValueKind.Number && element[0].TryGetInt32(out port))
            forwards.Add(new PortForward(protocol, port, address, targetPort) { At = at });
    }

    private static bool TryRead(JsonElement pair, [NotNullWhen(true)] out IPAddress? address, out int port)
    {
        (address, port) = (null, 0);
        return pair.ValueKind == JsonValueKind.Object && pair.TryGetProperty("concat", out JsonElement parts) && parts.GetArrayLength() == 2
            && IPAddress.TryParse(parts[0].GetString(), out address) && parts[1].TryGetInt32(out port);
    }
}

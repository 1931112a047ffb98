using System.Text.Json.Nodes;
using Cluster.Network.Rules;

namespace Cluster.Network.Firewalls;

/// <summary>Reads the output of <c>nft --json list table</c>; see libnftables-json(5). Pure.</summary>
internal static class NftTableReader
{
    /// <summary>Statements that have no influence on whether a rule's verdict applies.</summary>
    private static readonly string[] Neutral = ["counter", "log", "mangle", "notrack"];

    public static FirewallTable Read(string family, string table, string json)
    {
        Dictionary<string, FirewallChain> chains = [];
        foreach ((string kind, JsonObject item) in NftJson.Objects(json))
        {
            if (kind == "table" && ValuesOf(item["flags"])?.Contains("dormant") == true)
                break;

            if (kind == "chain")
            {
                string name = $"{item["name"]}";
                string hook = $"{item["type"]}" == "filter" ? $"{item["hook"]}" : "";
                chains[name] = new FirewallChain(name, hook, $"{item["policy"]}" == "drop");
            }
            else if (kind == "rule" && item["expr"] is JsonArray statements)
            {
                chains.GetValueOrDefault($"{item["chain"]}")?.Rules.AddRange(RulesOf(statements));
            }
        }

        return new FirewallTable(family, $"table {family} {table}", chains);
    }

    /// <summary>A verdict map becomes one rule for each of its elements.</summary>
    private static List<FirewallRule> RulesOf(JsonArray statements)
    {
        List<FirewallCondition> conditions = [];
        List<FirewallRule> rules = [];
        foreach (JsonNode? statement in statements)
        {
            (string kind, JsonNode? body) = NftJson.KindOf(statement);
            if (kind == "match")
                conditions.AddRange(ConditionsOf(body?["left"], $"{body?["op"]}", body?["right"]));
            else if (kind == "vmap")
                rules.AddRange(RulesOfMap(conditions, body?["key"], body?["data"]));
            else if (RuleOf([.. conditions], statement) is { } rule)
                rules.Add(rule);
            else if (!Neutral.Contains(kind))
                conditions.Add(FirewallCondition.Unknown);
        }

        return rules;
    }

    private static List<FirewallRule> RulesOfMap(List<FirewallCondition> conditions, JsonNode? key, JsonNode? map)
    {
        // The elements of a named map are not listed.
        if (NftJson.KindOf(map) is not ("set", JsonArray elements))
            return [new FirewallRule([.. conditions, FirewallCondition.Unknown], Verdict.Accept)];

        return
        [
            .. elements
                .OfType<JsonArray>()
                .Select(element => RuleOf([.. conditions, .. ConditionsOf(key, "==", element[0])], element[1]))
                .OfType<FirewallRule>(),
        ];
    }

    /// <summary>Returns null if the statement is no verdict.</summary>
    private static FirewallRule? RuleOf(FirewallCondition[] conditions, JsonNode? statement) =>
        NftJson.KindOf(statement) switch
        {
            ("accept" or "queue", _) => new FirewallRule(conditions, Verdict.Accept),
            ("drop" or "reject", _) => new FirewallRule(conditions, Verdict.Drop),
            ("return", _) => new FirewallRule(conditions, Verdict.Return),
            ("jump", JsonObject to) => new FirewallRule(conditions, Verdict.Jump, $"{to["target"]}"),
            ("goto", JsonObject to) => new FirewallRule(conditions, Verdict.Goto, $"{to["target"]}"),
            _ => null,
        };

    private static IEnumerable<FirewallCondition> ConditionsOf(JsonNode? left, string comparison, JsonNode? right)
    {
        (string kind, JsonNode? body) = NftJson.KindOf(left);
        JsonObject? details = body as JsonObject;

        // A field of a header also requires that the packet has that header.
        string header = kind == "payload" ? $"{details?["protocol"]}" : "";
        if (header is "ip" or "ip6")
            yield return new FirewallCondition(PacketField.Family, [header]);
        else if (header is "tcp" or "udp" or "sctp" or "icmp" or "icmpv6" or "igmp" or "esp" or "ah")
            yield return new FirewallCondition(PacketField.Protocol, [header]);

        PacketField field = FieldOf(kind, header, $"{details?["field"] ?? details?["key"]}");
        if (comparison is not ("==" or "in" or "!=" or "!") || ValuesOf(right) is not { } values)
        {
            yield return FirewallCondition.Unknown;
            yield break;
        }

        if (field == PacketField.Family)
            values = values.ConvertAll(static value => value is "ipv4" or "2" ? "ip" : "ip6");
        yield return new FirewallCondition(field, values, IsNegated: comparison is "!=" or "!");
    }

    private static PacketField FieldOf(string kind, string header, string name) =>
        (kind, header, name) switch
        {
            ("meta", _, "iifname" or "iif") => PacketField.InDevice,
            ("meta", _, "oifname" or "oif") => PacketField.OutDevice,
            ("meta", _, "nfproto") => PacketField.Family,
            ("meta", _, "l4proto") or (_, "ip", "protocol") or (_, "ip6", "nexthdr") => PacketField.Protocol,
            ("meta", _, "mark") => PacketField.Mark,
            ("ct", _, "state" or "status") => PacketField.State,
            (_, "ip" or "ip6", "saddr") => PacketField.Source,
            ("payload", _, "dport") => PacketField.Port,
            _ => PacketField.Unknown,
        };

    /// <summary>Returns null for what is not a list of constants, such as a named set.</summary>
    private static List<string>? ValuesOf(JsonNode? node)
    {
        if (node is JsonValue)
            return $"{node}".StartsWith('@') ? null : [$"{node}"];

        if (node is JsonArray alternatives)
        {
            List<string>?[] parts = [.. alternatives.Select(ValuesOf)];
            return parts.Contains(null) ? null : [.. parts.SelectMany(static part => part!)];
        }

        // Versions of nft list several flags as an array, a set, or their bitwise or.
        return NftJson.KindOf(node) switch
        {
            ("set" or "|", var elements) => ValuesOf(elements),
            ("elem", JsonObject element) => ValuesOf(element["val"]),
            ("prefix", JsonObject prefix) => [$"{prefix["addr"]}/{prefix["len"]}"],
            ("range", JsonArray { Count: 2 } ends) => [$"{ends[0]}-{ends[1]}"],
            _ => null,
        };
    }
}

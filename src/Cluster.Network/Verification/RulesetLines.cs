using System.Text.Json.Nodes;
using Cluster.Network.Rules;

namespace Cluster.Network.Verification;

/// <summary>
/// Flattens the output of <c>nft --json list ruleset</c> to one line per table, chain, rule, set and element, each
/// with its location. What changes without a change of the rules is omitted. Pure.
/// </summary>
internal static class RulesetLines
{
    /// <summary>The location, and what differs when an object is created again or sees packets.</summary>
    private static readonly string[] Omitted = ["family", "table", "name", "elem", "handle", "count", "use"];

    public static IEnumerable<string> Of(string json) =>
        NftJson.Objects(json).SelectMany(static one => Of(one.Kind, one.Item));

    private static IEnumerable<string> Of(string kind, JsonObject item)
    {
        // Before version 1.1, nft lists garbage for the flags of a table.
        if (kind == "table")
            return [$"table {item["family"]} {item["name"]}"];

        string table = $"table {item["family"]} {item["table"]}";
        if (kind == "rule")
            return [$"{table}: chain {item["chain"]}: {Join(" ", item["expr"])}"];

        string place = $"{table}: {kind} {item["name"]}";
        string settings = Text(item.Where(static property => !Omitted.Contains(property.Key)));
        List<string> lines = settings.Length > 0 ? [place, $"{place}: {settings}"] : [place];
        if (item["elem"] is JsonArray elements && !IsFilledByPackets(item))
            lines.AddRange(elements.Select(element => $"{place}: element {Join(" : ", element)}"));
        return lines;
    }

    /// <summary>nft 1.0.6 does not list the flag "dynamic".</summary>
    private static bool IsFilledByPackets(JsonObject set) =>
        Join(" ", set["flags"]).Split(' ').Any(static flag => flag is "dynamic" or "timeout");

    /// <summary>Comes close to nft's own syntax for the common expressions, and loses nothing of the others.</summary>
    private static string Text(JsonNode? node) =>
        NftJson.KindOf(node) switch
        {
            ("match", JsonObject match) => $"{Text(match["left"])} {match["op"]} {Text(match["right"])}",
            ("mangle", JsonObject change) => $"{Text(change["key"])} set {Text(change["value"])}",
            ("prefix", JsonObject prefix) => $"{prefix["addr"]}/{prefix["len"]}",
            ("payload", JsonObject field) when field.ContainsKey("field") => $"{field["protocol"]} {field["field"]}",
            ("concat", JsonArray parts) => Join(" . ", parts),
            ("set", JsonArray elements) => Text(elements),
            (string kind and ("meta" or "ct" or "jump" or "goto"), JsonObject details) =>
                $"{kind} {string.Join(' ', details.Select(static detail => Text(detail.Value)))}",
            _ when node is JsonObject properties => Text(properties.AsEnumerable()),
            _ when node is JsonArray => $"{{ {Join(", ", node)} }}",
            _ => $"{node}",
        };

    private static string Text(IEnumerable<KeyValuePair<string, JsonNode?>> properties) =>
        string.Join(' ', properties.Select(static property => $"{property.Key} {Text(property.Value)}".TrimEnd()));

    private static string Join(string separator, JsonNode? node) =>
        node is JsonArray items ? string.Join(separator, items.Select(static item => Text(item))) : Text(node);
}

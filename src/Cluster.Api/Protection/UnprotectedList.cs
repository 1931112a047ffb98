using System.Text.Json.Nodes;
using Cluster.Api.V1;

namespace Cluster.Api.Protection;

/// <summary>What the command line and the dashboard show of the managers' list of what is unprotected.</summary>
public static class UnprotectedList
{
    public static int CountItems(this ListUnprotectedResponse list) => list.Groups.Sum(static one => one.Items.Count);

    /// <summary>Empty unless a Compose file can have the fix for one of the items.</summary>
    public static string ComposeKeyOf(UnprotectedGroup group) =>
        group.Items.Any(static item => item.Stack.Length > 0) ? group.ComposeKey : "";

    public static JsonArray ToJson(ListUnprotectedResponse list) => new([.. list.Groups.Select(ToJson)]);

    private static JsonObject ToJson(UnprotectedGroup group) =>
        new()
        {
            ["Kind"] = group.Kind,
            ["Risk"] = group.Risk,
            ["ComposeKey"] = ComposeKeyOf(group),
            ["Items"] = new JsonArray([.. group.Items.Select(ToJson)]),
        };

    private static JsonObject ToJson(UnprotectedItem item) =>
        new()
        {
            ["Subject"] = item.Subject,
            ["Stack"] = item.Stack,
            ["Fix"] = item.Fix,
        };
}

namespace Cluster.LabTests.Outages.Site;

/// <summary>Arguments of the lab's script that make its switch drop packets. Its ports are named after the hosts.</summary>
internal static class SwitchFilter
{
    public static string[] Removal => ["exec", "lan", "nft", "delete table bridge outage"];

    /// <param name="matches">In the syntax of nft.</param>
    public static string[] Drop(params string[] matches)
    {
        string rules = string.Concat(matches.Select(static match => $"{match} drop; "));
        return
        [
            "exec",
            "lan",
            "nft",
            $"table bridge outage {{ chain pass {{ type filter hook forward priority 0; {rules}}}; }}",
        ];
    }
}

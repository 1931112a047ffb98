using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Cluster.Network.Namespaces;
using Cluster.Network.Netlink;

namespace Cluster.LabTests.Leftovers;

/// <summary>Devices, overlay networks and rules that a host has for tasks.</summary>
internal static partial class NetworkSearch
{
    /// <summary>libnftables is not thread-safe: two listings at once can abort the process.</summary>
    private static readonly Lock NftablesTurn = new();

    public static async Task<IReadOnlyList<string>> FindAsync(LabHost host, CancellationToken ct)
    {
        string? ownRules = await ListWithOwnNftAsync(host, ct);
        (IReadOnlyList<Link> links, string rules) =
            await new NamespaceStore("/run/netns").RunAsync(host.FullName, () => (Links(), ownRules ?? Rules()));
        NamespaceStore overlays = new(host.RunDirectory + "/networks");
        List<string> found = [];
        foreach (string overlay in overlays.List()) found.AddRange(await OverlayAsync(overlays, overlay));
        return
        [
            // A task's end of a cable carries the task in its alias.
            .. links.Where(link => link.Kind != Link.Bridge && !OfTheNode().IsMatch(link.Name)).Select(link => $"link {link.Name} {link.Alias}"),
            .. found, .. RuleSearch.Find(rules, links),
        ];
    }

    /// <summary>It is on a host only while a task there is on it.</summary>
    private static async Task<IReadOnlyList<string>> OverlayAsync(NamespaceStore overlays, string name)
    {
        try
        {
            List<Link> cables = [.. (await overlays.RunAsync(name, Links)).Where(link => link is { Kind: "veth", Alias.Length: > 0 })];
            if (cables.Count > 0) return [.. cables.Select(cable => $"link {cable.Alias}")];
        }
        catch (IOException)
        {
            // The file is there before the namespace, and after it.
        }

        return [$"network {name} without tasks"];
    }

    private static IReadOnlyList<Link> Links()
    {
        using RouteSocket socket = new();
        return socket.Links();
    }

    /// <summary>Null unless the lab brings a newer nftables, on whose rules this machine's library can crash.</summary>
    private static async Task<string?> ListWithOwnNftAsync(LabHost host, CancellationToken ct)
    {
        string programs = await File.ReadAllTextAsync(Path.Combine(Path.GetDirectoryName(host.StateDirectory)!, "programs"), ct);
        string nft = Path.Combine(programs.Trim(), "nft");
        if (!File.Exists(nft)) return null;
        return (await Command.RunAsync("nsenter", [$"--net={host.NetworkFile}", nft, "--json", "list", "ruleset"], ct)).OrThrow().Output;
    }

    private static string Rules()
    {
        lock (NftablesTurn)
        {
            (bool isDone, string output, string errors) =
                Cluster.Network.Interop.RunNftables("list ruleset", Cluster.Network.Interop.NftablesJson);
            return isDone ? output : throw new IOException($"nftables does not list its rules: {errors}");
        }
    }

    /// <summary>lo, the cable and the tunnels.</summary>
    [GeneratedRegex("^(lo|eth0|cluster-(mesh|w.{5}))$")]
    private static partial Regex OfTheNode();
}

using System.Text.RegularExpressions;
using Cluster.Agent.Hosting;
using Cluster.Network.Bridge;

namespace Cluster.Network.Verification;

/// <summary>
/// What the kernel has of ours, a line for each thing. Read with the programs that people look with, and not with what this project writes by: a
/// mistake that both ways had in common would never show.
/// </summary>
internal sealed partial class KernelPicture(IReadOnlySet<string> lines)
{
    // Without -o each thing would take several lines.
    private const string Things = "link show\naddress show\nneighbour show nud permanent\nroute show table all\nrule show\n";

    private const string Ipv6Things = "route show table all\nrule show\n";

    /// <summary>In the calling thread's namespace.</summary>
    /// <param name="place">How the namespace is called.</param>
    /// <param name="isOurs">Which lines count.</param>
    /// <param name="ct">Ends the wait.</param>
    public static async Task<IReadOnlyList<string>> ReadAsync(string place, Predicate<string> isOurs, CancellationToken ct)
    {
        Task<string>[] outputs =
        [
            AskAsync("ip", "iproute2", ["-o", "-batch", "-"], Things, ct),
            DeviceSettings.HasIpv6 ? AskAsync("ip", "iproute2", ["-6", "-o", "-batch", "-"], Ipv6Things, ct) : Task.FromResult(""),
            AskAsync("bridge", "iproute2", ["fdb", "show"], null, ct),
            AskAsync("nft", "nftables", ["--stateless", "list", "ruleset"], null, ct),
        ];
        string[] texts = await Task.WhenAll(outputs);
        IEnumerable<string> devices = (texts[0] + texts[1]).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => Passing().Replace(line.Replace('\\', ' '), ""));
        IEnumerable<string> written = texts[2].Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(static line => line.Contains(" permanent", StringComparison.Ordinal) || line.Contains(" static", StringComparison.Ordinal))
            .Where(static line => !Groups().IsMatch(line));
        return [.. devices.Concat(written).Concat(RulesetText.Lines(texts[3])).Select(static line => Spaces().Replace(line.Trim(), " "))
            .Where(line => isOurs(line)).Select(line => $"{place}: {line}")];
    }

    /// <summary>On the node itself, much belongs to others.</summary>
    public static bool IsOurs(string line, string bridge) => line.Contains(bridge, StringComparison.Ordinal) || OwnNames().IsMatch(line);

    /// <summary>What has come and gone since an earlier one, when something was mended between the two.</summary>
    public IReadOnlyList<string> Since(KernelPicture before) =>
    [
        .. before.Lines.Except(lines).Order(StringComparer.Ordinal).Select(static line => $"should not be there: {line}"),
        .. lines.Except(before.Lines).Order(StringComparer.Ordinal).Select(static line => $"was missing: {line}"),
    ];

    private IReadOnlySet<string> Lines => lines;

    private static async Task<string> AskAsync(string program, string package, string[] arguments, string? input, CancellationToken ct)
    {
        (int code, string output, string errors) = await Tool.RunAsync(program, package, arguments, input, ct);
        return code == 0 ? output : throw new IOException($"{program} cannot tell what the kernel has: {errors.Trim()}");
    }

    /// <summary>The number of a device, another one when it was made again, and that the kernel still asks whether others have an address.</summary>
    [GeneratedRegex(@"^\d+: | tentative\b")]
    private static partial Regex Passing();

    /// <summary>Hardware addresses of multicast groups, in which the kernel takes part by itself.</summary>
    [GeneratedRegex("^(33:33|01:00:5e):")]
    private static partial Regex Groups();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex($@"\b(cluster[-_][a-z0-9]+|{TaskDevice.NamePrefix}[0-9a-z]{{13}})\b")]
    private static partial Regex OwnNames();
}

using System.Text.RegularExpressions;
using Cluster.Agent.Hosting;
using Cluster.Network.Bridge;

namespace Cluster.Network.Verification;

/// <summary>
/// A snapshot of our network state in the kernel, one line per object. It is read with the standard command-line tools
/// rather than this project's own code, because a bug shared by the writer and the reader would never show.
/// </summary>
internal sealed partial class NetworkSnapshot(IReadOnlySet<string> lines)
{
    // Without -o each object would take several lines.
    private const string Things = "link show\naddress show\nneighbour show nud permanent\nroute show table all\nrule show\n";

    private const string Ipv6Things = "route show table all\nrule show\n";

    /// <summary>Reads the state of a network namespace.</summary>
    /// <param name="place">The namespace's display name.</param>
    /// <param name="namespacePath">The namespace's file. Null means the calling thread's namespace.</param>
    /// <param name="isOurs">Selects the lines to keep.</param>
    /// <param name="ct">Cancels the wait.</param>
    public static async Task<IReadOnlyList<string>> ReadAsync(string place, string? namespacePath, Predicate<string> isOurs, CancellationToken ct)
    {
        Task<string>[] outputs =
        [
            AskAsync(namespacePath, "ip", "iproute2", ["-o", "-batch", "-"], Things, ct),
            DeviceSettings.HasIpv6 ? AskAsync(namespacePath, "ip", "iproute2", ["-6", "-o", "-batch", "-"], Ipv6Things, ct) : Task.FromResult(""),
            AskAsync(namespacePath, "bridge", "iproute2", ["fdb", "show"], null, ct),
            AskAsync(namespacePath, "nft", "nftables", ["--json", "--stateless", "list", "ruleset"], null, ct),
        ];
        string[] texts = await Task.WhenAll(outputs);
        IEnumerable<string> devices = (texts[0] + texts[1]).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => Passing().Replace(line.Replace('\\', ' '), ""));
        IEnumerable<string> written = texts[2].Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(static line => line.Contains(" permanent", StringComparison.Ordinal) || line.Contains(" static", StringComparison.Ordinal))
            .Where(static line => !Groups().IsMatch(line));
        return [.. devices.Concat(written).Concat(RulesetLines.Of(texts[3])).Select(static line => Spaces().Replace(line.Trim(), " "))
            .Where(line => isOurs(line)).Select(line => $"{place}: {line}")];
    }

    /// <summary>In the node's own namespace, much of the state belongs to other programs.</summary>
    public static bool IsOurs(string line, string bridge) => line.Contains(bridge, StringComparison.Ordinal) || OwnNames().IsMatch(line);

    /// <summary>
    /// Returns the lines added and removed since an earlier snapshot, when a repair happened in between.
    /// </summary>
    public IReadOnlyList<string> Since(NetworkSnapshot before) =>
    [
        .. before.Lines.Except(lines).Order(StringComparer.Ordinal).Select(static line => $"should not be there: {line}"),
        .. lines.Except(before.Lines).Order(StringComparer.Ordinal).Select(static line => $"was missing: {line}"),
    ];

    private IReadOnlySet<string> Lines => lines;

    private static async Task<string> AskAsync(
        string? namespacePath, string program, string package, string[] arguments, string? input, CancellationToken ct)
    {
        // Waiting for a program uses the thread pool, which a thread in another namespace must not do.
        (int code, string output, string errors) = namespacePath is null
            ? await Tool.RunAsync(program, package, arguments, input, ct)
            : await Tool.RunAsync("nsenter", "util-linux", [$"--net={namespacePath}", program, .. arguments], input, ct);
        return code == 0 ? output : throw new IOException($"{program} cannot read the kernel state: {errors.Trim()}");
    }

    /// <summary>
    /// Matches volatile details: the device index, which changes when the device is recreated, and the flag for
    /// duplicate address detection in progress.
    /// </summary>
    [GeneratedRegex(@"^\d+: | tentative\b")]
    private static partial Regex Passing();

    /// <summary>Matches the MAC addresses of multicast groups, which the kernel joins by itself.</summary>
    [GeneratedRegex("^(33:33|01:00:5e):")]
    private static partial Regex Groups();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex($@"\b(cluster[-_][a-z0-9]+|{TaskDevice.NamePrefix}[0-9a-z]{{13}})\b")]
    private static partial Regex OwnNames();
}

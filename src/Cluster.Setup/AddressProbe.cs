using System.Net;
using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>
/// Tests at which addresses hosts reach each other, before anything is installed. It connects to sshd, whose port a
/// firewall leaves open, and whose key proves that the address leads to that host and not to a namesake.
/// </summary>
internal static class AddressProbe
{
    private const string UsualKeyType = "ssh-ed25519";

    /// <summary>Returns the candidates at which all the others reach the target.</summary>
    public static async Task<IPAddress[]> FindReachedAsync(
        HostFacts target,
        IReadOnlyList<DeviceAddress> candidates,
        IReadOnlyList<SshHost> others,
        CancellationToken ct
    )
    {
        if (candidates.Count == 0 || others.Count == 0)
        {
            return [];
        }

        // Each key type costs a connection.
        bool hasUsualKey = target.HostKeys.Any(static key => key.StartsWith(UsualKeyType, StringComparison.Ordinal));
        string types = hasUsualKey ? "ed25519" : "ecdsa,rsa";
        IPAddress[] addresses = [.. candidates.Select(static own => own.Address)];
        string script = $"ssh-keyscan -T 10 -t {types} -p {target.SshPort} {string.Join(' ', addresses)} || true";
        string[] scans = await Task.WhenAll(
            others.Select(other => other.Shell.RunAsync("probing addresses", script, Privilege.Login, ct))
        );
        return Array.FindAll(addresses, address => scans.All(scan => Shows(scan, address, target)));
    }

    /// <summary>Whether the output of ssh-keyscan has a key of the target for the address.</summary>
    public static bool Shows(string scan, IPAddress address, HostFacts target) =>
        ShellText
            .Lines(scan)
            .Select(static line => line.Split(' ', 2))
            .Where(words => words[0] == $"{address}" || words[0] == $"[{address}]:{target.SshPort}")
            .Any(words => target.HostKeys.Contains(words[^1]));
}

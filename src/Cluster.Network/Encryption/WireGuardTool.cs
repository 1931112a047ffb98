using System.Globalization;
using Cluster.Agent.Hosting;

namespace Cluster.Network.Encryption;

/// <summary>
/// Runs <c>wireguard-go</c>, and <c>wg</c>, which configures both it and the kernel's WireGuard in the same way.
/// </summary>
internal static class WireGuardTool
{
    private const string Program = "wg", Package = "wireguard-tools", Userspace = "wireguard-go";

    /// <summary>The maximum number of peers per call, because a program's argument list is limited.</summary>
    private const int MaxPeers = 1000;

    /// <summary>
    /// Creates a userspace device, for kernels without WireGuard. Its process exits when the device is removed.
    /// </summary>
    public static async Task MakeDeviceAsync(string device, CancellationToken ct)
    {
        try
        {
            await RunAsync(Userspace, Userspace, [device], null, ct);
        }
        catch (MissingProgramException e)
        {
            throw new MissingProgramException(e.Program, $"the kernel has no WireGuard, and {e.Message}", e);
        }
    }

    public static Task SetKeyAsync(string device, NodeKey key, CancellationToken ct) => RunAsync(
        Program,
        Package,
        ["set", device, "private-key", "/proc/self/fd/0", "listen-port", key.Public.Port.ToString(CultureInfo.InvariantCulture)],
        key.Secret + "\n",
        ct);

    /// <summary>Returns the peers' keys, in base64.</summary>
    public static async Task<HashSet<string>> PeersAsync(string device, CancellationToken ct) =>
        [.. (await RunAsync(Program, Package, ["show", device, "peers"], null, ct)).Split('\n', StringSplitOptions.RemoveEmptyEntries)];

    /// <param name="changes">See <see cref="WireGuardPeer.Changes"/>.</param>
    public static async Task SetPeersAsync(string device, IEnumerable<string[]> changes, CancellationToken ct)
    {
        foreach (string[][] part in changes.Chunk(MaxPeers))
            await RunAsync(Program, Package, ["set", device, .. part.SelectMany(peer => peer)], null, ct);
    }

    private static async Task<string> RunAsync(string program, string package, string[] arguments, string? input, CancellationToken ct)
    {
        (int code, string output, string errors) = await Tool.RunAsync(program, package, arguments, input, ct);
        return code == 0 ? output : throw new IOException($"{program} {arguments[0]}: {errors.Trim()}");
    }
}

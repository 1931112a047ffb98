using Cluster.Agent.Hosting;
using Cluster.Network.Ipvs;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;
using Cluster.Network.Verification;

namespace Cluster.Network;

/// <summary>
/// Reports this driver's state in the kernel, on the node and in the namespaces of tasks and networks.
/// </summary>
public sealed partial class NetworkDriver
{
    private static readonly TimeSpan TimeoutForPicture = TimeSpan.FromSeconds(20);

    private async Task<NetworkSnapshot> ReadKernelAsync(CancellationToken ct)
    {
        HashSet<string> lines = [.. (_ipvs?.Services() ?? []).Select(Describe)];
        lines.UnionWith(IpVersion.Known.Where(DeviceSettings.IsForwarding).Select(static ip => $"node: {DeviceSettings.ForwardingName(ip)} = 1"));
        lines.UnionWith(await NetworkSnapshot.ReadAsync("node", namespacePath: null, line => NetworkSnapshot.IsOurs(line, _options.BridgeName), ct));
        foreach ((string kind, NamespaceStore namespaces) in new[]
        {
            ("task", _namespaces), ("network", _overlays.Namespaces), ("network", _bridges.Namespaces),
        })
        {
            foreach (string name in namespaces.List()) lines.UnionWith(await ReadAsync(namespaces, kind, name, ct));
        }

        return new NetworkSnapshot(lines);
    }

    /// <summary>
    /// Uses a timeout, because a container with network privileges may have filled its namespace, and must not delay
    /// others.
    /// </summary>
    private async Task<IReadOnlyList<string>> ReadAsync(NamespaceStore namespaces, string kind, string name, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(TimeoutForPicture, _options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return await NetworkSnapshot.ReadAsync($"{kind} {name}", namespaces.PathOf(name), static _ => true, either.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return [$"{kind} {name}: too many to inspect"];
        }
        catch (IOException e) when (e is not MissingProgramException)
        {
            return [$"{kind} {name}: {e.Message}"];
        }
    }

    private static string Describe(IpvsService service) =>
        $"node: IPVS {service.Mark} to {string.Join(' ', service.Destinations.Select(destination => destination.ToString()))}";
}

using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Cli.Networks;

/// <summary>
/// Queries this machine's networks together with the cluster's. A remote context has only the cluster's, and a machine
/// outside a cluster only its own.
/// </summary>
internal static class MachineNetworks
{
    /// <summary>Lists both kinds of networks, or only the local ones on a machine that is not a manager.</summary>
    /// <param name="warnings">Receives the warning that the cluster's networks are missing.</param>
    public static async Task<IReadOnlyList<NetworkRecord>> ListAllNetworksAsync(
        this DaemonConnection daemon, TextWriter warnings, CancellationToken ct)
    {
        if (daemon.IsRemote) return await daemon.ListNetworksAsync(ct);
        List<NetworkRecord> own = await daemon.ListLocalNetworksAsync("", ct);
        try
        {
            return [.. own, .. await daemon.ListNetworksAsync(ct)];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
        {
            if (!await IsInNoClusterAsync(daemon, ct))
                await warnings.WriteLineAsync($"warning: only networks of this machine are considered: {e.Status.Detail}");
            return own;
        }
    }

    /// <summary>
    /// Returns the ids of the networks that a service or standalone container uses, and of the ingress network.
    /// </summary>
    public static async Task<IReadOnlySet<string>> ListUsedNetworksAsync(
        this DaemonConnection daemon, IReadOnlyList<NetworkRecord> networks, CancellationToken ct)
    {
        HashSet<string> used = [.. networks.Where(static network => network.IsIngress).Select(static network => network.Id.ToString())];
        if (networks.Any(static network => !network.IsLocal))
            used.UnionWith((await daemon.ListServicesAsync(ct)).SelectMany(row => row.Service.Spec.Networks).Select(network => network.Id));
        if (networks.Any(static network => network.IsLocal))
            used.UnionWith((await daemon.ListContainersAsync(ct)).SelectMany(container => container.Spec.Networks).Select(network => network.Id));
        return used;
    }

    /// <summary>A local network takes precedence over a cluster network with the same name.</summary>
    public static async Task<NetworkRecord> FindNetworkAsync(this DaemonConnection daemon, string name, CancellationToken ct)
    {
        if (daemon.IsRemote) return await daemon.GetNetworkAsync(name, ct);
        try
        {
            return (await daemon.ListLocalNetworksAsync(name, ct)).Single();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            if (await IsInNoClusterAsync(daemon, ct)) throw;
            return await daemon.GetNetworkAsync(name, ct);
        }
    }

    public static async Task RemoveNetworkAsync(this DaemonConnection daemon, NetworkRecord network, CancellationToken ct)
    {
        string name = network.Id.ToString();
        if (network.IsLocal)
        {
            RemoveLocalNetworkRequest request = new() { Network = name };
            await daemon.CallAsync(() => daemon.LocalNetworks.RemoveLocalNetworkAsync(request, daemon.Soon(ct)));
        }
        else
        {
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveNetworkAsync(new RemoveNetworkRequest { RequestId = id, NetworkId = name }, daemon.Soon(ct)), ct);
        }
    }

    private static async Task<List<NetworkRecord>> ListLocalNetworksAsync(this DaemonConnection daemon, string name, CancellationToken ct)
    {
        ListLocalNetworksRequest request = new() { Network = name };
        return [.. (await daemon.CallAsync(() => daemon.LocalNetworks.ListLocalNetworksAsync(request, daemon.Soon(ct))))
            .Networks.Select(static network => network.ToModel())];
    }

    private static async Task<bool> IsInNoClusterAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct)))).State == LocalNodeState.Inactive;
}

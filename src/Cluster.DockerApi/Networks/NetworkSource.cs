using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.DockerApi.Networks;

/// <summary>
/// Provides this machine's networks and the cluster's. TLS users see only the cluster's, and a machine that is not a
/// manager has its own and those of the cluster that its containers use.
/// </summary>
internal sealed class NetworkSource(NodeConnection node)
{
    public async Task<IReadOnlyList<NetworkRecord>> ListAsync(CancellationToken ct)
    {
        List<NetworkRecord>? own = await OwnAsync("", ct);
        try
        {
            return [.. own ?? [], .. await node.ListNetworksAsync(ct)];
        }
        catch (RpcException e) when (
            own is not null && e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return own;
        }
    }

    /// <summary>Like <see cref="ListAsync"/>, and without a manager also the cluster's networks that this node is on.</summary>
    public async Task<IReadOnlyList<NetworkRecord>> ListWithAttachedAsync(CancellationToken ct)
    {
        IReadOnlyList<NetworkRecord> known = await ListAsync(ct);
        bool isWorker = known.All(static network => network.IsLocal) && await RpcErrors.WhyNoManagerAsync(node, ct) is not null;
        return isWorker ? [.. known, .. await AttachedAsync(ct)] : known;
    }

    /// <summary>Whether the record has only what the node's agent knows: no labels, times or other nodes.</summary>
    public static bool IsFromAgent(NetworkRecord network) => !network.IsLocal && network.Meta.CreatedAt.IsNone;

    /// <summary>A local network takes precedence over a cluster network with the same name.</summary>
    public async Task<NetworkRecord> FindAsync(string name, CancellationToken ct)
    {
        if (await OwnAsync(name, ct) is [var own]) return own;
        try
        {
            return (await node.Control.GetNetworkAsync(new GetNetworkRequest { Network = name }, node.Soon(ct))).Network.ToModel();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            throw ApiException.NotFound($"network {name} not found");
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
        {
            NetworkRecord[] attached = await AttachedAsync(ct);
            if (attached.FirstOrDefault(network => network.Spec.Name == name) is { } named) return named;
            return attached.Where(network => network.Id.ToString().StartsWith(name, StringComparison.Ordinal)).ToArray() is [var only]
                ? only
                : throw ApiException.NotFound($"network {name} not found");
        }
    }

    /// <summary>Returns the cluster's networks that this node is on, as its agent knows them.</summary>
    private async Task<NetworkRecord[]> AttachedAsync(CancellationToken ct)
    {
        try
        {
            ListLocalNetworksResponse own = await node.LocalNetworks.ListLocalNetworksAsync(new ListLocalNetworksRequest(), node.Soon(ct));
            return [.. own.ClusterNetworks.Select(static network => network.ToModel())];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return [];
        }
    }

    /// <summary>
    /// Returns the ids of the networks that a service or standalone container uses, and of the ingress network.
    /// </summary>
    public async Task<IReadOnlySet<string>> UsedAsync(IReadOnlyList<NetworkRecord> networks, CancellationToken ct)
    {
        HashSet<string> used = [.. networks.Where(static network => network.IsIngress).Select(static network => network.Id.ToString())];
        foreach (bool isLocal in networks.Select(static network => network.IsLocal).Distinct())
        {
            used.UnionWith((isLocal
                ? (await ContainersAsync(ct)).SelectMany(static container => container.Spec.Networks)
                : (await node.ListServicesAsync(ct)).SelectMany(static row => row.Service.Spec.Networks)).Select(static network => network.Id));
        }

        return used;
    }

    public async Task<IEnumerable<LocalContainer>> ContainersAsync(CancellationToken ct) =>
        (await node.Containers.ListContainersAsync(new ListContainersRequest(), node.Soon(ct))).Containers;

    /// <summary>The subnet of the node's own bridge; none for people with certificates.</summary>
    public async Task<Subnet> BridgeSubnetAsync(CancellationToken ct)
    {
        try
        {
            ListLocalNetworksResponse own =
                await node.LocalNetworks.ListLocalNetworksAsync(new ListLocalNetworksRequest(), node.Soon(ct));
            return Subnet.TryParse(own.BridgeSubnet, out Subnet subnet) ? subnet : default;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return default;
        }
    }

    /// <summary>Returns null if the caller may not see local networks.</summary>
    private async Task<List<NetworkRecord>?> OwnAsync(string name, CancellationToken ct)
    {
        try
        {
            return [.. (await node.LocalNetworks.ListLocalNetworksAsync(new ListLocalNetworksRequest { Network = name }, node.Soon(ct)))
                .Networks.Select(static network => network.ToModel())];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.NotFound)
        {
            return e.StatusCode == StatusCode.NotFound ? [] : null;
        }
    }
}

using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Grpc.Core;

namespace Cluster.Cli.Live;

/// <summary>
/// Reads the resource usage of this machine's standalone containers. No manager knows them, so they are visible only
/// here.
/// </summary>
internal sealed class StandaloneUsage(DaemonConnection daemon)
{
    private IReadOnlyList<LocalContainer> _running = [];

    /// <summary>Returns the usage as that of an extra node without an id.</summary>
    public async Task<NodeUsage> ReadAsync(CancellationToken ct)
    {
        NodeUsage all = new();
        if (daemon.IsRemote) return all;
        _running = [.. (await daemon.ListContainersAsync(ct)).Where(static container => container.Status.State == LocalContainerState.Running)];
        if (_running.Count == 0) return all;
        try
        {
            ReadContainerUsageRequest request = new();
            all.Tasks.Add((await daemon.CallAsync(() => daemon.Containers.ReadContainerUsageAsync(request, daemon.Soon(ct)))).Usages);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            // containerd is still starting
        }

        return all;
    }

    /// <summary>Returns the usage by container name.</summary>
    public IEnumerable<(string Name, ServiceUse Use)> UseOf(UsageSnapshot look)
    {
        ILookup<string, TaskUsage> usages = look.Nodes.Where(static node => node.NodeId.Length == 0).SelectMany(static node => node.Tasks)
            .ToLookup(static usage => usage.TaskId, StringComparer.Ordinal);
        return _running.Select(container => (container.Spec.Name, ServiceUse.Of(usages[container.Id], look)));
    }
}

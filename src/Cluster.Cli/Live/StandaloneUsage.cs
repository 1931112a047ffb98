using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Live;

/// <summary>What containers use that people run on this machine themselves: no manager knows of them, so they are seen only here.</summary>
internal sealed class OwnContainers(DaemonConnection daemon)
{
    private IReadOnlyList<LocalContainer> _running = [];

    /// <summary>As if one more node had answered, one without an id.</summary>
    public async Task<NodeUsage> ReadAsync(CancellationToken ct)
    {
        NodeUsage all = new();
        if (daemon.IsRemote) return all;
        _running =
        [
            .. (await daemon.CallAsync(() => daemon.Containers.ListContainersAsync(new ListContainersRequest(), daemon.Soon(ct)))).Containers
                .Where(static container => container.Status.State == LocalContainerState.Running),
        ];
        if (_running.Count == 0) return all;
        try
        {
            ReadContainerUsageRequest request = new();
            all.Tasks.Add((await daemon.CallAsync(() => daemon.Containers.ReadContainerUsageAsync(request, daemon.Soon(ct)))).Usages);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            // containerd is about to begin
        }

        return all;
    }

    /// <summary>By their names.</summary>
    public IEnumerable<(string Name, ServiceUse Use)> UseOf(UsageLook look)
    {
        ILookup<string, TaskUsage> usages = look.Nodes.Where(static node => node.NodeId.Length == 0).SelectMany(static node => node.Tasks)
            .ToLookup(static usage => usage.TaskId, StringComparer.Ordinal);
        return _running.Select(container => (container.Spec.Name, ServiceUse.Of(usages[container.Id], look)));
    }
}

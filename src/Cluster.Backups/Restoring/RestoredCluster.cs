using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;
using PendingRestore = Cluster.Model.Backups.PendingRestore;

namespace Cluster.Backups.Restoring;

/// <summary>Reads and changes the cluster that is being restored. Every change can be repeated.</summary>
internal sealed class RestoredCluster(DaemonConnection daemon, CliContext context)
{
    public static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Returns null if no restore is under way. Waits for a manager that has just started.</summary>
    public async Task<PendingRestore?> ReadRestoreAsync(CancellationToken ct)
    {
        long started = context.Time.GetTimestamp();
        while (true)
        {
            try
            {
                return (await GetClusterAsync(ct)).Spec.Restore?.ToModel();
            }
            catch (RpcException e)
                when (e.StatusCode == StatusCode.Unavailable && context.Time.GetElapsedTime(started) < LeaderTimeout)
            {
                await Task.Delay(PollPeriod, context.Time, ct);
            }
        }
    }

    /// <summary>Changes the record of the restore, or with null ends the restore.</summary>
    public Task ChangeRestoreAsync(Func<PendingRestore, PendingRestore?> change, CancellationToken ct) =>
        NewestVersion.ChangeAsync(async () =>
        {
            ClusterInfo cluster = await GetClusterAsync(ct);
            PendingRestore restore = cluster.Spec.Restore?.ToModel()
                ?? throw new CliException("another command has ended the restore");
            cluster.Spec.Restore = change(restore)?.ToProto();
            UpdateClusterRequest request = new() { Version = cluster.Meta.Version, Spec = cluster.Spec };
            return await daemon.ChangeAsync(
                id => daemon.Control.UpdateClusterAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            );
        });

    public async Task<List<NodeRecord>> ListNodesAsync(CancellationToken ct) =>
        [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())];

    public async Task<List<ServiceRecord>> ListServicesAsync(CancellationToken ct) =>
        [
            .. (await daemon.ListServicesAsync(ct))
                .Select(static row => row.Service.ToModel())
                .Where(static one => !one.Removing),
        ];

    public Task RemoveAsync(NodeRecord node, CancellationToken ct) =>
        daemon.ChangeAsync(
            id =>
                daemon.Control.RemoveNodeAsync(
                    new()
                    {
                        RequestId = id,
                        NodeId = node.Id.ToString(),
                        Force = true,
                    },
                    daemon.Soon(ct)
                ),
            ct
        );

    public async Task RemoveAsync(ServiceRecord service, CancellationToken ct)
    {
        try
        {
            await daemon.ChangeAsync(
                id =>
                    daemon.Control.RemoveServiceAsync(
                        new() { RequestId = id, ServiceId = service.Id.ToString() },
                        daemon.Soon(ct)
                    ),
                ct
            );
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // The managers remove abandoned temporary jobs, too.
        }
    }

    /// <summary>Gives the nodes the labels of the plan, and the services its constraints and forced updates.</summary>
    public async Task ApplyAsync(RestorePlan plan, IReadOnlyList<ServiceRecord> before, CancellationToken ct)
    {
        foreach (NodeRecord node in plan.Nodes)
        {
            await NodeChange.ApplyAsync(daemon, node.Id.ToString(), spec => AddLabels(spec, node), ct);
        }

        foreach (ServiceRecord service in plan.Services)
        {
            if (service.Spec != before.First(one => one.Id == service.Id).Spec)
            {
                await ServiceChange.UpdateAsync(
                    daemon,
                    service.Id.ToString(),
                    spec => spec with { Placement = service.Spec.Placement, ForceUpdate = service.Spec.ForceUpdate },
                    ct
                );
            }
        }
    }

    private static bool AddLabels(NodeSpec spec, NodeRecord planned)
    {
        int before = spec.Labels.Count;
        foreach ((string key, string value) in planned.Spec.Labels.Items)
        {
            spec.Labels.TryAdd(key, value);
        }

        return spec.Labels.Count > before;
    }

    private async Task<ClusterInfo> GetClusterAsync(CancellationToken ct) =>
        (await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new(), daemon.Soon(ct)))).Cluster;
}

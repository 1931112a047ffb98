using Cluster.Api.V1;
using Cluster.Client.Stacks;
using Cluster.Client.Volumes;
using Cluster.Model.Clones;
using Grpc.Core;

namespace Cluster.Client.Clones;

/// <summary>Removes clones, now or later.</summary>
internal static class CloneRemoval
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    /// <param name="ttl">From now. Zero keeps the clone until it is removed.</param>
    public static Task<Stack> SetCloneTtlAsync(
        this DaemonConnection daemon,
        Stack clone,
        TimeSpan ttl,
        CancellationToken ct
    ) =>
        daemon.ChangeAsync(
            id =>
                daemon.Clones.SetCloneTtlAsync(
                    new()
                    {
                        RequestId = id,
                        StackId = clone.Id,
                        TtlTicks = ttl.Ticks,
                    },
                    daemon.Soon(ct)
                ),
            ct
        );

    /// <summary>Begins the removal.</summary>
    public static Task RemoveCloneAsync(this DaemonConnection daemon, Stack clone, CancellationToken ct) =>
        daemon.ChangeAsync(
            id => daemon.Control.RemoveStackAsync(new() { RequestId = id, StackId = clone.Id }, daemon.Soon(ct)),
            ct
        );

    /// <summary>Waits until the clone is gone, or says what the rest of its removal waits for.</summary>
    public static async Task WaitAsync(CliContext context, DaemonConnection daemon, Stack clone, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                await daemon.GetStackAsync(clone.Id, ct);
                if (await FindObstacleAsync(daemon, clone, ct) is { } obstacle)
                {
                    await context.Error.WriteLineAsync(
                        $"note: the cluster finishes removing {clone.Name} when {obstacle}"
                    );
                    return;
                }
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
            {
                // The next leader continues the removal.
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private static async Task<string?> FindObstacleAsync(DaemonConnection daemon, Stack clone, CancellationToken ct)
    {
        CloneNames names = new(clone.ToModel());
        Model.Objects.NodeRecord? down = (await daemon.ListNodesAsync(ct))
            .Select(static node => node.ToModel())
            .FirstOrDefault(node => node.Status.State == Model.States.NodeState.Down && names.MayHaveVolumesOn(node));
        if (down is not null)
        {
            return $"node {down.Name}, which has volumes of it, is back or is removed";
        }

        IEnumerable<string> outsiders =
            from node in await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest(), ct)
            from volume in node.Found.Volumes
            where names.IsOwnVolume(volume.Name, volume.Labels)
            from service in node.Found.Services.GetValueOrDefault(volume.Name, "").Split(',')
            where service.Length > 0 && !names.IsOwn(service)
            select $"service {service} no longer uses its volume {volume.Name}";
        return outsiders.FirstOrDefault();
    }
}

using Cluster.Api.V1;

namespace Cluster.Client.Volumes;

/// <summary>Removes a volume from its node.</summary>
internal static class VolumeRemoval
{
    public static async Task RemoveAsync(VolumeNode node, string name, CancellationToken ct)
    {
        DaemonConnection daemon = node.Daemon;
        if (node.Found.Managed.Contains(name))
        {
            RemoveManagedVolumeRequest request = new() { Name = name, Node = node.Found.NodeId };
            await daemon.CallAsync(() => daemon.Control.RemoveManagedVolumeAsync(request, daemon.Soon(ct)));

            // A node that is down deletes the volume when it is back.
            ListNodeVolumesRequest list = new() { Volume = name, Node = node.Found.NodeId };
            while (
                (node = (await VolumeNode.ListAsync(daemon, list, ct))[0]).Found is { Error: "", Managed.Count: > 0 }
            )
                await Task.Delay(VolumeMoves.Period, daemon.Clock, ct);

            // The managers delete only their own data, not another volume that has taken its name.
            bool hasRemains = node.Find(name) is not null || node.SnapshotsOf(name).Any();
            if (node.Found.Error.Length > 0 || !hasRemains)
                return;
        }

        if (node.IsHere && !node.SnapshotsOf(name).Any())
            await daemon.CallAsync(() =>
                daemon.Volumes.RemoveVolumeAsync(new RemoveVolumeRequest { Name = name }, cancellationToken: ct)
            );
        else
            await node.AskAsync(new VolumeRequest { Action = VolumeAction.Remove, Volume = name }, ct);
    }
}

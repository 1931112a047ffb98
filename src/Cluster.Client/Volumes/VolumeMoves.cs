using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Volumes;

/// <summary>Shows what happens to volumes that have copies or are moving.</summary>
internal static class VolumeMoves
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// <c>service ps</c> mentions what a failover has lost for this long; <c>explain</c> always does.
    /// </summary>
    private static readonly TimeSpan RecentLoss = TimeSpan.FromDays(1);

    /// <summary>Returns null if the leader is too old to know of such volumes.</summary>
    public static async Task<IReadOnlyList<ManagedVolumeState>?> ListAsync(
        DaemonConnection daemon, ListManagedVolumesRequest request, CancellationToken ct)
    {
        try
        {
            return [.. (await daemon.CallAsync(() => daemon.Control.ListManagedVolumesAsync(request, daemon.Soon(ct))))
                .Volumes];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    /// <summary>Whether a move or failover is going on, or will be tried again.</summary>
    public static bool IsUnderWay(ManagedVolume volume) =>
        volume.Move is not null || volume.WantedNodeId.Length > 0 || volume.KeepsTasks
            || volume.Phase == VolumePhase.Returning;

    /// <summary>Returns a line for each move of the service's volumes, and for each loss.</summary>
    /// <param name="now">Null adds the copies, and losses of any age.</param>
    public static async Task<IEnumerable<string>> DescribeAsync(
        DaemonConnection daemon, Model.Objects.ServiceRecord service, DateTimeOffset? now, CancellationToken ct)
    {
        if (service.Spec.Container.Mounts.IsEmpty) return [];
        return (await ListAsync(daemon, new() { Service = service.Spec.Name }, ct) ?? []).SelectMany(Lines);

        IEnumerable<string> Lines(ManagedVolumeState state)
        {
            string name = state.Volume.Name;
            if (state.Progress.Length > 0) yield return $"volume {name} {state.Progress}";
            if (now is null && state.Copies.Length > 0) yield return $"volume {name} {state.Copies}";
            if (state.Volume.Loss is { } loss
                && (now is null || now.Value.UtcTicks < loss.UntilTicks + RecentLoss.Ticks))
                yield return $"volume {name} has failed over: {state.Loss}";
        }
    }

    /// <summary>Prints the progress until the volume has stopped moving.</summary>
    /// <param name="target">The name or id of the node on which it must end.</param>
    /// <exception cref="CliException">The move has failed.</exception>
    public static async Task WaitAsync(
        DaemonConnection daemon, CliContext context, ManagedVolume volume, string target, CancellationToken ct)
    {
        for (string shown = ""; ; await Task.Delay(Period, context.Time, ct))
        {
            ManagedVolumeState? state;
            try
            {
                state = (await daemon.Control.ListManagedVolumesAsync(new() { Name = volume.Name }, daemon.Soon(ct)))
                    .Volumes
                    .FirstOrDefault(one => one.Volume.Id == volume.Id);
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
            {
                continue; // the move outlasts a change of the leader
            }

            if (state is null) throw new CliException($"volume {volume.Name} was removed in the meantime");
            ManagedVolume now = state.Volume;
            bool isThere = now.NodeId == target || now.NodeName == target;
            if (isThere || (now is { Move: null, WantedNodeId: "" } && now.Phase != VolumePhase.Returning))
            {
                string end = $"volume {volume.Name} {now.Event?.Message ?? $"is on {now.NodeName}"}";
                if (!isThere) throw new CliException($"{end}; it stays on {now.NodeName}");
                await context.Error.WriteLineAsync(end);
                return;
            }

            if (state.Progress.Length > 0 && state.Progress != shown)
                await context.Error.WriteLineAsync($"volume {volume.Name} {shown = state.Progress}");
        }
    }
}

using Cluster.Api.V1;

namespace Cluster.Cli.Volumes;

/// <summary>The column COPIES of <c>volume ls</c>.</summary>
internal static class CopiesColumn
{
    /// <summary>Such as "2/2: w1 4s old" or "1/2: w1 5m0s old (stale)". The number counts the primary.</summary>
    public static string Of(ManagedVolumeState state, TimeProvider time)
    {
        if (state.Progress.Length > 0)
        {
            return state.Progress;
        }

        if (state.Volume.Policy is not { Copies: > 1 } policy)
        {
            return "";
        }

        VolumeHealth health = state.Health ?? OfOlderLeader(state.Volume, time);
        string count = $"{health.CurrentCopies}/{policy.Copies}";
        string[] replicas =
        [
            .. health.Replicas.Where(static replica => replica.HasAgeTicks).Select(replica => Describe(state, replica)),
        ];
        return replicas.Length == 0 ? count : $"{count}: {string.Join(", ", replicas)}";
    }

    private static string Describe(ManagedVolumeState state, ReplicaHealth replica)
    {
        string node = state.NodeNames.GetValueOrDefault(replica.NodeId, replica.NodeId);
        string age = GoDuration.Format(TimeSpan.FromSeconds(Math.Max(0, replica.AgeTicks / TimeSpan.TicksPerSecond)));
        return replica.State switch
        {
            ReplicaState.Current => $"{node} {age} old",
            ReplicaState.Stale => $"{node} {age} old (stale)",
            _ => $"{node} {age} old (syncing)",
        };
    }

    /// <summary>A leader of the last release gives no verdict, so every complete replica counts.</summary>
    private static VolumeHealth OfOlderLeader(ManagedVolume volume, TimeProvider time)
    {
        long now = time.GetUtcNow().UtcTicks;
        ReplicaHealth[] replicas =
        [
            .. from holder in volume.Holders
            where holder is { Leaving: false, Copy: not null }
            select new ReplicaHealth
            {
                NodeId = holder.NodeId,
                State = ReplicaState.Current,
                AgeTicks = now - holder.Copy.TakenAtTicks,
            },
        ];
        return new() { CurrentCopies = replicas.Length + 1, Replicas = { replicas } };
    }
}

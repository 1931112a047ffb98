using Cluster.Model.Encryption;

namespace Cluster.Control.Volumes;

/// <summary>
/// Without a leader, a primary extends its lease while all holders that its last renewal named promise not to take
/// over. The leader cannot know which renewal arrived last. A witness is a holder that all possible ones name, so one
/// witness whose promises have ended proves that the primary has stopped.
/// </summary>
internal static class WitnessRules
{
    /// <summary>Returns the record that must be committed before the primary hears of the renewal.</summary>
    public static VolumeRecord Renew(StoreView view, VolumeRecord volume, PromiseStatus? primary)
    {
        if (primary is null || !AreStored(view))
        {
            return volume with { HasWitnesses = false };
        }

        if (!volume.IsLeased && !volume.HasWitnesses)
        {
            return volume;
        }

        return volume with
        {
            HasWitnesses = true,
            Holders = [.. volume.Holders.Select(holder => holder with { IsWitness = IsWitness(holder), Answered = 0 })],
        };

        bool IsWitness(VolumeHolder holder)
        {
            bool isFirstRenewal = !volume.HasWitnesses;
            bool isKnownToPrimary = holder.IsWitness || primary.Witnesses.Contains(holder.NodeId);
            return !holder.IsLeaving && (isFirstRenewal || isKnownToPrimary);
        }
    }

    public static bool AreStored(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };

    /// <summary>A primary that misses a shorter renewal can keep extending the longer lease that it has.</summary>
    public static LeaseTerms LongestTerms(LeaseTerms granted, PromiseStatus? primary) =>
        primary is { Witnesses.IsEmpty: false } && primary.Terms.FailOverAfter > granted.FailOverAfter
            ? primary.Terms
            : granted;

    /// <summary>Returns the <see cref="VolumeAdvice.Peers"/> of a node.</summary>
    public static ValueList<VolumePeer> PeersOf(StoreView view, VolumeRecord volume, NodeId node, bool renewsLease)
    {
        if (volume is not { HasWitnesses: true, IsLeased: true } || view.Cluster is not { } cluster)
        {
            return [];
        }

        if (renewsLease)
        {
            return [.. AskedHolders(volume).Select(holder => Peer(holder, holder))];
        }

        return MayPromise(volume, node) ? [Peer(volume.NodeId, node)] : [];

        VolumePeer Peer(NodeId peer, NodeId holder) =>
            new(
                peer,
                view.GetNode(peer)?.DataPathAddress ?? default,
                PortOf(cluster),
                VolumePeer.KeyOf(cluster, volume, holder)
            );
    }

    /// <summary>Whether the primary can no longer rely on any promise that the holder made before this report.</summary>
    public static bool HavePromisesEnded(StoreView view, VolumeRecord volume, PromiseStatus? holder) =>
        holder is null || holder.QuietFor >= PrimaryLease.LongestOf(view, volume).FailOverAfter;

    /// <summary>Whether promises may keep the primary writing although the leader's lease has ended.</summary>
    public static bool MayBeExtended(VolumeRecord volume) =>
        volume.HasWitnesses && !volume.Holders.Any(holder => holder.IsWitness && holder.Answered == volume.Epoch);

    /// <summary>Whether the replicas must end their promises and say so, also if no task waits for a failover.</summary>
    public static bool AreAsked(VolumeRecord volume) =>
        volume
            is { Phase: VolumePhase.Asking }
                or { Phase: VolumePhase.Settled, HasWitnesses: true, LostAt.IsNone: false };

    /// <summary>Whether <see cref="MayBeExtended"/> will end without a command while the primary stays down.</summary>
    public static bool IsAnswerExpected(StoreView view, VolumeRecord volume) =>
        volume.IsGuarded
        && volume.Holders.Any(replica =>
            replica.IsWitness && view.GetNode(replica.NodeId) is { Status.State: not NodeState.Down }
        );

    /// <summary>Whether the volume's tasks stop if the nodes are as in this state, and no leader responds.</summary>
    public static bool IsFencedWithoutQuorum(StoreView view, VolumeRecord volume)
    {
        bool allPromise = AskedHolders(volume).All(holder => MayPromise(volume, holder) && TakesPart(holder));
        bool isExtended = volume.HasWitnesses && TakesPart(volume.NodeId) && allPromise;
        return volume.IsLeased && !isExtended;

        bool TakesPart(NodeId node) =>
            view.GetNode(node)
                is { Status.State: not NodeState.Down, Description.FeatureLevel: >= FeatureLevels.Fourth };
    }

    /// <summary>Says how to get past <see cref="MayBeExtended"/>.</summary>
    public static string Explain(string primary) =>
        $"no replica has confirmed that {primary} has stopped writing; if it is switched off, run 'cluster node rm {primary}'";

    private static IEnumerable<NodeId> AskedHolders(VolumeRecord volume) =>
        volume.Holders.Where(static holder => !holder.IsLeaving).Select(static holder => holder.NodeId);

    private static bool MayPromise(VolumeRecord volume, NodeId node) =>
        VolumeDuties.Of(volume, node) is { Duty: VolumeDuty.Follow };

    /// <summary>Where all traffic is encrypted, only WireGuard's ports are open between the nodes.</summary>
    private static int PortOf(ClusterRecord cluster) =>
        cluster.Spec.Overlays.DataPathPort + (cluster.Encryption == EncryptionStage.Off ? 0 : 1);
}

namespace Cluster.Control.Volumes;

/// <summary>Derives from a volume's record what each node must do.</summary>
internal static class VolumeDuties
{
    /// <summary>Returns the nodes that have a duty.</summary>
    public static IEnumerable<NodeId> NodesOf(VolumeRecord volume) =>
        volume.Holders.Select(static holder => holder.NodeId).Append(volume.NodeId);

    /// <summary>Returns null if the node has no duty.</summary>
    public static VolumeAssignment? Of(VolumeRecord volume, NodeId node)
    {
        VolumeAssignment duty = new(volume.Id, volume.Name, volume.Epoch, VolumeDuty.Hold)
        {
            Every = volume.HasCopies ? volume.Policy.Every : TimeSpan.Zero,
            IsMoving = TakesPartInMove(volume, node),
            Group = volume.Group,
        };
        string replaced = VolumeSnapshotNames.Dated("replaced", volume.Since.ToUtc());
        if (node == volume.NodeId && !volume.IsDeleted)
        {
            return duty with
            {
                Duty = OfHome(volume),
                IsLeased = volume.IsLeased,
                Snapshot = new(volume.SealedEpoch, 0),
                KeepAs = volume.Phase == VolumePhase.Returning ? replaced : "",
                MustExist = volume is { HasHadData: true, SealedEpoch: 0, Phase: not VolumePhase.Removing },
                Identity = volume.Identity,
            };
        }

        if (volume.FindHolder(node) is not { } holder) return null;
        if (holder.RetireAs.Length > 0)
        {
            bool isLost = holder.RetireAs.StartsWith("lost-", StringComparison.Ordinal);
            return duty with { Duty = VolumeDuty.Retire, KeepAs = holder.RetireAs, MustExist = isLost };
        }

        if (volume is { Phase: VolumePhase.Arriving, Move: { } move } && move.Target == node)
            return duty with { Duty = VolumeDuty.Arrive, Source = move.Source, Snapshot = move.Snapshot!.Stamp,
                KeepAs = replaced, Identity = volume.Identity, NextGeneration = NextGenerationOf(volume) };
        if (WitnessRules.AreAsked(volume) || volume.Move is { IsFailover: true } || IsSuspended(volume))
            return duty with { Duty = VolumeDuty.Answer };
        return holder.IsLeaving
            ? duty with { Duty = VolumeDuty.Drop, Source = volume.Phase == VolumePhase.Settled ? volume.NodeId : default }
            : duty with { Duty = VolumeDuty.Follow, Source = volume.NodeId, Images = volume.Images };
    }

    /// <summary>A failover may restore an older generation than the last one that was written.</summary>
    private static long NextGenerationOf(VolumeRecord volume) =>
        volume.Identity.IsNone ? 0 : volume.Identity.Next(VolumeIdentity.GenerationAt(volume.Since.ToUtc())).Generation;

    /// <summary>No replica is made or pruned before a recovered cluster knows which data is the newest.</summary>
    private static bool IsSuspended(VolumeRecord volume) => volume is { IsUnconfirmed: true, Phase: not VolumePhase.Removing };

    private static bool TakesPartInMove(VolumeRecord volume, NodeId node)
    {
        if (volume.Move is { IsFailover: false } move) return node == volume.NodeId || node == move.Target;
        return volume.Phase == VolumePhase.Returning && node == volume.NodeId;
    }

    private static VolumeDuty OfHome(VolumeRecord volume) => volume.Phase switch
    {
        _ when IsSuspended(volume) => VolumeDuty.Hold,
        VolumePhase.Settled when volume is { HasCopies: false, Holders.IsEmpty: true } => VolumeDuty.Clean,
        VolumePhase.Settled or VolumePhase.Copying => VolumeDuty.Write,
        VolumePhase.Sealing => VolumeDuty.Seal,
        VolumePhase.Returning => VolumeDuty.Return,
        VolumePhase.Preparing => VolumeDuty.Prepare,
        VolumePhase.Removing => VolumeDuty.Delete,
        _ => VolumeDuty.Hold,
    };
}

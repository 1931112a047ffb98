using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Checksums;

/// <summary>
/// Keeps a damaged primary from replacing the only good copy. A live file shares its blocks with its snapshots, so a
/// snapshot that reads a damaged file again may have that damage, under a new checksum. It and all that build on it say
/// so in a label. A node that fetches a new value of that label first keeps its replica, as a snapshot for the user.
/// </summary>
internal static class IntactReplica
{
    private const string Reason = "intact";

    /// <summary>Returns the labels for a snapshot that builds on another.</summary>
    public static Labels Inherit(Labels labels, Manifest? former, SnapshotStore shelf, DateTimeOffset now)
    {
        if (former is null)
        {
            return labels;
        }

        if (shelf.FindDamage(former).Exists(static file => file.MayAffectLiveFile))
        {
            return Suspect(labels, now);
        }

        return former.Labels.Get(VolumeNotes.SuspectLabel) is { } earlier
            ? labels.With(VolumeNotes.SuspectLabel, earlier)
            : labels;
    }

    /// <summary>Returns the labels for a snapshot whose checksums may cover damage from now on.</summary>
    public static Labels Suspect(Labels labels, DateTimeOffset now) =>
        labels.With(VolumeNotes.SuspectLabel, $"{now.UtcTicks}");

    /// <summary>Must run before a fetched snapshot is stored. Blocks on the disk.</summary>
    /// <returns>The name of the snapshot that keeps this node's replica, or null if none is needed.</returns>
    public static string? KeepBefore(string name, Manifest fetched, SnapshotStore shelf, VolumePool pool)
    {
        string? replica = shelf
            .List()
            .FindLast(one => one.Head.IsConsistent && AreCopiesOfOneVolume(one.Name, name))
            .Name;
        using HeldSnapshot? held = shelf.TryHold(replica);
        if (held?.Manifest is not { } own)
        {
            return null;
        }

        bool isSuspect =
            fetched.Labels.Get(VolumeNotes.SuspectLabel) is { } label
            && label != own.Labels.Get(VolumeNotes.SuspectLabel);
        bool replacesOtherData = replica == name && own.Head.Id != fetched.Head.Id && shelf.FindDamage(own).Count == 0;
        if (!isSuspect && !replacesOtherData)
        {
            return null;
        }

        string kept = VolumeSnapshotNames.Dated(Reason, own.Head.TakenAt);
        using WorkDirectory work = pool.Begin();
        shelf.Commit(kept, own, work.Path);
        return kept;
    }

    private static bool AreCopiesOfOneVolume(string one, string other) =>
        VolumeSnapshotNames.IsCopy(one)
        && VolumeSnapshotNames.IsCopy(other)
        && one.Split('-')[1] == other.Split('-')[1];
}

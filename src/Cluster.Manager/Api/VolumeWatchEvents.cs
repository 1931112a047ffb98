using Cluster.Api.Codec;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Api;

/// <summary>
/// Presents stale replicas and missing data as the <c>event</c> of a volume, which watchers of every release can show.
/// </summary>
internal static class VolumeWatchEvents
{
    /// <summary>Returns null if the change is no such news.</summary>
    public static V1.ManagedVolume? Of(Change change, ClusterTime time) =>
        change.After switch
        {
            VolumeRecord volume => OfReplica(change.Before as VolumeRecord, volume),
            VolumeClaim claim => OfClaim(change.Before as VolumeClaim, claim, time),
            _ => null,
        };

    private static V1.ManagedVolume? OfReplica(VolumeRecord? before, VolumeRecord volume)
    {
        bool isNews = volume.ReplicaEvent is not null && volume.ReplicaEvent != before?.ReplicaEvent;
        return isNews ? (volume with { Event = volume.ReplicaEvent }).ToProto() : null;
    }

    private static V1.ManagedVolume? OfClaim(VolumeClaim? before, VolumeClaim claim, ClusterTime time)
    {
        string wasMissingOn = before?.MissingOn ?? "";
        if (claim.MissingOn == wasMissingOn)
        {
            return null;
        }

        string task = $"{claim.Key.Service}.{claim.Key.Slot}";
        bool isMissing = claim.MissingOn.Length > 0;
        V1.VolumeEvent news = new() { AtTicks = time.Ticks };
        if (isMissing)
        {
            news.Action = VolumeEvent.DataMissing;
            news.Message = $"lacks the data of {task}; 'cluster explain {claim.Key.Service}' shows how to recover it";
        }
        else
        {
            news.Action = VolumeEvent.DataResolved;
            news.Message = claim.NodeId.IsNone ? $"was released by {task}" : $"is available to {task} again";
        }

        // Most such volumes have no record, and so no id.
        return new()
        {
            Id = claim.Key.Volume,
            Name = claim.Key.Volume,
            NodeName = isMissing ? claim.MissingOn : wasMissingOn,
            Event = news,
        };
    }
}

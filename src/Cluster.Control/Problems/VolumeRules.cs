using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds stale replicas, failovers that have lost writes, and data that is missing.</summary>
internal static class VolumeRules
{
    /// <summary>A transfer that has failed is repeated.</summary>
    private static readonly TimeSpan StaleGrace = TimeSpan.FromMinutes(1);

    /// <summary>A volume may be created before the nodes for its copies have joined.</summary>
    private static readonly TimeSpan ShortageGrace = TimeSpan.FromMinutes(30);

    public static IEnumerable<Symptom?> Find(Situation situation)
    {
        ILookup<string, ProblemRecord> losses = situation.KnownBySubject(ProblemKinds.WritesLost);
        foreach (VolumeRecord volume in situation.View.Volumes.Where(static one => one.Phase != VolumePhase.Removing))
        {
            yield return FindStaleReplica(situation, volume);
            ProblemRecord[] knownLosses = [.. losses[volume.Id.ToString()]];
            yield return FindLostWrites(situation, volume, knownLosses);

            // The record has only the last failover.
            foreach (ProblemRecord earlier in knownLosses.Where(known => known.Since < volume.Loss?.Until))
            {
                yield return situation.Now - earlier.Since < situation.Limits.EventDuration
                    ? Symptom.Keep(earlier)
                    : null;
            }
        }

        // A second claim of the same service gives the same problem, and is dropped.
        foreach (
            VolumeClaim claim in situation.View.VolumeClaims.Where(claim =>
                MissingDataMonitor.IsMissing(situation.View, claim)
            )
        )
        {
            yield return FindMissingData(situation.View, claim);
        }
    }

    private static Symptom? FindStaleReplica(Situation situation, VolumeRecord volume)
    {
        if (!volume.HasCopies)
        {
            return null;
        }

        StoreView view = situation.View;
        VolumeHolder[] replicas = [.. volume.Holders.Where(static holder => !holder.IsLeaving)];
        VolumeHolder? stale = replicas.FirstOrDefault(holder => FindStaleness(view, holder) is not null);
        bool hasTooFew = replicas.Length + 1 < volume.Policy.Copies;
        if (stale is null && volume.Error.Length == 0 && !hasTooFew)
        {
            return null;
        }

        string reason = $"it has {replicas.Length + 1} of {volume.Policy.Copies} copies, and no node takes another";
        TimeSpan grace = ShortageGrace;
        IEnumerable<NodeRecord> involved = situation.UnavailableNodes;
        if (stale is not null || volume.Error.Length > 0)
        {
            reason =
                stale is null || volume.Error.Length > 0
                    ? $"its primary on {volume.NodeName} cannot replicate: {volume.Error}"
                    : $"the replica on {VolumeTexts.NameOf(view, stale.NodeId)} {FindStaleness(view, stale)}";
            involved = new[]
            {
                view.GetNode(stale?.NodeId ?? default),
                view.GetNode(volume.NodeId),
            }.OfType<NodeRecord>();
            grace = involved.Any(situation.IsInMaintenance) ? situation.Limits.MaintenanceTimeout : StaleGrace;
        }

        return Describe(view, ProblemKinds.ReplicaStale, volume)
            .Says($"volume {volume.Name} lacks a current replica", reason, InspectCommand(volume)) with
        {
            Grace = grace,
            Causes = [.. involved.SelectMany(CausesOn)],
        };
    }

    private static IEnumerable<string> CausesOn(NodeRecord node)
    {
        yield return Situation.IdOf(ProblemKinds.NodeDown, node.Id);
        if (node.Description.IsPoolNearlyFull)
        {
            yield return Situation.IdOf(ProblemKinds.DiskFilling, node.Id);
        }
    }

    /// <summary><see cref="ReplicaMonitor"/> judges the age, and <see cref="ReplicaEvents"/> stores its verdict.</summary>
    private static string? FindStaleness(StoreView view, VolumeHolder holder)
    {
        if (view.GetNode(holder.NodeId) is { Status.State: NodeState.Down })
        {
            return "is not updated, because that node is down";
        }

        if (holder.Error.Length > 0)
        {
            return $"is not updated: {holder.Error}";
        }

        return holder.IsStale ? "is older than the replication interval allows, or damaged" : null;
    }

    /// <summary>It names no cause, because it outlasts the node's outage, and somebody must look at the data.</summary>
    private static Symptom? FindLostWrites(Situation situation, VolumeRecord volume, ProblemRecord[] knownLosses)
    {
        if (volume.Loss is not { IsNothingLost: false } loss)
        {
            return null;
        }

        // A failover may have waited for long, so the time counts from its end, while the record still tells that.
        ClusterTime failedOverAt = volume.Event is { Action: VolumeEvent.Failover } told ? told.At : loss.Until;
        ProblemRecord? known = Array.Find(knownLosses, problem => problem.Since >= loss.Until);
        ClusterTime countedFrom = known?.Since > failedOverAt ? known.Since : failedOverAt;
        if (situation.Now - countedFrom >= situation.Limits.EventDuration)
        {
            return null;
        }

        // Each loss is a problem of its own, or a second one would send no alert.
        Symptom symptom = Describe(situation.View, ProblemKinds.WritesLost, volume);
        string newId = knownLosses.Length == 0 ? symptom.Problem.Id : $"{symptom.Problem.Id}/{loss.Until.Ticks}";
        return new Symptom(symptom.Problem with { Id = known?.Id ?? newId })
            .Critical()
            .Says(
                $"volume {volume.Name} has failed over and lost writes",
                VolumeTexts.Of(loss),
                InspectCommand(volume)
            );
    }

    private static Symptom? FindMissingData(StoreView view, VolumeClaim claim)
    {
        if (view.FindServiceByName(claim.Key.Service) is not { } service)
        {
            return null;
        }

        string name = service.Spec.Name;
        return Symptom
            .Of(ProblemKinds.DataMissing, service)
            .Critical()
            .Says(
                $"the data of service {name} is missing",
                $"{claim.MissingOn} should have volume {claim.Key.Volume}, and has none, an older one or another",
                $"cluster explain {name}"
            );
    }

    private static Symptom Describe(StoreView view, string kind, VolumeRecord volume)
    {
        string? stack = VolumeTexts
            .ServicesOf(view, volume)
            .Select(name => StackMembers.StackOf(view.FindServiceByName(name)))
            .FirstOrDefault(static name => name is not null);
        return Symptom.Of(kind, new(ProblemSubject.Volume, volume.Id.ToString(), volume.Name), stack);
    }

    private static string InspectCommand(VolumeRecord volume) =>
        $"cluster volume inspect --node {volume.NodeName} {volume.Name}";
}

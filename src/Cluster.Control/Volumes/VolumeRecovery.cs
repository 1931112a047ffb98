namespace Cluster.Control.Volumes;

/// <summary>
/// Reconciles a cluster that was recovered from an older state with what its nodes really hold. Volumes may have moved,
/// failed over or been removed since, so nothing is started, replaced or deleted until their newest data is found.
/// </summary>
internal static class VolumeRecovery
{
    /// <summary>An incarnation has this many epochs, so replicas made after a recovery are newer than all before.</summary>
    private const long EpochsPerIncarnation = 1_000_000;

    /// <summary>Part of the first change of a recovered cluster.</summary>
    /// <param name="replaced">The former entry of the recovering machine, which will never report.</param>
    public static void Begin(WorkingTransaction transaction, NodeRecord survivor, NodeId replaced)
    {
        bool hasVolumes = transaction.VolumeClaims.Any(static claim => !claim.Key.IsPath) || transaction.Volumes.Any();
        if (!hasVolumes || transaction.Cluster is not { } cluster)
        {
            return;
        }

        // The survivor is the only manager, so the level would rise in a moment anyway.
        if (cluster.FeatureLevel < FeatureLevels.Third)
        {
            if (survivor.Manager is not { FeatureLevel: >= FeatureLevels.Third })
            {
                return;
            }

            transaction.Put(cluster with { FeatureLevel = FeatureLevels.Third });
        }

        foreach (NodeRecord node in transaction.Nodes.ToList())
        {
            NodeInventory names = node.Description.Inventory.WithoutIdentities();
            int level = Math.Max(cluster.FeatureLevel, FeatureLevels.Third);
            NodeDescription description = node.Description with { Inventory = names.StorableAt(level) };
            if (node.Id == replaced)
            {
                description = description with { IdentifiesVolumes = true };
            }

            NodeStatus status = node.Status with { IsUnheard = node.Id != replaced };
            transaction.Put(node with { Description = description, Status = status });
        }

        IEnumerable<VolumeClaim> ofVolumes = transaction.VolumeClaims.Where(static claim => !claim.Key.IsPath);
        foreach (VolumeClaim claim in ofVolumes.Where(static claim => !claim.NodeId.IsNone).ToList())
        {
            transaction.Put(claim with { IsUnconfirmed = true });
        }

        foreach (VolumeRecord volume in transaction.Volumes.ToList())
        {
            if (volume.Phase == VolumePhase.Removing)
            {
                transaction.Delete(volume);
            }
            else
            {
                transaction.Put(Suspended(volume, transaction));
            }
        }
    }

    /// <summary>Returns the nodes that must report before the volume can be confirmed.</summary>
    public static IEnumerable<NodeRecord> AwaitedNodes(StoreView view, ClaimedVolume volume)
    {
        if (!volume.IsUnconfirmed)
        {
            return [];
        }

        NodeRecord? node = view.GetNode(volume.NodeId);
        if (node is { Status: { IsUnheard: true, HasLeft: false } })
        {
            return [node];
        }

        // A failover leaves a volume behind that looks current. A move does not, unless the node's disk was rolled back
        // with the cluster, as in a snapshot of a virtual machine. For that case, nodes are awaited until they are down.
        bool isThere = ReportedVolumes.StateOf(view, volume) is DataState.Present or DataState.Unknown;
        bool mayHaveFailedOver =
            volume.Record is { HasCopies: true } || node?.LiveVolume(volume.Name) is { Snapshot.Length: > 0 };
        IEnumerable<NodeRecord> unheard = ReportedVolumes.UnheardNodes(view);
        return isThere && !mayHaveFailedOver
            ? unheard.Where(static one => one.Status.State != NodeState.Down)
            : unheard;
    }

    /// <summary>Confirms the volume where its newest data is, or leaves it waiting.</summary>
    public static void Reconcile(WorkingTransaction transaction, ClaimedVolume volume, IRowWriter writer)
    {
        if (VolumeProblems.FindWaitForNodes(transaction, volume) is { } wait)
        {
            Tell(transaction, volume, wait, writer);
            return;
        }

        // A state without identities knows only the name.
        VolumeIdentity identity = volume.Identity;
        if (identity.IsNone && transaction.GetNode(volume.NodeId)?.LiveVolume(volume.Name) is { } namesake)
        {
            identity = namesake.Identity;
        }

        NodeRecord[] holders =
        [
            .. transaction.Nodes.Where(node =>
                node.IsMember() && node.EntryFor(volume.Name, identity) is { Kind: not HeldVolumeKind.Removed }
            ),
        ];
        VolumeIdentity newest = holders
            .Select(node => node.EntryFor(volume.Name, identity)!.Identity)
            .Append(identity)
            .MaxBy(static one => one.Generation);
        if (newest != volume.Identity)
        {
            // This may show that the node's data is older, and so that further nodes must be heard.
            volume.Write(transaction, newest, isUnconfirmed: true, writer);
        }
        else if (ReportedVolumes.StateOf(transaction, volume) is DataState.Present or DataState.Unknown)
        {
            volume.Write(transaction, newest, isUnconfirmed: false, writer);
        }
        else if (VolumeSuccession.FindNode(transaction, volume) is { } successor)
        {
            volume.Reassign(transaction, successor, successor.LiveVolume(volume.Name)!.Identity, writer);
        }
        else if (!AllowFailover(transaction, volume, holders, writer))
        {
            Tell(transaction, volume, "has lost its data: 'cluster explain' on its service says what to do", writer);
        }
    }

    /// <summary>Drops every step that was under way. Repeated later, it could replace newer data.</summary>
    private static VolumeRecord Suspended(VolumeRecord volume, WorkingTransaction transaction) =>
        volume.Enter(VolumePhase.Settled, transaction.Now) with
        {
            Epoch = Math.Max(volume.Epoch + 1, (long)transaction.Incarnation * EpochsPerIncarnation),
            IsUnconfirmed = true,
            Move = null,
            WantedNode = default,
            SealedEpoch = 0,
            LostAt = default,

            // The primary may have other witnesses by now, so none counts until it has reported them.
            HasWitnesses = volume.HasCopies && WitnessRules.AreStored(transaction),
            FinalSnapshot = default,
            Failures = 0,
            Event = null,
            Holders = volume
                .Holders.Select(static holder => new VolumeHolder(holder.NodeId) { Copy = holder.Copy })
                .ToValueList(),
        };

    /// <summary>Confirms a volume whose newest data is a replica, so that it fails over and reports its loss.</summary>
    private static bool AllowFailover(
        WorkingTransaction transaction,
        ClaimedVolume volume,
        NodeRecord[] holders,
        IRowWriter writer
    )
    {
        if (volume.Record is not { HasCopies: true, IsGuarded: true } record)
        {
            return false;
        }

        NodeRecord[] withReplica =
        [
            .. holders.Where(node =>
                node.Id != volume.NodeId
                && node.EntryFor(volume.Name, volume.Identity) is { Kind: HeldVolumeKind.Replica } replica
                && replica.Identity.Satisfies(volume.Identity)
            ),
        ];
        if (withReplica.Length == 0)
        {
            return false;
        }

        foreach (NodeRecord node in withReplica.Where(node => volume.Record.FindHolder(node.Id) is null))
        {
            record = record.With(new VolumeHolder(node.Id));
        }

        VolumeLoop.Save(transaction, record, writer);
        ClaimedVolume
            .Find(transaction, volume.NodeId, volume.Name)!
            .Write(transaction, volume.Identity, isUnconfirmed: false, writer);
        return true;
    }

    private static void Tell(WorkingTransaction transaction, ClaimedVolume volume, string message, IRowWriter writer)
    {
        if (volume.Record is { } record && record.Event?.Message != message)
        {
            VolumeEvent blocked = new(VolumeEvent.Blocked, message, transaction.Now);
            VolumeLoop.Save(transaction, record with { Event = blocked }, writer);
        }
    }
}

namespace Cluster.Control.Volumes;

/// <summary>
/// Data that the cluster expects on a node: the claims and the record that name one volume there. They agree on the
/// data's identity, and change together. An instance describes one state of the store.
/// </summary>
internal sealed class ClaimedVolume
{
    private ClaimedVolume(NodeId nodeId, string name, VolumeClaim[] claims, VolumeRecord? record)
    {
        NodeId = nodeId;
        Name = name;
        Claims = claims;
        Record = record;

        // A claim that was just added has no identity yet.
        VolumeIdentity[] identities = [record?.Identity ?? default, .. claims.Select(static claim => claim.Identity)];
        VolumeIdentity first = Array.Find(identities, static identity => !identity.IsNone);
        Identity = identities.Where(identity => identity.Id == first.Id).MaxBy(static identity => identity.Generation);
    }

    public NodeId NodeId { get; }

    public string Name { get; }

    public IReadOnlyList<VolumeClaim> Claims { get; }

    public VolumeRecord? Record { get; }

    public VolumeIdentity Identity { get; }

    public bool IsUnconfirmed => Record is { IsUnconfirmed: true } || Claims.Any(static claim => claim.IsUnconfirmed);

    /// <summary>The generation that an adoption has asked for and the node has yet to report, or 0.</summary>
    public long PendingGeneration =>
        Claims
            .Select(static claim => claim.PendingGeneration)
            .Where(pending => pending > Identity.Generation)
            .DefaultIfEmpty()
            .Max();

    /// <summary>Whether a move or failover has the data, so that the node's report says nothing about it.</summary>
    public bool IsInTransit => Record is { IsClosed: true };

    /// <summary>Whether this is a replicated volume that its node has yet to create.</summary>
    public bool IsNew => !IsUnconfirmed && Identity.IsNone && Record is { HasCopies: true, HasHadData: false };

    /// <summary>The number of rows that <see cref="Write"/> may change.</summary>
    public int Rows => Claims.Count + 2;

    /// <summary>Whether identities are stored. Managers at a lower feature level could not read them.</summary>
    public static bool AreIdentified(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Third };

    /// <summary>Returns null if nothing expects a volume of this name on the node.</summary>
    public static ClaimedVolume? Find(StoreView view, NodeId node, string name)
    {
        VolumeClaim[] claims = HostPaths.IsPath(name) ? [] : [.. view.VolumeClaimsOf(node, name)];
        VolumeRecord? record = view.FindVolume(node, name);
        if (record is { Phase: VolumePhase.Removing })
        {
            record = null;
        }

        return claims.Length == 0 && record is null ? null : new ClaimedVolume(node, name, claims, record);
    }

    /// <summary>Returns the names of the volumes that are expected on a node, sorted.</summary>
    public static string[] NamesOn(StoreView view, NodeId node)
    {
        IEnumerable<string> claimed = view.VolumeClaimsOfNode(node).Select(static claim => claim.Key.Volume);
        IEnumerable<string> recorded = view.VolumesOfNode(node).Select(static volume => volume.Name);
        return [.. claimed.Union(recorded).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the volumes of this name on all nodes, including removed ones.</summary>
    public static ClaimedVolume[] Named(StoreView view, string name)
    {
        IEnumerable<NodeId> claimed = view.VolumeClaimsNamed(name).Select(static claim => claim.NodeId);
        IEnumerable<NodeId> recorded = view
            .Volumes.Where(volume => volume.Name == name)
            .Select(static volume => volume.NodeId);
        return [.. claimed.Union(recorded).Order().Select(node => Find(view, node, name)).OfType<ClaimedVolume>()];
    }

    /// <summary>Returns the name of the node, also if it was removed.</summary>
    public string NodeName(StoreView view) =>
        view.GetNode(NodeId)?.Name ?? Record?.NodeName ?? VolumeClaims.LastNodeOf(view, Claims[0]);

    /// <summary>Writes the identity to the claims and the record that lack it.</summary>
    public void Write(WorkingTransaction view, VolumeIdentity identity, bool isUnconfirmed, IRowWriter writer)
    {
        foreach (VolumeClaim claim in Claims)
        {
            VolumeClaim next = claim with { Identity = identity, IsUnconfirmed = isUnconfirmed };
            if (next != claim)
            {
                writer.Put(claim, next);
            }
        }

        if (Record is null)
        {
            return;
        }

        VolumeRecord record = Record with { Identity = identity, IsUnconfirmed = isUnconfirmed };
        if (Record.IsUnconfirmed && !isUnconfirmed)
        {
            record = record.Enter(VolumePhase.Settled, view.Now) with { Event = null };
        }

        VolumeLoop.Save(view, record, writer);
    }

    /// <summary>Makes a volume that another node already has the one that counts. No data is copied.</summary>
    public void Reassign(WorkingTransaction transaction, NodeRecord node, VolumeIdentity identity, IRowWriter writer)
    {
        string from = NodeName(transaction);
        foreach (VolumeClaim claim in Claims)
        {
            VolumeClaim next = claim with
            {
                NodeId = node.Id,
                Since = transaction.Now,
                FormerNode = node.Id == NodeId ? claim.FormerNode : from,
                Identity = identity,
                IsUnconfirmed = false,
            };
            writer.Put(claim, next);
        }

        if (Record is null)
        {
            return;
        }

        // Replicas of other data must neither be overwritten nor be failed over to, so a new record makes its own.
        bool isSameData = identity.Satisfies(Identity);
        if (!isSameData)
        {
            writer.Delete(Record);
        }

        VolumeId newId = VolumeRecord.IdOf(node.Id, Name, transaction.Incarnation, transaction.NextVersion);
        VolumeRecord record = new()
        {
            Id = isSameData ? Record.Id : newId,
            Name = Name,
            NodeId = node.Id,
            NodeName = node.Name,
            Identity = identity,
            Epoch = Record.Epoch + 1,
            Since = transaction.Now,
            Asked = Record.Asked,
            Policy = Record.Policy,
            Images = Record.Images,
            Loss = Record.Loss,
            Event = new(VolumeEvent.Adopted, $"continues with the data on {node.Name}", transaction.Now),
            Holders = isSameData ? Record.Without(node.Id).Holders : [],
        };
        VolumeLoop.Save(transaction, record, writer);
    }
}

namespace Cluster.Model.Volumes;

/// <summary>
/// The three truncated lists in which feature levels 1 to 3 store and send a node's volumes. Older nodes, managers and
/// clients know only these.
/// </summary>
/// <param name="Names">The first volumes and shares.</param>
/// <param name="Shares">The first shares.</param>
/// <param name="Held">The entries that have an identity.</param>
/// <param name="HasMore">Whether <paramref name="Held"/> is incomplete.</param>
public sealed record ReleasedVolumeLists(
    ValueList<string> Names,
    ValueList<string> Shares,
    ValueList<HeldVolume> Held,
    bool HasMore
)
{
    public const int MaxNames = 100;
    public const int MaxHeld = 500;

    public static ReleasedVolumeLists Of(NodeInventory inventory)
    {
        HeldVolume[] identified = [.. inventory.Volumes.Where(static volume => !volume.Identity.IsNone)];

        // Volumes matter more than replicas, and those more than removals.
        NodeInventory held = new() { Volumes = [.. identified.OrderBy(static volume => volume.Kind).Take(MaxHeld)] };
        int present = identified.Count(static volume => volume.Kind != HeldVolumeKind.Removed);
        return new ReleasedVolumeLists(
            [.. inventory.Names.Take(MaxNames)],
            [.. inventory.ShareNames.Take(MaxNames)],
            held.Volumes,
            inventory.IsIncomplete || present > MaxHeld
        );
    }

    public NodeInventory ToInventory()
    {
        IEnumerable<string> identified = Held.Where(static volume => volume.Kind == HeldVolumeKind.Live)
            .Select(static volume => volume.Name);
        return new NodeInventory
        {
            IsIncomplete = HasMore,
            Volumes =
            [
                .. Held,
                .. Shares.Select(static name => new HeldVolume(name, default, HeldVolumeKind.Share)),
                .. Names.Except(identified.Concat(Shares)).Select(static name => new HeldVolume(name, default)),
            ],
        };
    }
}

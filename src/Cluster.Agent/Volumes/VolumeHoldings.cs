using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The data that a node has, and how its description reports it. The description is written to the Raft log whenever
/// it changes, so it contains nothing that a round of replication changes. Pure.
/// </summary>
/// <param name="Live">The volumes and shares that services can use.</param>
/// <param name="Snapshots">All snapshots on the node.</param>
/// <param name="Removed">The tombstones, the newest first.</param>
public sealed record VolumeHoldings(
    IReadOnlyList<HeldVolume> Live,
    IReadOnlyList<VolumeSnapshot> Snapshots,
    IReadOnlyList<HeldVolume> Removed
)
{
    /// <summary>Whether something could not be read, so that an absent entry proves nothing.</summary>
    public bool IsIncomplete { get; init; }

    public NodeDescription AddTo(NodeDescription description)
    {
        List<HeldVolume> replicas = Replicas();
        ILookup<DataKey, string> replicated = replicas.ToLookup(KeyOf, static replica => replica.Snapshot);
        IEnumerable<HeldVolume> live = Live.Select(volume =>
            volume with
            {
                Snapshot = replicated[KeyOf(volume)].FirstOrDefault(""),
            }
        );

        // For each name and id, and when the list is too long, what comes first wins.
        List<HeldVolume> present = [.. live.Concat(replicas).DistinctBy(KeyOf)];
        IEnumerable<HeldVolume> reported = present.Concat(Removed).DistinctBy(KeyOf).Take(NodeInventory.MaxVolumes);
        return description with
        {
            IdentifiesVolumes = true,
            Inventory = description.Inventory with
            {
                Volumes = reported.ToValueList(),
                IsIncomplete = IsIncomplete || present.Count > NodeInventory.MaxVolumes,
            },
        };
    }

    /// <summary>Returns an entry for the newest consistent replication snapshot of each name and id.</summary>
    internal List<HeldVolume> Replicas() =>
        [
            .. Snapshots
                .Where(IsReplica)
                .OrderBy(static snapshot => snapshot.Volume, StringComparer.Ordinal)
                .ThenByDescending(static snapshot => snapshot.Identity.Generation)
                .ThenByDescending(static snapshot => snapshot.TakenAt)
                .Select(static snapshot => new HeldVolume(snapshot.Volume, snapshot.Identity, HeldVolumeKind.Replica)
                {
                    Snapshot = SeriesOf(snapshot.Name),
                })
                .DistinctBy(KeyOf),
        ];

    private static bool IsReplica(VolumeSnapshot snapshot) =>
        VolumeSnapshotNames.IsCopy(snapshot.Name)
        && snapshot is { IsConsistent: true, Identity.IsNone: false }
        && !snapshot.Name.EndsWith("-draft", StringComparison.Ordinal);

    /// <summary>Returns <c>copy-RECORD-</c> for <c>copy-RECORD-EPOCH-NUMBER</c>.</summary>
    private static string SeriesOf(string snapshot) => snapshot[..(snapshot.IndexOf('-', CopyStamp.Prefix.Length) + 1)];

    private static DataKey KeyOf(HeldVolume volume) => new(volume.Name, volume.Identity.Id);

    private readonly record struct DataKey(string Name, UInt128 Id);
}

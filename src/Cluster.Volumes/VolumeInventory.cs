using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Volumes;

/// <summary>
/// Finds the data that this node holds, for its description. A failing disk or pool must not keep the node from
/// reporting the rest, so the result only says that it is incomplete.
/// </summary>
internal sealed class VolumeInventory(VolumeStore store, IVolumeSnapshots snapshots)
{
    public async Task<VolumeHoldings> ListAsync(CancellationToken ct)
    {
        bool isIncomplete = false;
        List<HeldVolume> live = [];
        foreach ((string name, _) in store.OfServices().Where(static volume => !volume.IsElsewhere))
        {
            try
            {
                if (snapshots.IdentityOf(name) is { IsNone: false } identity)
                {
                    live.Add(new HeldVolume(name, identity) { IsUnused = store.IdentityOf(name).NextGeneration != 0 });
                }
            }
            catch (Exception e) when (e is RuntimeException or IOException)
            {
                isIncomplete = true;
            }
        }

        IReadOnlyList<VolumeSnapshot> stored = [];
        try
        {
            stored = await snapshots.ListAsync(ct);
        }
        catch (RuntimeException)
        {
            isIncomplete = true;
        }

        return new VolumeHoldings(live, stored, ListTombstones()) { IsIncomplete = isIncomplete };
    }

    private IReadOnlyList<HeldVolume> ListTombstones()
    {
        try
        {
            return store.Tombstones();
        }
        catch (IOException)
        {
            // Without a tombstone, a service waits for a command instead of starting empty.
            return [];
        }
    }
}

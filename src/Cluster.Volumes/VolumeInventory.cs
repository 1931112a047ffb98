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
        foreach ((string name, bool isShare) in store.OfServices())
        {
            try
            {
                live.Add(isShare ? new HeldVolume(name, default, HeldVolumeKind.Share) : Identify(name));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                live.Add(new HeldVolume(name, default));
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

    private HeldVolume Identify(string name)
    {
        StoredIdentity stored = store.IdentityOf(name);
        return new HeldVolume(name, stored.Identity) { IsUnused = stored.NextGeneration != 0 };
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

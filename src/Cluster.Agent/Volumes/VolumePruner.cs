using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;
using V1 = Cluster.Api.V1;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Prunes this node's volumes, except those that a service names. Without a response from a manager, it removes only
/// anonymous volumes.
/// </summary>
/// <param name="volumes">The node's volumes.</param>
/// <param name="services">Null if the machine cannot be part of a cluster.</param>
internal sealed class VolumePruner(IVolumeStore volumes, IServiceLookup? services)
{
    public async Task<V1.PruneVolumesResponse> PruneAsync(V1.PruneVolumesRequest request, CancellationToken ct)
    {
        IReadOnlyList<VolumeInfo> all = await volumes.ListAsync(withSize: false, ct);
        List<VolumeInfo> unused = [.. all.Where(volume => volume.Containers.Count == 0 && IsSelected(request, volume))];
        V1.PruneVolumesResponse response = new();
        try
        {
            await KeepVolumesOfServicesAsync(unused, response, ct);
        }
        catch (RuntimeException e)
        {
            if (unused.RemoveAll(static volume => !AnonymousVolume.Is(volume.Settings.Labels)) > 0)
            {
                response.Error = $"no named volume was removed, because services may need them: {e.Message}";
            }
        }

        // A volume that was created since the list was made has not been checked, so it stays.
        HashSet<string> names = [.. unused.Select(static volume => volume.Name)];
        response.Names.Add(await volumes.PruneAsync((name, _) => names.Contains(name), ct));
        return response;
    }

    private async Task KeepVolumesOfServicesAsync(
        List<VolumeInfo> unused,
        V1.PruneVolumesResponse response,
        CancellationToken ct
    )
    {
        if (services is null || unused.Count == 0)
        {
            return;
        }

        string[] names = [.. unused.Select(static volume => volume.Name)];
        foreach ((string volume, string users) in await services.FindAsync(names, ct))
        {
            response.Kept[volume] = users;
        }

        unused.RemoveAll(volume => response.Kept.ContainsKey(volume.Name));
    }

    private static bool IsSelected(V1.PruneVolumesRequest request, VolumeInfo volume)
    {
        Labels labels = volume.Settings.Labels;
        return request.Labels.All(labels.Match) && !request.WithoutLabels.Any(labels.Match);
    }
}

using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Images;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Namespaces;
using Cluster.Containers.Wire.Snapshots;
using Cluster.Containers.Wire.Tasks;
using Cluster.LabTests.Labs;
using Grpc.Core;

namespace Cluster.LabTests.Leftovers;

/// <summary>What a host's containerd has.</summary>
internal static class ContainerdSearch
{
    /// <summary>The chain ids of an image's layers by its digest: what it consists of never changes.</summary>
    private static readonly ConcurrentDictionary<string, IReadOnlyList<string>> KnownLayers = new(StringComparer.Ordinal);

    public static async Task<IReadOnlyList<string>> FindAsync(LabHost host, CancellationToken ct)
    {
        using ContainerdClient client = host.ConnectToContainerd();
        ListNamespacesResponse namespaces = await client.Namespaces.ListAsync(new ListNamespacesRequest(), cancellationToken: ct);
        ListTasksResponse tasks = await client.Tasks.ListAsync(new ListTasksRequest(), cancellationToken: ct);
        ListResponse leases = await client.Leases.ListAsync(new ListRequest(), cancellationToken: ct);
        ILookup<bool, Lease> ofBuildCache = leases.Leases.ToLookup(
            lease => lease.Id.StartsWith(Cluster.Containers.Images.ImageLeases.BuildStepPrefix, StringComparison.Ordinal));
        IEnumerable<string> cachedLayers = ofBuildCache[true].SelectMany(lease => lease.Labels.Values);

        // An interrupted pull keeps its lease and its layers for the next one.
        ILookup<bool, Lease> ofPull = ofBuildCache[false].ToLookup(lease => lease.Id.StartsWith(ImagePuller.LeasePrefix, StringComparison.Ordinal));
        bool MayBeOfPull(string snapshot) => ofPull[true].Any() && snapshot.Contains("sha256:", StringComparison.Ordinal);
        return
        [
            .. namespaces.Namespaces.Where(other => other.Name != host.FullName).Select(other => $"containerd-namespace {other.Name}"),
            .. tasks.Tasks.Select(task => $"containerd-task {task.Id}"),
            .. (await client.ListContainersAsync(ct)).Select(container => $"container {container.Id}"),
            .. ofPull[false].Select(lease => $"lease {lease.Id}"),
            .. (await SnapshotsAsync(client, cachedLayers, ct)).Where(snapshot => !MayBeOfPull(snapshot)).Select(snapshot => $"snapshot {snapshot}"),
        ];
    }

    /// <summary>Those of image layers belong to the system as long as the image is there, or something stands on them.</summary>
    private static async Task<IReadOnlyList<string>> SnapshotsAsync(
        ContainerdClient client, IEnumerable<string> cachedLayers, CancellationToken ct)
    {
        IReadOnlyList<Info> snapshots = await client.ListSnapshotsAsync(ct);
        HashSet<string> known = [.. snapshots.Select(snapshot => snapshot.Parent), .. cachedLayers];
        foreach (Image image in (await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct)).Images)
            known.UnionWith(await LayersAsync(client, image.Target.Digest, ct));
        List<string> found = [.. snapshots.Select(snapshot => snapshot.Name).Where(snapshot => !known.Contains(snapshot))];

        // Layers of an image whose name means another one now go with the next collection: it is asked for here, and the next look counts.
        if (found.Exists(snapshot => snapshot.StartsWith("sha256:", StringComparison.Ordinal))) await CollectGarbageAsync(client, ct);
        return found;
    }

    private static async Task<IReadOnlyList<string>> LayersAsync(ContainerdClient client, string digest, CancellationToken ct)
    {
        if (KnownLayers.TryGetValue(digest, out IReadOnlyList<string>? known)) return known;
        try
        {
            ImageReader reader = new(new BlobStore(client), RuntimeInformation.OSArchitecture);
            return KnownLayers[digest] = BlobDigest.ChainIds((await reader.ReadAsync(digest, ct)).Image.DiffIds);
        }
        catch (Exception e) when (e is ImageFormatException || e is RpcException call && ContainerdFailure.IsNotFound(call))
        {
            return []; // nothing that a container could be made of, or not all of it is there
        }
    }

    private static async Task CollectGarbageAsync(ContainerdClient client, CancellationToken ct)
    {
        const string lease = "leftovers-check";
        await client.Leases.CreateAsync(new CreateRequest { Id = lease }, cancellationToken: ct);
        await client.Leases.DeleteAsync(new DeleteRequest { Id = lease, Sync = true }, cancellationToken: ct);
    }
}

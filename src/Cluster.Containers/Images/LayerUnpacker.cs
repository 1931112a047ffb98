using Cluster.Containers.Containerd;
using Cluster.Containers.Mounts;
using Cluster.Containers.Wire.Diff;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Snapshots;
using Cluster.Containers.Wire.Types;
using Grpc.Core;

namespace Cluster.Containers.Images;

/// <summary>
/// Unpacks an image's layers into stacked snapshots named by their chain ids, reusing existing ones. It works under a
/// lease, which also holds whatever a failed run leaves. One image is unpacked at a time, since images share layers.
/// Thread-safe.
/// </summary>
internal sealed class LayerUnpacker(ContainerdClient client) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    public async Task UnpackAsync(ImageLayers image, string leaseId, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            IReadOnlyList<string> chainIds = BlobDigest.ChainIds(image.DiffIds);

            // A snapshot holds those below it, so only the highest one that exists needs a look and the lease.
            int present = chainIds.Count;
            while (present > 0 && !await IsThereAsync(chainIds[present - 1], leaseId, ct)) present--;
            for (int i = present; i < chainIds.Count; i++)
                await ExtractAsync(image.Layers[i], image.DiffIds[i], i == 0 ? "" : chainIds[i - 1], chainIds[i], leaseId, ct);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<bool> IsThereAsync(string chainId, string leaseId, CancellationToken ct)
    {
        try
        {
            StatSnapshotRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = chainId };
            await client.Snapshots.StatAsync(request, cancellationToken: ct);
            Resource held = new() { Id = chainId, Type = "snapshots/" + ContainerdClient.Snapshotter };
            await client.Leases.AddResourceAsync(new AddResourceRequest { Id = leaseId, Resource = held }, cancellationToken: ct);
            return true;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return false;
        }
    }

    private async Task ExtractAsync(DescriptorDocument layer, string diffId, string parent, string chainId, string leaseId, CancellationToken ct)
    {
        string key = "extract-" + chainId;
        await RemoveAsync(key, ct); // of a run that was interrupted
        Metadata headers = ContainerdClient.UnderLease(leaseId);
        PrepareSnapshotRequest prepare = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key, Parent = parent };
        PrepareSnapshotResponse prepared = await client.Snapshots.PrepareAsync(prepare, headers, cancellationToken: ct);
        try
        {
            ApplyRequest apply = new() { Diff = new OciDescriptor { MediaType = TypeOf(layer), Digest = layer.Digest!, Size = layer.Size } };
            apply.Mounts.AddRange(prepared.Mounts);
            ApplyResponse applied = await client.Diff.ApplyAsync(apply, headers, cancellationToken: ct);
            if (!string.Equals(applied.Applied.Digest, diffId, StringComparison.Ordinal))
            {
                throw new ImageFormatException(
                    $"the layer {layer.Digest} unpacks to {applied.Applied.Digest}, the image's configuration says {diffId}");
            }

            // Sync first: containerd records the layer as present, and a power failure would leave its files empty.
            await Task.Run(() => Interop.SyncFileSystem(OverlayMount.Of(prepared.Mounts).Topmost), ct);
            CommitSnapshotRequest commit = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key, Name = chainId };
            await client.Snapshots.CommitAsync(commit, headers, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            await RemoveAsync(key, ct);
        }
        catch (RpcException e) when (e.Status.Detail.Contains("no processor for media-type", StringComparison.Ordinal))
        {
            throw new ImageFormatException($"the layer {layer.Digest} has the media type '{layer.MediaType}', which containerd cannot unpack", e);
        }
    }

    /// <summary>BuildKit also writes zstd layers under Docker's media type. containerd knows them only under OCI's.</summary>
    private static string TypeOf(DescriptorDocument layer) => layer.MediaType switch
    {
        "application/vnd.docker.image.rootfs.diff.tar.zstd" or "application/vnd.docker.image.rootfs.foreign.diff.tar.zstd" =>
            "application/vnd.oci.image.layer.v1.tar+zstd",
        var other => other ?? "",
    };

    private async Task RemoveAsync(string key, CancellationToken ct)
    {
        try
        {
            await client.Snapshots.RemoveAsync(
                new RemoveSnapshotRequest { Snapshotter = ContainerdClient.Snapshotter, Key = key }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The usual case.
        }
    }
}

using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Snapshots;
using Google.Protobuf.Collections;
using Grpc.Core;
using WireMount = Cluster.Containers.Wire.Types.Mount;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Manages tasks' snapshots. A lease of the task holds each snapshot until the task is removed, and the snapshot keeps
/// the image's layers.
/// </summary>
internal sealed class TaskSnapshots(ContainerdClient client, ImageStore images, SnapshotRepair repair)
{
    public const string LeasePrefix = "task-";

    /// <summary>Reuses a snapshot from an earlier run.</summary>
    /// <param name="key">The snapshot's name.</param>
    public async Task<RepeatedField<WireMount>> PrepareAsync(TaskId taskId, string key, ImageLayers image, CancellationToken ct)
    {
        string lease = LeasePrefix + taskId;
        try
        {
            await client.Leases.CreateAsync(new CreateRequest { Id = lease }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            // The lease exists from an earlier run, or for another snapshot.
        }

        try
        {
            return await PrepareAsync(lease, key, image, ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            await images.UnpackAsync(image, ct);
            return await PrepareAsync(lease, key, image, ct);
        }
    }

    public async Task<bool> IsThereAsync(string key, CancellationToken ct)
    {
        try
        {
            StatSnapshotRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            await client.Snapshots.StatAsync(request, cancellationToken: ct);
            return true;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return false;
        }
    }

    /// <summary>Returns the directory with a snapshot's own changes, or an empty text if it is gone.</summary>
    public async Task<string> FindLayerAsync(string key, CancellationToken ct)
    {
        try
        {
            MountsRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            return OverlayMount.Of((await client.Snapshots.MountsAsync(request, cancellationToken: ct)).Mounts).Written;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return "";
        }
    }

    /// <summary>Returns the size of a snapshot's own changes, or 0 if it is gone.</summary>
    public async Task<long> MeasureOwnAsync(string key, CancellationToken ct)
    {
        try
        {
            UsageRequest usage = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            return (await client.Snapshots.UsageAsync(usage, cancellationToken: ct)).Size;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return 0;
        }
    }

    /// <summary>Returns the size of a snapshot's own changes, and of all its parents.</summary>
    public async Task<ContainerSize> MeasureAsync(string key, CancellationToken ct)
    {
        (long written, long below) = (0, 0);
        try
        {
            for (string at = key; at.Length > 0;)
            {
                long size = await MeasureOwnAsync(at, ct);
                if (at == key) written = size;
                else below += size;
                StatSnapshotRequest stat = new() { Snapshotter = ContainerdClient.Snapshotter, Key = at };
                at = (await client.Snapshots.StatAsync(stat, cancellationToken: ct)).Info.Parent;
            }
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The container never ran, or has just been removed.
        }

        return new ContainerSize(written, below);
    }

    /// <summary>Keeps the image as long as the task exists, even if its name is removed.</summary>
    public async Task KeepAsync(TaskId taskId, string digest, CancellationToken ct)
    {
        AddResourceRequest kept = new() { Id = LeasePrefix + taskId, Resource = new Resource { Id = digest, Type = "content" } };
        await client.Leases.AddResourceAsync(kept, cancellationToken: ct);
    }

    private async Task<RepeatedField<WireMount>> PrepareAsync(string lease, string key, ImageLayers image, CancellationToken ct)
    {
        try
        {
            PrepareSnapshotRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key, Parent = image.ChainId };
            return (await client.Snapshots.PrepareAsync(request, ContainerdClient.UnderLease(lease), cancellationToken: ct)).Mounts;
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            MountsRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            RepeatedField<WireMount> mounts = (await client.Snapshots.MountsAsync(request, cancellationToken: ct)).Mounts;
            repair.CreateMissingDirectories(key, OverlayMount.Of(mounts));
            return mounts;
        }
    }
}

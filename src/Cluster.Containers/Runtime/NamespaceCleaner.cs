using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Images;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Namespaces;
using Cluster.Containers.Wire.Snapshots;
using Grpc.Core;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Removes everything that a node has in containerd and on disk, including images and volumes. A node that only leaves
/// its cluster keeps those.
/// </summary>
internal sealed class NamespaceCleaner(
    ContainerdPaths paths, ContainerdClient client, ContainerdRuntime runtime, TaskInventory inventory, Cgroups cgroups)
{
    /// <summary>Cleans containerd: tasks first, then everything that is no longer referenced.</summary>
    public async Task CleanAsync(CancellationToken ct)
    {
        foreach (RuntimeTask task in await runtime.ListAsync(ct))
        {
            await runtime.RemoveAsync(task.TaskId, ct);
            await runtime.RemoveLogsAsync(task.TaskId, ct);
        }

        try
        {
            foreach (Image image in (await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct)).Images)
            {
                await client.Images.DeleteAsync(new DeleteImageRequest { Name = image.Name }, cancellationToken: ct);
            }

            foreach (Lease left in (await client.Leases.ListAsync(new ListRequest(), cancellationToken: ct)).Leases)
                await client.Leases.DeleteAsync(new DeleteRequest { Id = left.Id }, cancellationToken: ct);
            await RemoveSnapshotsAsync(ct);
            CreateRequest lease = new() { Id = "last-collection" };
            await client.Leases.CreateAsync(lease, cancellationToken: ct);
            await client.Leases.DeleteAsync(new DeleteRequest { Id = lease.Id, Sync = true }, cancellationToken: ct); // waits for a collection
            await client.Namespaces.DeleteAsync(new DeleteNamespaceRequest { Name = client.Namespace }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e) || e.StatusCode == StatusCode.FailedPrecondition)
        {
            // The namespace was never used, or is not empty while its blobs are being collected. Leaving it is
            // harmless.
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("remove this node's containerd resources", e);
        }

        cgroups.RemoveAll();
    }

    /// <summary>
    /// Cleans the disk. containerd's own files are removed only after it has exited, and never those of an external
    /// one.
    /// </summary>
    public void RemoveDirectories()
    {
        List<string> directories = [paths.Tasks, paths.Secrets, paths.TaskLogs, paths.RetainedLogs, paths.Volumes, paths.Builds];
        if (PeerProcess.Listening(paths.Socket) == 0) directories.Add(paths.ContainerdRoot);
        foreach (string directory in directories)
        {
            if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>
    /// A snapshot with children cannot be removed, so this removes leaves repeatedly until none is left or there is no
    /// progress.
    /// </summary>
    private async Task RemoveSnapshotsAsync(CancellationToken ct)
    {
        int before = int.MaxValue;
        for (IReadOnlyList<Info> left = await inventory.SnapshotsAsync(ct);
            left.Count > 0 && left.Count < before;
            left = await inventory.SnapshotsAsync(ct))
        {
            before = left.Count;
            foreach (Info snapshot in left.Where(
                candidate => !left.Any(other => string.Equals(other.Parent, candidate.Name, StringComparison.Ordinal))))
            {
                RemoveSnapshotRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = snapshot.Name };
                await client.Snapshots.RemoveAsync(request, cancellationToken: ct);
            }
        }
    }
}

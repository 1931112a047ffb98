using Cluster.Build.Files;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Runtime;
using Cluster.Containers.Wire.Diff;
using Cluster.Containers.Wire.Snapshots;
using Google.Protobuf.Collections;
using Grpc.Core;
using WireMount = Cluster.Containers.Wire.Types.Mount;

namespace Cluster.Build;

/// <summary>Creates layers from a container's changes or from files. A lease holds all content.</summary>
/// <param name="directory">The directory for temporary files.</param>
internal sealed class LayerMaker(ContainerdClient client, TaskCalls tasks, BlobStore blobs, string directory, TimeProvider timeProvider)
{
    /// <summary>Two blocks of zeros end a tar archive.</summary>
    private const int EmptyArchiveBytes = 1024;

    /// <summary>
    /// Returns a layer with the container's differences from its image. Null if it never had a file system.
    /// </summary>
    public async Task<BuiltLayer?> OfContainerAsync(TaskId taskId, bool isPaused, string lease, CancellationToken ct)
    {
        string key = taskId.ToString();
        string parent;
        try
        {
            StatSnapshotRequest request = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            parent = (await client.Snapshots.StatAsync(request, cancellationToken: ct)).Info.Parent;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return null;
        }

        // A container that has just exited cannot be paused, and writes no more.
        bool mustResume = isPaused && await tasks.PauseAsync(key, ct);
        try
        {
            MountsRequest mounts = new() { Snapshotter = ContainerdClient.Snapshotter, Key = key };
            RepeatedField<WireMount> written = (await client.Snapshots.MountsAsync(mounts, cancellationToken: ct)).Mounts;
            return await WithRootAsync(parent, lease, async before =>
            {
                DiffRequest difference = new()
                {
                    Left = { before }, Right = { written }, MediaType = BuiltLayer.MediaType, Ref = ImageLeases.WriteOf(lease, "difference"),
                };
                Containers.Wire.Types.OciDescriptor layer =
                    (await client.Diff.DiffAsync(difference, ContainerdClient.UnderLease(lease), cancellationToken: ct)).Diff;
                return BuiltLayer.On(parent, layer.Digest, layer.Size, timeProvider.GetUtcNow());
            }, ct);
        }
        finally
        {
            if (mustResume) await tasks.ResumeAsync(key, CancellationToken.None);
        }
    }

    /// <param name="chainId">The chain id of the layers below.</param>
    /// <param name="write">Writes the layer as an archive, given a view of the layers below.</param>
    /// <param name="lease">Holds the layer.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<BuiltLayer> OfFilesAsync(string chainId, Action<Stream, ImageView> write, string lease, CancellationToken ct)
    {
        await using FileStream layer = TemporaryFile.Open(directory);
        await VisitAsync(chainId, files =>
        {
            write(layer, files?.View ?? ImageView.Empty);
            return true;
        }, lease, ct);
        (long size, layer.Position) = (layer.Length, 0);
        using DigestingStream content = new(layer);
        await content.CopyToAsync(Stream.Null, ct);
        string digest = content.Digest;
        await blobs.WriteAsync(ImageLeases.WriteOf(lease, digest), digest, size, offset =>
        {
            layer.Position = offset;
            return Task.FromResult<Stream>(layer);
        }, ContainerdClient.UnderLease(lease), ct);
        return BuiltLayer.On(chainId, digest, size, timeProvider.GetUtcNow());
    }

    /// <summary>Answers a question about the files of an image.</summary>
    public Task<T> LookAsync<T>(string chainId, Func<ImageView, T> look, string lease, CancellationToken ct) =>
        VisitAsync(chainId, files => look(files?.View ?? ImageView.Empty), lease, ct);

    /// <summary>Returns the image's files that match the paths.</summary>
    public async Task<ArchiveTree> ReadAsync(string chainId, IReadOnlyList<string> paths, string lease, CancellationToken ct)
    {
        FileStream archive = TemporaryFile.Open(directory);
        try
        {
            return await VisitAsync(chainId, files =>
            {
                files?.Pack(paths, archive);
                return ArchiveTree.TryRead(archive, directory, isOwned: true);
            }, lease, ct) ?? throw new RuntimeException($"no such file or directory: {string.Join(", ", paths)}", IsTemporary: false);
        }
        catch
        {
            await archive.DisposeAsync();
            throw;
        }
    }

    /// <summary>Passes all files of an image on as a tar archive, which is empty if the image has no layers.</summary>
    public async Task ExportAsync(string chainId, Func<Stream, Task> sendAsync, string lease, CancellationToken ct)
    {
        await using FileStream archive = TemporaryFile.Open(directory);
        await VisitAsync(chainId, files =>
        {
            if (files is null) archive.Write(new byte[EmptyArchiveBytes]);
            else files.Pack([""], archive);
            return true;
        }, lease, ct);
        archive.Position = 0;
        await sendAsync(archive);
    }

    /// <param name="work">Runs on its own thread. It receives null if the image has no files.</param>
    private Task<T> VisitAsync<T>(string chainId, Func<ImageFiles?, T> work, string lease, CancellationToken ct)
    {
        if (chainId.Length == 0) return Task.Run(() => work(null), ct);
        string mountPoint = Directory.CreateDirectory(Path.Combine(directory, "root")).FullName; // where each thread sees what it mounts
        return WithRootAsync(
            chainId, lease, mounts => ImageRoot.VisitAsync(OverlayMount.Of(mounts), mountPoint, root => work(new ImageFiles(root))), ct);
    }

    private async Task<T> WithRootAsync<T>(string chainId, string lease, Func<RepeatedField<WireMount>, Task<T>> work, CancellationToken ct)
    {
        PrepareSnapshotRequest prepare = new() { Snapshotter = ContainerdClient.Snapshotter, Key = lease + "-root", Parent = chainId };
        PrepareSnapshotResponse prepared = await client.Snapshots.PrepareAsync(prepare, ContainerdClient.UnderLease(lease), cancellationToken: ct);
        try
        {
            return await work(prepared.Mounts);
        }
        finally
        {
            RemoveSnapshotRequest remove = new() { Snapshotter = prepare.Snapshotter, Key = prepare.Key };
            await client.Snapshots.RemoveAsync(remove, cancellationToken: CancellationToken.None);
        }
    }
}

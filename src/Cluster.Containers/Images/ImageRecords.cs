using Cluster.Agent.Images;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Images;
using Cluster.Model.Parsing;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.Containers.Images;

/// <summary>
/// Writes the records that name images in containerd, which deletes an image together with its last record. In a
/// cluster, an image whose tag moves on therefore gets an untagged record, <c>NAME@DIGEST</c>. No manager is asked: a
/// deployment that is under way may not have stored the digest yet. Thread-safe.
/// </summary>
internal sealed class ImageRecords(ContainerdClient client, NeededImageLookup cluster) : IDisposable
{
    private const string UntaggedLabel = "cluster.untagged";

    /// <summary>Two concurrent changes would each rely on the record that the other one replaces.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Whether the record has a tag, which a build, load or pull can move to another image.</summary>
    public static bool IsTag(Image image) => ImageNames.Parse(image.Name) is { IsName: true, Digest: null };

    /// <summary>Whether the record exists only for the cluster: an untagged image, or a copy from another node.</summary>
    public static bool IsTemporary(Image image)
    {
        bool isCopy = ImageInstaller.OriginOf(image) == ImageOrigin.Node && !IsTag(image);
        return isCopy || image.Labels.ContainsKey(UntaggedLabel);
    }

    /// <summary>Creates the record, or replaces the one of the same name.</summary>
    public async Task PutAsync(Image image, CancellationToken ct)
    {
        if (!IsTag(image))
        {
            await WriteAsync(image, ct);
            return;
        }

        await ChangeAsync(all => MoveTagAsync(all, image, ct), ct);
    }

    /// <summary>Runs a change that is based on all records, while no tag moves.</summary>
    public async Task<T> ChangeAsync<T>(Func<IReadOnlyList<Image>, Task<T>> changeAsync, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            ListImagesResponse all = await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct);
            return await changeAsync(all.Images);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Adds the record that keeps an image after it has lost this tag, and returns that record.</summary>
    public async Task<Image> KeepUntaggedAsync(Image tagged, CancellationToken ct)
    {
        ImageReference name = ImageNames.Parse(tagged.Name)!;
        Image untagged = new() { Name = $"{name.Domain}/{name.Path}@{tagged.Target.Digest}", Target = tagged.Target };

        // Without its tag, an image that was built or loaded here is treated like a copy from another node.
        bool isFromRegistry = ImageInstaller.OriginOf(tagged) == ImageOrigin.Registry;
        ImageOrigin origin = isFromRegistry ? ImageOrigin.Registry : ImageOrigin.Node;
        untagged.Labels[ImageInstaller.OriginLabel] = origin.ToString();
        untagged.Labels[UntaggedLabel] = "true";
        await WriteAsync(untagged, ct);
        return untagged;
    }

    public void Dispose() => _turn.Dispose();

    private async Task<Image> MoveTagAsync(IReadOnlyList<Image> all, Image image, CancellationToken ct)
    {
        Image? replaced = all.FirstOrDefault(old => old.Name == image.Name && old.Target.Digest != image.Target.Digest);
        bool isLastRecord = replaced is not null && all.Count(old => old.Target.Digest == replaced.Target.Digest) == 1;
        if (isLastRecord && cluster.IsInCluster())
        {
            await KeepUntaggedAsync(replaced!, ct);
        }

        await WriteAsync(image, ct);

        // The image has a tag again.
        foreach (Image old in all.Where(old => old.Target.Digest == image.Target.Digest))
        {
            if (old.Labels.ContainsKey(UntaggedLabel))
            {
                await DeleteAsync(old, ct);
            }
        }

        return image;
    }

    private async Task WriteAsync(Image image, CancellationToken ct)
    {
        try
        {
            await client.Images.CreateAsync(new CreateImageRequest { Image = image }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            FieldMask fields = new() { Paths = { "target", "labels" } };
            UpdateImageRequest update = new() { Image = image, UpdateMask = fields };
            await client.Images.UpdateAsync(update, cancellationToken: ct);
        }
    }

    private async Task DeleteAsync(Image image, CancellationToken ct)
    {
        try
        {
            await client.Images.DeleteAsync(new DeleteImageRequest { Name = image.Name }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The record has just been pruned.
        }
    }
}

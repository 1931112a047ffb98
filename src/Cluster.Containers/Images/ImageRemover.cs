using Cluster.Containers.Containerd;
using Cluster.Containers.Runtime;
using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Images;
using Cluster.Model.Parsing;
using Grpc.Core;

namespace Cluster.Containers.Images;

/// <summary>
/// Removes images from this node. The content that a container uses is kept until the container is removed, and
/// an image that the cluster needs is kept as long as it does.
/// </summary>
internal sealed class ImageRemover(ContainerdClient client, ImageRecords records, ImageNeedsReader cluster, Func<IEnumerable<ContainerNeeds>> needs)
{
    /// <param name="wanted">A name or an id prefix.</param>
    /// <param name="force">Removes the image even if a container uses it.</param>
    /// <param name="ct">Cancels the operation.</param>
    public Task<IReadOnlyList<string>> RemoveAsync(string wanted, bool force, CancellationToken ct) =>
        GuardAsync(() => records.ChangeAsync(images => RemoveAsync(images, wanted, force, ct), ct), ct);

    private async Task<IReadOnlyList<string>> RemoveAsync(IReadOnlyList<Image> images, string wanted, bool force, CancellationToken ct)
    {
        IReadOnlyList<Image> found = ImageSearch.Find(images, wanted);
        if (found.Count == 0) throw ImageSearch.Missing(wanted);
        if (found.Any(IsNamed)) found = [.. found.Where(IsNamed)];
        if (!force && found.Count > 1)
        {
            string names = string.Join(", ", found.Select(image => ImageNames.Familiar(image.Name)));
            throw new RuntimeException($"{wanted} has several names ({names}): give one of them, or --force for all", IsTemporary: false);
        }

        HashSet<string> used = UsesOf(await client.ListRemainingContainersAsync(ct), needs());
        bool hasOtherName = images.Any(image => IsNamed(image) && image.Name != found[0].Name && image.Target.Digest == found[0].Target.Digest);
        if (!force && (used.Contains(found[0].Name) || (used.Contains(found[0].Target.Digest) && !hasOtherName)))
            throw new RuntimeException($"a container on this node uses {wanted}: --force removes the name anyway", IsTemporary: false);

        ImageNeeds ofCluster = await cluster.ReadAsync(images, ct);
        List<Image> all = [.. images];
        foreach (Image tag in ofCluster.CheckRemoval(images, WithTheirIds(images, found).Gone, force))
            all.Add(await records.KeepUntaggedAsync(tag, ct));
        return await RemoveAsync(all, found, used, ct);
    }

    /// <summary>Removes images that no container uses and the cluster does not need.</summary>
    /// <param name="all">Also removes named images from archives, which would have to be loaded again.</param>
    /// <param name="meant">The candidates' names, in familiar form.</param>
    /// <param name="ct">Cancels the operation.</param>
    public Task<IReadOnlyList<string>> PruneAsync(bool all, HashSet<string> meant, CancellationToken ct) => GuardAsync(async () =>
    {
        ILookup<bool, Image> byUse = await ByUseAsync(ct);
        Image[] unused = [.. byUse[false].Where(image => meant.Contains(ImageNames.Familiar(image.Name))
            && (all || !IsNamed(image) || ImageInstaller.OriginOf(image) != ImageOrigin.Archive))];
        if (unused.Length == 0) return [];

        Image[] images = [.. byUse[false], .. byUse[true]];
        ImageNeeds ofCluster = await cluster.ReadAsync(images, ct);
        HashSet<string> used = [.. byUse[true].Select(static image => image.Target.Digest)];
        IReadOnlyList<string> removed = await RemoveAsync(images, [.. unused.Where(ofCluster.MayDelete)], used, ct);
        int inDoubt = unused.Count(ofCluster.IsInDoubt);
        if (inDoubt == 0) return removed;
        throw new RuntimeException(
            $"{inDoubt} of {unused.Length} unused images were kept, because services may need them and {ofCluster.Doubt}: "
                + "try again later, or remove an image with 'cluster image rm --force ID'",
            IsTemporary: false);
    }, ct);

    /// <summary>Groups the images by whether a container uses them.</summary>
    public async Task<ILookup<bool, Image>> ByUseAsync(CancellationToken ct)
    {
        IReadOnlyList<Image> images = await ListAsync(ct);
        HashSet<string> used = UsesOf(await client.ListContainersAsync(ct), needs());
        return images.ToLookup(image => used.Contains(image.Name) || used.Contains(image.Target.Digest));
    }

    /// <summary>Returns the names or digests by which containers refer to their images.</summary>
    internal static HashSet<string> UsesOf(IEnumerable<Container> containers, IEnumerable<ContainerNeeds> needs) =>
    [
        .. containers.SelectMany(static container => container.Labels
            .Where(static label => label.Key.StartsWith(ContainerLabels.Image, StringComparison.Ordinal)).Select(static label => label.Value)
            .Prepend(container.Image)).Concat(needs.SelectMany(static need => need.Images)).Select(ImageReference.KeyOf),
    ];

    private async Task<IReadOnlyList<Image>> ListAsync(CancellationToken ct) =>
        (await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct)).Images;

    /// <summary>
    /// An image that loses its last name is removed, although its id could still identify it. The last removal waits
    /// until containerd has collected the unreferenced content.
    /// </summary>
    /// <param name="images">All images.</param>
    /// <param name="unwanted">The images to remove.</param>
    /// <param name="used">The digests of images that containers use; these remain as long as the containers do.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task<IReadOnlyList<string>> RemoveAsync(
        IEnumerable<Image> images, IReadOnlyList<Image> unwanted, HashSet<string> used, CancellationToken ct)
    {
        (IReadOnlyList<Image> gone, IReadOnlyList<string> ids) = WithTheirIds(images, unwanted);
        for (int i = 0; i < gone.Count; i++)
            await client.Images.DeleteAsync(new DeleteImageRequest { Name = gone[i].Name, Sync = i + 1 == gone.Count }, cancellationToken: ct);
        return
        [
            .. gone.Where(IsNamed).Select(static image => ImageNames.Familiar(image.Name)),
            .. ids.Where(id => !used.Contains(id)),
        ];
    }

    private static bool IsNamed(Image image) => !ImageNames.IsId(image.Name);

    /// <summary>Returns the records to remove, and the ids that are then left without a name.</summary>
    internal static (IReadOnlyList<Image> Gone, IReadOnlyList<string> Ids) WithTheirIds(IEnumerable<Image> images, IReadOnlyList<Image> unwanted)
    {
        Image[] others = [.. images.Except(unwanted)];
        HashSet<string> kept = [.. others.Where(IsNamed).Select(static image => image.Target.Digest)];
        string[] ids = [.. unwanted.Select(static image => image.Target.Digest).Distinct().Where(id => !kept.Contains(id))];
        return ([.. unwanted, .. others.Where(image => ids.Contains(image.Target.Digest))], ids);
    }

    private static async Task<T> GuardAsync<T>(Func<Task<T>> work, CancellationToken ct)
    {
        try
        {
            return await work();
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("remove images", e);
        }
    }
}

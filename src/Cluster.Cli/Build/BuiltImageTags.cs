using Cluster.Api.V1;
using Cluster.Cli.Images;
using Cluster.Cli.Revisions;
using Grpc.Core;

namespace Cluster.Cli.Build;

/// <summary>
/// A node deletes an image that has lost its last name, and no registry has the images that a stack has built. So each
/// of them gets a second tag, <c>STACK-ID</c>, which keeps it on this manager for as long as a rollback can return to
/// it.
/// </summary>
internal static class BuiltImageTags
{
    /// <param name="image">The image's name with its digest.</param>
    public static async Task AddAsync(DaemonConnection daemon, string stack, string image, CancellationToken ct)
    {
        ImageReference built = ImageReference.Parse(image).Value;
        TagImageRequest request = new()
        {
            Reference = $"{built.FamiliarName}:{built.Tag}",
            Name = $"{built.FamiliarName}:{TagOf(stack, built.Digest!)}",
        };
        await daemon.CallAsync(() => daemon.Images.TagImageAsync(request, daemon.Soon(ct)));
    }

    /// <summary>Removes the tags of images that neither a revision of the stack nor any service names.</summary>
    public static async Task RemoveUnusedAsync(DaemonConnection daemon, Stack stack, CancellationToken ct)
    {
        ListImagesResponse all = await daemon.CallAsync(() => daemon.Images.ListImagesAsync(new(), daemon.Soon(ct)));
        RevisionList history = await daemon.ListRevisionsAsync(stack.Id, ct);
        HashSet<string> used =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel())
                .SelectMany(static service => new[] { service.Spec, service.PreviousSpec ?? service.Spec })
                .Concat(history.Revisions.SelectMany(static revision => revision.Services))
                .SelectMany(static spec => spec.Container.Images()).Select(ImageReference.KeyOf),
        ];
        foreach (Image image in all.Images.Where(image => !used.Contains(image.Digest)))
        {
            if (!image.Reference.EndsWith($":{TagOf(stack.Name, image.Digest)}", StringComparison.Ordinal)) continue;
            RemoveImageRequest request = new() { Reference = image.Reference };
            try
            {
                await daemon.CallAsync(() => daemon.Images.RemoveImageAsync(request, daemon.Soon(ct)));
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.NotFound)
            {
                // A container still uses the image, or somebody has removed it. The next build tries again.
            }
        }
    }

    private static string TagOf(string stack, string digest) => $"{stack}-{ImageId.Short(digest)}";
}

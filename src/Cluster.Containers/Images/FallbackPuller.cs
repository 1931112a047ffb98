using Cluster.Containers.Registries;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>
/// Pulls an image, and turns to the other nodes if its registry fails for any reason. That needs a digest, against
/// which all content is verified. Layers that the registry has already sent are not transferred again.
/// </summary>
internal sealed class FallbackPuller(ImagePuller puller)
{
    /// <returns>The digest that the image's name resolves to.</returns>
    public async Task<string> PullAsync(ImageReference image, PullMeter meter, CancellationToken ct)
    {
        try
        {
            return await puller.PullAsync(image, meter, ct);
        }
        catch (Exception e) when (image.Digest is not null && IsFailureOfSource(e) && !ct.IsCancellationRequested)
        {
            if (await TryPeersAsync(image, meter, ct) is { } digest)
            {
                return digest;
            }

            // The registry's error says what to fix.
            throw;
        }
    }

    private async Task<string?> TryPeersAsync(ImageReference image, PullMeter meter, CancellationToken ct)
    {
        if (puller.ClusterImages is not { } cluster)
        {
            return null;
        }

        // The first request to the nodes may have failed only for a moment. Taken for a registry's, an image that was
        // built or loaded would not count as a second copy.
        foreach (PeerSource source in (PeerSource[])[new(cluster), new(cluster) { IsFallback = true }])
        {
            try
            {
                return await puller.PullFromAsync(source, image, meter, ct);
            }
            catch (Exception e) when (IsFailureOfSource(e))
            {
                // The next source may have it.
            }
        }

        return null;
    }

    private static bool IsFailureOfSource(Exception e) =>
        e is RegistryException or ImageFormatException or RuntimeException or IOException or HttpRequestException;
}

namespace Cluster.Containers.Images;

/// <summary>
/// Caches images by the digest of their target. The digest determines the whole image, so no entry can be stale.
/// Bounded and thread-safe.
/// </summary>
internal sealed class ImageCache(ImageReader reader)
{
    private const int Capacity = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ImageLayers> _images = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = new();

    public async Task<ImageLayers> ReadAsync(string digest, CancellationToken ct)
    {
        if (Get(digest) is { } known) return known;
        (ImageLayers image, _) = await reader.ReadAsync(digest, ct);
        Put(digest, image);
        return image;
    }

    private ImageLayers? Get(string digest)
    {
        lock (_lock) return _images.GetValueOrDefault(digest);
    }

    private void Put(string digest, ImageLayers image)
    {
        lock (_lock)
        {
            if (!_images.TryAdd(digest, image)) return;
            _order.Enqueue(digest);
            if (_order.Count > Capacity) _images.Remove(_order.Dequeue());
        }
    }
}

using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Images;

/// <summary>
/// Lists the images that other nodes can pull from this one, as reported to the managers. Images from a registry are
/// left out, and a copy of another node's image is listed by digest only.
/// </summary>
public sealed class KnownImages(IImageStore store, TimeProvider time)
{
    /// <summary>
    /// The maximum total length of names and digests, in characters: the managers store the list for every node.
    /// </summary>
    private const int MaxLength = 8 * 1024;

    /// <summary>Nobody tells of what another program does to containerd's images.</summary>
    private static readonly TimeSpan LongestKept = TimeSpan.FromMinutes(1);

    private ValueList<string> _last = [];
    private long _listedAt;
    private volatile bool _isStale = true;

    /// <summary>Makes the next call ask the store. Thread-safe.</summary>
    public void Forget() => _isStale = true;

    /// <summary>Returns the previous list if the images cannot be listed.</summary>
    public async Task<ValueList<string>> ListAsync(CancellationToken ct)
    {
        if (!_isStale && time.GetElapsedTime(_listedAt) < LongestKept) return _last;
        (_isStale, _listedAt) = (false, time.GetTimestamp());
        try
        {
            return _last = KeysOf(await store.ListAsync(ct));
        }
        catch (Exception e)
        {
            Forget();
            if (e is RuntimeException) return _last;
            throw;
        }
    }

    internal static ValueList<string> KeysOf(IReadOnlyList<ImageInfo> images)
    {
        SortedSet<string> keys = new(StringComparer.Ordinal);
        int length = 0;
        IEnumerable<ImageInfo> newest = images
            .Where(image => image.Origin != ImageOrigin.Registry)
            .OrderBy(image => image.Origin) // what came from an archive first: others have copies of the rest
            .ThenByDescending(image => image.CreatedAt)
            .ThenBy(image => image.Reference, StringComparer.Ordinal);
        foreach (ImageInfo image in newest)
        {
            string name = ImageReference.KeyOf(image.Reference);
            length += name.Length + image.Digest.Length;
            if (length > MaxLength) break;
            if (image.Origin == ImageOrigin.Archive) keys.Add(name);
            keys.Add(image.Digest);
        }

        return keys.ToValueList();
    }
}

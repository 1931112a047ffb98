using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Cache;

/// <summary>A response as the task has sent it, before compression and CORS. Immutable.</summary>
internal sealed record CachedResponse(int Status, IHeaderDictionary Headers, TimeSpan Lifetime, TimeSpan FirstAge)
{
    private const int ObjectBytes = 128;

    /// <summary>The timestamp of its request.</summary>
    public long RequestedAt { get; init; }

    /// <summary>See <see cref="CachePolicy.VariantOf"/>.</summary>
    public string Variant { get; init; } = "";

    public string[] Vary { get; } = CachePolicy.VaryOf(Headers);

    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>An estimate of the memory that it takes.</summary>
    public long Bytes =>
        Body.Length
        + (4 * ObjectBytes)
        + Headers.Sum(static header =>
            ObjectBytes + (sizeof(char) * (header.Key.Length + header.Value.ToString().Length))
        );
}

using Cluster.Proxy.Routing;
using Microsoft.Extensions.Caching.Memory;

namespace Cluster.Proxy.Cache;

/// <summary>The stored responses of all routes. When it is full, the least recently used ones go. Thread-safe.</summary>
internal sealed class ResponseCache : IDisposable
{
    public const int MaxBodyBytes = 2 << 20;

    private const int MaxBytes = 64 << 20;
    private const int MaxVariants = 8;
    private const int ChangeCounters = 1024;

    private readonly MemoryCache _entries = new(new MemoryCacheOptions { SizeLimit = MaxBytes });
    private readonly Lock _lock = new();

    /// <summary>Counts the invalidations of URLs, by their hash.</summary>
    private readonly int[] _changes = new int[ChangeCounters];
    private long _reserved;

    public CachedResponse[] Find(CacheKey key) => _entries.Get<CachedResponse[]>(key) ?? [];

    public int VersionOf(CacheKey key) => Volatile.Read(ref ChangesOf(key));

    /// <summary>Stores a response, unless its URL was invalidated after <see cref="VersionOf"/>.</summary>
    public void Add(CacheKey key, int version, CachedResponse response)
    {
        lock (_lock)
        {
            if (VersionOf(key) != version)
            {
                return;
            }

            CachedResponse[] variants =
            [
                response,
                .. Find(key).Where(other => other.Variant != response.Variant).Take(MaxVariants - 1),
            ];
            long bytes = variants.Sum(static variant => variant.Bytes) + (sizeof(char) * key.Url.Length);
            _entries.Set(
                key,
                variants,
                new MemoryCacheEntryOptions { Size = bytes, AbsoluteExpirationRelativeToNow = response.Lifetime }
            );
        }
    }

    public void Invalidate(CacheKey key)
    {
        lock (_lock)
        {
            ChangesOf(key)++;
            _entries.Remove(key);
        }
    }

    /// <summary>Bounds the memory of bodies that are still arriving, however many slow clients there are.</summary>
    public bool TryReserve(long bytes)
    {
        if (Interlocked.Add(ref _reserved, bytes) <= MaxBytes / 2)
        {
            return true;
        }

        Release(bytes);
        return false;
    }

    public void Release(long bytes) => Interlocked.Add(ref _reserved, -bytes);

    public void Dispose() => _entries.Dispose();

    private ref int ChangesOf(CacheKey key) => ref _changes[(uint)key.GetHashCode() % ChangeCounters];
}

/// <summary>A changed route, and a service that has lost a task, begin with an empty cache.</summary>
internal sealed record CacheKey(LiveRoute Route, int Generation, string Url);

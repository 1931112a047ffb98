namespace Cluster.Proxy.Routing;

/// <summary>
/// Remembers which URLs a service has responded to recently, in constant memory. A newer URL may displace an older one.
/// Thread-safe.
/// </summary>
internal sealed class AnsweredTargets
{
    /// <summary>A power of two.</summary>
    private const int Capacity = 1024;

    private readonly int[] _hashes = new int[Capacity];

    public void Add(string target)
    {
        int hash = HashOf(target);

        // Most requests repeat a URL. Reading first keeps the cache line shared between CPUs.
        if (_hashes[IndexOf(hash)] != hash)
        {
            _hashes[IndexOf(hash)] = hash;
        }
    }

    public bool Contains(string target)
    {
        int hash = HashOf(target);
        return _hashes[IndexOf(hash)] == hash;
    }

    /// <summary>Never 0, which marks an empty entry. String hashes are randomized, so clients cannot aim at one.</summary>
    private static int HashOf(string target) => target.GetHashCode(StringComparison.Ordinal) | int.MinValue;

    private static int IndexOf(int hash) => hash & (Capacity - 1);
}

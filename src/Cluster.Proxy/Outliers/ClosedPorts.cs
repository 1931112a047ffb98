using System.Collections.Immutable;

namespace Cluster.Proxy.Outliers;

/// <summary>The ports of one task to which the latest connection has failed. Thread-safe.</summary>
internal sealed class ClosedPorts(TimeProvider time)
{
    /// <summary>A failure is forgotten after this time, unless another one confirms it.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private ImmutableDictionary<int, long> _failedAt = ImmutableDictionary<int, long>.Empty;

    public bool Contains(int port) =>
        !_failedAt.IsEmpty && _failedAt.TryGetValue(port, out long at) && time.GetElapsedTime(at) < MaxAge;

    public void Add(int port) =>
        ImmutableInterlocked.Update(ref _failedAt, known => known.SetItem(port, time.GetTimestamp()));

    public void Remove(int port) => ImmutableInterlocked.TryRemove(ref _failedAt, port, out _);
}

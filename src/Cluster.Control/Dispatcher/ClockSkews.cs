namespace Cluster.Control.Dispatcher;

/// <summary>
/// Estimates the skew of each node's wall clock against the leader's, from samples sent with heartbeats. A delayed
/// message makes a clock look slow, never fast, so the highest recent sample is used. One owner calls it on one thread.
/// </summary>
public sealed class ClockSkews
{
    private const int MaxSamples = 10;
    private const int MinSamples = 5;

    /// <summary>A smaller difference is not worth updating the node record.</summary>
    private static readonly TimeSpan Resolution = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Unit = TimeSpan.FromMilliseconds(10);

    /// <summary>No two valid clocks differ by more than this, but a node can report any value.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromTicks(DateTime.MaxValue.Ticks);

    /// <summary>A skew of this size or more disturbs certificates and logs, and misleads users.</summary>
    public static readonly TimeSpan Alarming = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeId, Queue<TimeSpan>> _samples = [];

    /// <summary>
    /// Returns the skew to store in the node record, or null if the stored one is right or there are too few samples.
    /// </summary>
    public TimeSpan? Heard(NodeId node, TimeSpan sample, TimeSpan stored)
    {
        if (!_samples.TryGetValue(node, out Queue<TimeSpan>? samples)) _samples[node] = samples = new(MaxSamples);
        if (samples.Count == MaxSamples) samples.Dequeue();
        samples.Enqueue(sample > Longest ? Longest : sample < -Longest ? -Longest : sample);
        if (samples.Count < MinSamples) return null;
        TimeSpan highest = samples.Max();
        return (highest - stored).Duration() < Resolution ? null : new TimeSpan(highest.Ticks / Unit.Ticks * Unit.Ticks);
    }

    public void Forget(NodeId node) => _samples.Remove(node);
}

using System.Collections;

namespace Cluster.Benchmarks.Fleet;

/// <summary>How the endpoint of one healthy task spreads over the nodes. Thread-safe.</summary>
/// <param name="isForEveryNode">Whether the task is behind a published port or a route. Otherwise only the nodes of
/// its overlay get the endpoint.</param>
internal sealed class EndpointSpread(TimeSpan healthyAt, bool isForEveryNode, int nodes)
{
    private readonly Lock _lock = new();
    private readonly BitArray _reached = new(nodes);
    private int _count;

    public TimeSpan HealthyAt => healthyAt;

    public bool IsForEveryNode => isForEveryNode;

    /// <summary>The time until the last node so far had the endpoint.</summary>
    public TimeSpan Duration { get; private set; }

    public bool IsComplete => isForEveryNode ? _count == nodes : _count > 0;

    public void Reached(int node, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_reached[node])
            {
                _reached[node] = true;
                _count++;
                Duration = now - healthyAt;
            }
        }
    }
}

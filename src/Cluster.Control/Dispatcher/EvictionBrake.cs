namespace Cluster.Control.Dispatcher;

/// <summary>
/// Spreads out the replacement of tasks when most nodes fall silent at once. The fault is then probably near the
/// managers: the tasks still serve, and their replacements would overload the few other nodes. The share and the rate
/// are those of Kubernetes' node controller, which however stops altogether in a small cluster.
/// </summary>
internal sealed class EvictionBrake
{
    private const double SilentShare = 0.55;
    private const int MinSilentNodes = 3;
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(10);

    /// <summary>The last node has its turn after this time, however many there are.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(5);

    private ClusterTime _lastTurn;
    private TimeSpan _interval;

    public bool IsOn => _interval > TimeSpan.Zero;

    /// <summary>Called before nodes are marked as down. Nodes that went down earlier do not count.</summary>
    public void Measure(StoreView view, NodeHeartbeats heartbeats, ClusterTime now)
    {
        TimeSpan recently = Heartbeats.TimeoutFor(heartbeats.HeartbeatPeriod);
        int total = 0;
        int silent = 0;
        foreach (NodeRecord node in view.Nodes.Where(static node => !node.Status.HasLeft))
        {
            bool isDown = node.Status.State == NodeState.Down;
            if (isDown && now - node.Status.Since > recently)
            {
                continue;
            }

            total++;
            if (isDown || heartbeats.IsLate(node.Id, now))
            {
                silent++;
            }
        }

        bool areMost = silent >= MinSilentNodes && silent > SilentShare * total;
        bool canBeStored = view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };
        _interval =
            areMost && canBeStored
                ? TimeSpan.FromTicks(Math.Min(MaxInterval.Ticks, MaxDelay.Ticks / silent))
                : TimeSpan.Zero;
    }

    /// <summary>Returns the next node's <see cref="NodeStatus.EvictAfter"/>.</summary>
    public ClusterTime TakeTurn(ClusterTime now)
    {
        if (!IsOn)
        {
            return default;
        }

        ClusterTime next = ClusterTime.Later(_lastTurn, now) + _interval;
        _lastTurn = next < now + MaxDelay ? next : now + MaxDelay;
        return _lastTurn;
    }
}

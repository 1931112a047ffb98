namespace Cluster.Control.Dispatcher;

/// <summary>
/// Delays the replacement of a silent node's tasks while they probably still serve. A node whose kernel answers probes
/// may only be restarting its daemon. When most nodes fall silent at once, the fault is probably near the managers, and
/// the replacements would overload the few other nodes, so they take turns. The share and the rate are those of
/// Kubernetes' node controller, which however stops altogether in a small cluster.
/// </summary>
internal sealed class EvictionBrake
{
    private const double SilentShare = 0.55;
    private const int MinSilentNodes = 3;
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(10);

    /// <summary>The last node has its turn after this time, however many there are.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(5);

    /// <summary>A node that answers probes gets two more heartbeat timeouts, but at most this.</summary>
    private static readonly TimeSpan MaxGrace = TimeSpan.FromSeconds(30);

    private ClusterTime _lastTurn;
    private TimeSpan _grace;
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
        _grace = canBeStored ? TimeSpan.FromTicks(Math.Min(MaxGrace.Ticks, 2 * recently.Ticks)) : TimeSpan.Zero;
        _interval =
            areMost && canBeStored
                ? TimeSpan.FromTicks(Math.Min(MaxInterval.Ticks, MaxDelay.Ticks / silent))
                : TimeSpan.Zero;
    }

    /// <summary>Returns the next node's <see cref="NodeStatus.EvictAfter"/>.</summary>
    public ClusterTime TakeTurn(ClusterTime now, bool answersProbes)
    {
        ClusterTime earliest = answersProbes ? now + _grace : now;
        if (!IsOn)
        {
            return earliest > now ? earliest : default;
        }

        ClusterTime turn = ClusterTime.Later(_lastTurn, now) + _interval;
        ClusterTime next = ClusterTime.Later(turn, earliest);
        _lastTurn = next < now + MaxDelay ? next : now + MaxDelay;
        return _lastTurn;
    }
}

using Cluster.Control.Dispatcher;
using Cluster.Model.Addresses;
using Cluster.Model.Doctor;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Paths;
using NodeState = Cluster.Model.States.NodeState;

namespace Cluster.Manager.Doctor;

/// <summary>The findings about a node that only a manager can make. Pure.</summary>
internal static class NodeVerdicts
{
    private const int MaxNames = 6;

    private static readonly TimeSpan FailingSkew = TimeSpan.FromMinutes(1);

    /// <param name="node">A node that has not been checked.</param>
    /// <param name="isOlder">Whether it responded that it does not know the checks.</param>
    public static Finding NotChecked(NodeRecord node, bool isOlder)
    {
        if (node.Status.HasLeft)
        {
            return Finding.Warning(
                Checks.Node,
                "not checked: the node has left the cluster",
                $"run 'cluster node rm {node.Name}'"
            );
        }

        if (isOlder)
        {
            return Finding.Failure(
                Checks.Version,
                $"not checked: the node runs the older version {node.Description.EngineVersion}",
                "upgrade the node"
            );
        }

        return Finding.Failure(
            Checks.Node,
            node.Status.State == NodeState.Ready
                ? "not checked: the node did not respond"
                : "not checked: the node is down",
            "start the machine, and run 'cluster doctor' on it"
        );
    }

    /// <summary>For a node that has not been checked, and that answers only the small probes of its peers.</summary>
    public static Finding BehindSmallMtu(int lostBytes) =>
        Finding.Failure(
            Checks.Mtu,
            $"not checked: small packets reach this node, but those of {lostBytes} bytes are lost, so its path has a smaller MTU",
            "raise the MTU of the path, or lower that of the nodes' network devices and restart clusterd; 'ping -M do -s SIZE' measures it"
        );

    /// <summary>
    /// The node has read its clock after the question left and before the response arrived, which limits its skew on
    /// both sides. Only the part of the skew that no delay can explain is reported.
    /// </summary>
    /// <param name="answer">Has the node's times.</param>
    /// <param name="askedAtTicks">The leader's time before the question left.</param>
    /// <param name="answeredAtTicks">The leader's time after the response arrived.</param>
    public static Finding? CheckClock(V1.CheckAnswer answer, long askedAtTicks, long answeredAtTicks)
    {
        long minAhead = Math.Clamp(answer.AnsweredAtTicks, 0, DateTime.MaxValue.Ticks) - answeredAtTicks;
        long minBehind = askedAtTicks - Math.Clamp(answer.ReceivedAtTicks, 0, DateTime.MaxValue.Ticks);
        TimeSpan skew = new(Math.Max(minAhead, minBehind));
        if (skew < ClockSkews.Alarming)
        {
            return null;
        }

        string amount = GoDuration.Format(TimeSpan.FromSeconds(Math.Round(skew.TotalSeconds)));
        return new Finding(
            Checks.Clock,
            IsFailure: skew >= FailingSkew,
            $"the clock is {amount} {(minAhead > minBehind ? "ahead of" : "behind")} the leader's",
            "synchronize the clocks of this node and the leader: 'timedatectl set-ntp true'"
        );
    }

    /// <summary>Finds the networks whose containers cannot reach some of the hosts around the node.</summary>
    /// <param name="node">The node.</param>
    /// <param name="networks">The cluster's networks. The ingress network hides only the addresses of its tasks.</param>
    /// <param name="hasDefaultPools">If somebody has chosen the pools or the subnet, only the node's routes count.</param>
    public static Finding? CheckSubnets(NodeRecord node, IEnumerable<NetworkRecord> networks, bool hasDefaultPools)
    {
        Subnet[] routed = [.. node.Description.RoutedSubnets];
        Subnet[] around = hasDefaultPools ? [.. CloudNetworks.Around(node), .. routed] : routed;
        (NetworkRecord Network, Subnet Hidden)[] overlaps =
        [
            .. from network in networks
            where !network.IsIngress
            from hidden in network.Spec.Subnet.IsNone ? around : routed
            where hidden.Overlaps(network.Subnet)
            select (network, hidden),
        ];
        if (overlaps.Length == 0)
        {
            return null;
        }

        string names = List(overlaps.Select(static one => $"{one.Network.Spec.Name} ({one.Network.Subnet})"));
        string ranges = List(overlaps.Select(static one => one.Hidden.ToString()));
        return Finding.Warning(
            Checks.Subnet,
            $"this node is in or near {ranges}, and containers on {names} cannot reach hosts there in their network's subnet",
            "if they need such hosts, remove the network and create it again, with another --subnet or none"
        );
    }

    /// <summary>Encrypted networks have a path of their own, which the nodes on them probe all the time.</summary>
    /// <param name="report">The node's report on its paths.</param>
    /// <param name="peers">The nodes that should respond.</param>
    public static Finding? CheckEncryptedNetworks(PathReport report, IEnumerable<NodeRecord> peers)
    {
        IEnumerable<NodeId> broken = report
            .Paths.Where(static path => path is { IsOfEncryptedNetworks: true, State: > PathState.Lossy })
            .Select(static path => path.Peer);
        string names = List(peers.IntersectBy(broken, static peer => peer.Id).Select(static peer => peer.Name));
        if (names.Length == 0)
        {
            return null;
        }

        return Finding.Failure(
            Checks.Overlay,
            $"on encrypted networks, full-size packets do not pass between this node and {names}",
            $"run 'sudo cluster firewall allow' on these nodes, or allow IPv6 on the devices {NodeDevices.EncryptedPrefix}* "
                + "in their firewalls; on a path with an MTU below 1340, also allow fragments"
        );
    }

    /// <summary>Returns the first few names, sorted.</summary>
    public static string List(IEnumerable<string> all)
    {
        string[] names = [.. all.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        string more = names.Length > MaxNames ? $" and {names.Length - MaxNames} more" : "";
        return string.Join(", ", names.Take(MaxNames)) + more;
    }

    /// <summary>For a node of a cluster with several nodes.</summary>
    public static Finding? CheckAddress(NodeRecord node, OverlayReach reach) =>
        reach.FindObstacle(node) is { } obstacle ? Finding.Failure(Checks.Port, obstacle.Cause, obstacle.Advice) : null;
}

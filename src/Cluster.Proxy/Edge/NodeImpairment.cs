using Cluster.Model.Paths;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Edge;

/// <summary>
/// What keeps a node from serving, and the rule that compares it with a peer. A node fails only for a peer that is not
/// isolated, a stale one only for a peer that is not stale either, and one that misses many sites only for a peer that
/// is not impaired at all. So not all nodes can fail. Pure.
/// </summary>
/// <param name="Paths">What clusterd has reported last.</param>
/// <param name="HasDaemon">Whether clusterd still reports. Otherwise paths and tasks may be out of date.</param>
/// <param name="FailingTasks">If it may be stale, some of the tasks that fail, as <c>SERVICE-ID/TASK-ID</c>.</param>
internal sealed record NodeImpairment(V1.ProxyPaths Paths, bool HasDaemon, IReadOnlyList<string> FailingTasks)
{
    public static readonly NodeImpairment Unknown = new(new(), HasDaemon: false, []);

    private const int MaxPeers = 32;
    private const int MaxTasks = 8;
    private const int Half = 50;

    /// <summary>By how many percentage points a peer's paths must be better.</summary>
    private const int MinDifference = 30;

    /// <summary>A service is impaired if one of this many tasks fails.</summary>
    private const int FailingOneIn = 4;

    public bool IsImpaired => IsIsolated || MissesManySites || FailingTasks.Count > 0;

    /// <summary>Whether nothing can make this node fail for a peer.</summary>
    public bool ReachesAllServices => !MayBeStale && !Paths.HasCutOffServices;

    /// <summary>Whether the node may have missed a deployment, for lack of its daemon or of the managers.</summary>
    public bool MayBeStale => !HasDaemon || Paths.RoutesToFailedTasks;

    private bool IsIsolated => HasDaemon && Paths.BrokenPercent > Half && Paths.HasCutOffServices;

    private bool MissesManySites => HasDaemon && Paths.MissesManySites;

    public static V1.ProxyPaths Summarize(NodePaths paths)
    {
        PeerPath[] peers = [.. paths.Peers.DistinctBy(static path => path.Peer)];
        int broken = paths.Peers.Where(static path => path.IsBroken).DistinctBy(static path => path.Peer).Count();
        bool isBlocked = paths.MeshObstacle is not null;
        return new()
        {
            BrokenPercent = isBlocked ? 100 : 100 * broken / Math.Max(peers.Length, 1),
            HasCutOffServices = isBlocked || !paths.CutOffServices.IsEmpty,
            BlockedByFirewall = isBlocked,
            MissesManySites = paths.MissesManySites,
            RoutesToFailedTasks = paths.RoutesToFailedTasks,
            Peers =
            {
                peers
                    .Where(static path => !path.Address.IsNone)
                    .Take(MaxPeers)
                    .Select(static path => path.Address.ToString()),
            },
        };
    }

    public static string[] FindFailingTasks(RouteMap map) =>
        [
            .. map
                .Routes.Where(static route => route.Spec.Servers is null)
                .SelectMany(FailingTasksOf)
                .Distinct()
                .Take(MaxTasks),
        ];

    /// <summary>Whether these routes have dropped one of a peer's failing tasks, and have a working one instead.</summary>
    public static bool HasReplacedAny(RouteMap map, IEnumerable<string> failingTasks) =>
        failingTasks
            .Take(MaxTasks)
            .Any(name =>
                name.Split('/') is [string service, string task]
                && map.Routes.Any(route => route.Tasks.ServiceId == service && ServesWithout(route, task))
            );

    /// <summary>Returns why the peer serves much better, or null if it does not.</summary>
    public string? CompareWith(PeerReport peer)
    {
        if (!IsImpaired || peer.BrokenPercent > Half)
        {
            return null;
        }

        if (FailingTasks.Count > 0 && peer.HasReplacedTask)
        {
            string cause = HasDaemon ? "the managers send no updates" : "clusterd does not respond";
            return $"{cause}, and the node still uses tasks that were replaced";
        }

        if (IsIsolated && Paths.BrokenPercent - peer.BrokenPercent >= MinDifference)
        {
            return Paths.BlockedByFirewall
                ? "a firewall of the node drops the traffic of containers"
                : "the node cannot reach the tasks of most other nodes";
        }

        return MissesManySites && peer.ReachesAllServices ? "the node cannot reach the tasks of many sites" : null;
    }

    private static IEnumerable<string> FailingTasksOf(LiveRoute route)
    {
        Backend[] failing = [.. route.Tasks.Tasks.Where(task => task.IsAvoided(route.Spec.Port))];
        return failing.Length * FailingOneIn >= route.Tasks.Count
            ? failing.Select(task => $"{route.Tasks.ServiceId}/{task.Id}")
            : [];
    }

    private static bool ServesWithout(LiveRoute route, string taskId)
    {
        IReadOnlyList<Backend> tasks = route.Spec.Servers is null ? route.Tasks.Tasks : [];
        return tasks.All(task => task.Id != taskId) && tasks.Any(task => !task.IsAvoided(route.Spec.Port));
    }
}

/// <summary>What a peer that has a daemon, and whose health port responds with 200, says about itself.</summary>
/// <param name="BrokenPercent">The share of its paths that are broken.</param>
/// <param name="HasReplacedTask">See <see cref="NodeImpairment.HasReplacedAny"/>.</param>
internal sealed record PeerReport(int BrokenPercent, bool HasReplacedTask)
{
    /// <inheritdoc cref="NodeImpairment.ReachesAllServices"/>
    public bool ReachesAllServices { get; init; }
}

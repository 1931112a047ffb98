using System.Collections.ObjectModel;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Members;
using Cluster.Model.Paths;

namespace Cluster.Agent.Paths;

/// <summary>
/// Probes a node's data paths, and decides from the results where its traffic goes. Deterministic, and used by one
/// thread at a time. Its only clock is <see cref="Tick"/>, so a node that is too busy to look at the answers blames
/// nobody.
/// </summary>
/// <param name="token">A random number, which only the probed nodes learn.</param>
/// <param name="send">Sends probes and reports.</param>
public sealed class PathMonitor(ulong token, PathSender send)
{
    public const int TicksPerSecond = 4;

    /// <summary>So many paths in doubt get further probes in one tick.</summary>
    private const int MaxDoubts = 32;

    /// <summary>How long a node may be down until its tasks are outdated. Its volumes fail over a little later.</summary>
    private const int TicksUntilOutdated = 20 * TicksPerSecond;

    private readonly ReadyTaskReporter _own = new();
    private OrderedDictionary<PathKey, ProbedPath> _paths = [];
    private NetworkTable _table = NetworkTable.Empty;
    private PathMtus _mtus;
    private IReadOnlyCollection<TaskId>? _ready;
    private IReadOnlyCollection<TaskId> _primaries = [];
    private bool _isMeshBlocked;
    private IReadOnlyDictionary<PathKey, PathState> _inherited = ReadOnlyDictionary<PathKey, PathState>.Empty;

    /// <summary>The number of the next tick.</summary>
    private long _now = 1;
    private bool _hasNews;

    /// <summary>For each node that is down and may still serve, the tick after which its tasks are outdated.</summary>
    private Dictionary<NodeId, long> _outdatedAfter = [];

    /// <summary>The verdict on each path.</summary>
    public ValueList<PeerPath> Peers =>
        [
            .. from path in _paths
            from node in path.Value.Nodes
            select new PeerPath(node.Id, node.Address, path.Value.Verdict.State)
            {
                IsOfEncryptedNetworks = path.Key.IsEncrypted,
                IsFlapping = path.Value.Verdict.IsFlapping,
                LossPercent =
                    path.Value.Verdict.State == PathState.Unreachable ? 100 : path.Value.Verdict.Small.LossPercent,
                Mtu = _mtus.Physical,
            },
        ];

    /// <summary>The tasks that the node's proxy has ejected.</summary>
    public IReadOnlySet<TaskId> EjectedTasks { get; set; } = ReadOnlySet<TaskId>.Empty;

    /// <summary>One of the <see cref="EjectedTasks"/> for each service, so that a large service crowds out no other.</summary>
    public ValueList<TaskId> ReportedEjections =>
        [
            .. _table
                .Tasks.Where(task => EjectedTasks.Contains(task.Id))
                .DistinctBy(static task => task.ServiceId)
                .Select(static task => task.Id),
        ];

    /// <summary>Takes the broken paths of an earlier process. They stay avoided until probes show that they work.</summary>
    public void Inherit(IReadOnlyDictionary<PathKey, PathState> broken) => _inherited = broken;

    /// <summary>Takes the managers' table.</summary>
    public void UseTable(NetworkTable table, PathMtus mtus)
    {
        if (table.NodeAddress != _table.NodeAddress)
            _paths.Clear();
        _table = table;
        _mtus = mtus;
        _outdatedAfter = table
            .Tasks.Where(static task => task.Absence == EndpointAbsence.ServesIfReachable)
            .Select(static task => task.NodeId)
            .Distinct()
            .ToDictionary(
                static node => node,
                node => _outdatedAfter.GetValueOrDefault(node, _now + TicksUntilOutdated)
            );
        ILookup<NetworkAddress, NodeEndpoint> nodes = table.Nodes.ToLookup(static node => node.Address);
        OrderedDictionary<PathKey, ProbedPath> paths = [];
        foreach ((PathKey key, List<ListedTask> tasks) in ProbeTargets.In(table))
        {
            // A machine that has joined again has two nodes, and nothing says whose version and key it has.
            NodeEndpoint[] there = [.. nodes[key.Peer]];
            bool isAmbiguous = there.Length > 1 || nodes[table.NodeAddress].Skip(1).Any();
            bool answers = there.Length > 0 && there.All(static node => node.AnswersProbes);
            answers &= !(key.IsEncrypted && isAmbiguous);
            if (!_paths.TryGetValue(key, out ProbedPath? path) || path.Answers != answers)
            {
                path = new ProbedPath(answers, new PathVerdict(_now), new PeerTasks());
                if (answers && _inherited.TryGetValue(key, out PathState state))
                    path.Verdict.Inherit(state);
            }

            path.Nodes = there;
            path.Tasks.UseListed(tasks, _now);
            paths.Add(key, path);
        }

        _paths = paths;
        _inherited = ReadOnlyDictionary<PathKey, PathState>.Empty;
        if (_isMeshBlocked)
            ReportOwnTasks();
    }

    /// <summary>Takes this node's ready tasks and primaries. The managers must not hear of a new one before this call.</summary>
    /// <returns>Whether <see cref="Decide"/> may have another result now.</returns>
    public bool UseReadyTasks(IReadOnlyCollection<TaskId> tasks, IReadOnlyCollection<TaskId> primaries)
    {
        _ready = tasks;
        _primaries = primaries;
        return ReportOwnTasks();
    }

    /// <summary>While the mesh cannot reach this node's tasks, those behind published ports and routes count as not ready.</summary>
    public void UseMeshState(bool isBlocked)
    {
        _isMeshBlocked = isBlocked;
        ReportOwnTasks();
    }

    public void Receive(PathKey from, PathMessage message)
    {
        if (message.Kind == PathMessageKind.Probe)
        {
            _own.Probed(from, message, _mtus);
            return;
        }

        if (message.Token != token || !_paths.TryGetValue(from, out ProbedPath? path))
            return;
        if (message.Kind == PathMessageKind.Report)
            _hasNews |= path.Tasks.UseReport(message);
        else
            (message.FullSize > 0 ? path.Verdict.Full : path.Verdict.Small).Answered(message.Tick, _now);
    }

    /// <summary>Judges and probes the paths. Call it after passing all waiting messages to <see cref="Receive"/>.</summary>
    /// <returns>Whether <see cref="Decide"/> may have another result now.</returns>
    public bool Tick()
    {
        _own.Send(_mtus, send);
        ProbeSchedule schedule = ProbeSchedule.For(_table.Nodes.Count, _mtus.Physical);
        bool hasNews = _hasNews || _outdatedAfter.ContainsValue(_now);
        int doubts = 0;
        foreach ((PathKey key, ProbedPath path) in _paths)
        {
            if (!path.Answers)
                continue;
            hasNews |= path.Verdict.Update(_now);
            long time = schedule.IsSpread ? _now + OffsetOf(key) : _now;
            bool isUrgent = path.Verdict.IsInDoubt(_now) && doubts++ < MaxDoubts;
            if (isUrgent || time % schedule.SmallTicks == 0)
                Probe(key, path, withFullSize: time % schedule.FullTicks == 0);
        }

        _now++;
        _hasNews = false;
        return hasNews;
    }

    /// <summary>Returns the managers' table without the tasks to avoid, and the services that the node is cut off from.</summary>
    public (NetworkTable Table, ValueList<ServiceId> CutOff) Decide() =>
        EndpointFilter.Apply(PrimaryRoles.Apply(_table, HasOtherRole, ReachOf), ReachOf);

    /// <summary>Whether the node is cut off from at least half of the services with a route or a published port.</summary>
    public bool MissesManySites(ValueList<ServiceId> cutOff)
    {
        if (cutOff.IsEmpty)
            return false;
        HashSet<ServiceId> sites =
        [
            .. _table.Tasks.Where(EndpointFilter.IsCandidate).Where(IsBehindMesh).Select(static task => task.ServiceId),
        ];
        return sites.Count > 0 && 2 * cutOff.Count(sites.Contains) >= sites.Count;
    }

    /// <summary>
    /// Whether a route forwards only to tasks that their nodes report as failed. If that lasts, the table may be out of date.
    /// </summary>
    /// <param name="decided">The result of <see cref="Decide"/>.</param>
    public bool RoutesToFailedTasks(NetworkTable decided)
    {
        HashSet<ServiceId> routed = [.. decided.Routes.Select(static service => service.Id)];
        return decided
            .Tasks.Where(task => task.TakesConnections && routed.Contains(task.ServiceId))
            .Any(task => ReachOf(task) == TaskReach.Failed);
    }

    /// <summary>Reports do not list standalone containers.</summary>
    private static bool IsReported(TaskEndpoint task) => !task.IsStandalone;

    private static bool IsBehindMesh(TaskEndpoint task) =>
        task.Addresses.Any(static address => address.NetworkId == NetworkRecord.IngressId);

    private bool ReportOwnTasks()
    {
        if (_ready is null)
            return false;
        if (!_isMeshBlocked)
            return _own.Use(_ready, _primaries);

        IEnumerable<TaskId> behindMesh = _table.Tasks.Where(IsBehindMesh).Select(static task => task.Id);
        return _own.Use([.. _ready.Except(behindMesh)], _primaries);
    }

    private uint OffsetOf(PathKey key) =>
        unchecked((uint)((((ulong)key.Peer.Value ^ token) * 0x9e3779b97f4a7c15) >> 32));

    private void Probe(PathKey key, ProbedPath path, bool withFullSize)
    {
        PathMessage probe = new(PathMessageKind.Probe, token, _now, path.Tasks.Digest, FullSize: 0);
        if (send(key, probe))
            path.Verdict.Small.Sent(_now);

        // TCP agrees on the smaller MTU of two nodes, so the path need not carry more.
        int size = Math.Min(_mtus.Of(key), path.Tasks.Mtu);
        bool isDue = withFullSize || path.Verdict.Full.IsOverdue(_now);
        if (isDue && size > 0 && send(key, probe with { FullSize = size }))
            path.Verdict.Full.Sent(_now);
    }

    private bool HasOtherRole(TaskEndpoint task)
    {
        if (task.NodeAddress == _table.NodeAddress)
            return _own.IsPrimary(task.Id) == (task.Role == MemberRole.Standby);
        return IsReportedOn(isEncrypted: false) || IsReportedOn(isEncrypted: true);

        bool IsReportedOn(bool isEncrypted) =>
            _paths.GetValueOrDefault(new PathKey(task.NodeAddress, isEncrypted))?.Tasks.HasOtherRole(task.Id) == true;
    }

    private TaskReach ReachOf(TaskEndpoint task)
    {
        TaskReach probed = ProbedReachOf(task);
        return probed <= TaskReach.Unknown && EjectedTasks.Contains(task.Id) ? TaskReach.Ejected : probed;
    }

    private TaskReach ProbedReachOf(TaskEndpoint task)
    {
        if (task.NodeAddress == _table.NodeAddress)
            return IsReported(task) && _own.HasFailed(task.Id) ? TaskReach.Failed : TaskReach.Good;

        TaskReach? plain = ReachOf(task, new PathKey(task.NodeAddress, IsEncrypted: false));
        TaskReach? encrypted = ReachOf(task, new PathKey(task.NodeAddress, IsEncrypted: true));
        TaskReach? worse = encrypted > plain ? encrypted : plain;
        TaskReach reach = worse ?? encrypted ?? TaskReach.Unknown;
        bool isOutdated = _now > _outdatedAfter.GetValueOrDefault(task.NodeId, long.MaxValue);
        return isOutdated && reach == TaskReach.Good ? TaskReach.Outdated : reach;
    }

    private TaskReach? ReachOf(TaskEndpoint task, PathKey key)
    {
        TaskReach? reach = _paths.GetValueOrDefault(key)?.ReachOf(task);
        if (reach != TaskReach.SmallPacketsOnly)
            return reach;

        // A network may have been given a small MTU because of this very path.
        bool sendsFullSize = _table
            .Networks.Where(network => network.Mtu == 0 || network.Mtu >= _mtus.Of(key))
            .Any(network => task.Addresses.Any(address => address.NetworkId == network.Id));
        return sendsFullSize ? reach : TaskReach.Good;
    }

    private sealed record ProbedPath(bool Answers, PathVerdict Verdict, PeerTasks Tasks)
    {
        public NodeEndpoint[] Nodes { get; set; } = [];

        /// <summary>Returns null if traffic to the task does not take this path.</summary>
        public TaskReach? ReachOf(TaskEndpoint task)
        {
            if (!Tasks.IsListed(task.Id))
                return null;
            TaskReach ofPath = Verdict switch
            {
                { IsRecovering: true } => TaskReach.Recovering,
                { State: PathState.Healthy } => TaskReach.Good,
                { State: PathState.Lossy } => TaskReach.Lossy,
                { State: PathState.DropsLargePackets } => TaskReach.SmallPacketsOnly,
                { State: PathState.Unreachable } => TaskReach.Unreachable,
                _ => TaskReach.Unknown,
            };
            bool hasFailed = IsReported(task) && Tasks.HasFailed(task.Id);
            return hasFailed && ofPath < TaskReach.Failed ? TaskReach.Failed : ofPath;
        }
    }
}

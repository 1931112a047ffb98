using System.Net.Sockets;
using System.Threading.Channels;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Network.FastPath;
using Cluster.Network.Mesh;
using Cluster.Network.Namespaces;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.Resets;

/// <summary>
/// Resets the connections to remote tasks that were replaced or have left the table, and those that reached a former
/// primary through its service. Used under the network driver's
/// lock. A failure is only logged, because it must not keep a table from being applied.
/// </summary>
internal sealed partial class ConnectionResets(
    NamespaceStore namespaces,
    RouteSocket routes,
    Func<FastPathInstaller?> fastPath,
    Func<IReadOnlyDictionary<TaskId, IPAddress>> bridgeAddresses,
    ILogger logger
)
{
    private static readonly TimeSpan TickPeriod = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _needsTick = Channel.CreateBounded<bool>(1);
    private readonly Departures _departures = new();
    private readonly Demotions _demotions = new();
    private readonly NamespaceResets _ofNode = new();
    private readonly Dictionary<TaskId, NamespaceResets> _ofTasks = [];
    private NetworkTable _table = NetworkTable.Empty;

    /// <summary>Tasks may have left while no daemon ran, so the next tick looks for peers that no table names.</summary>
    private bool _mayHaveMissedTables;

    private NetworkId? Ingress => _table.FindIngress()?.Id;

    /// <summary>Runs until cancelled, and sleeps while there is nothing to do.</summary>
    /// <param name="tick">Calls <see cref="TickAsync"/> under the lock.</param>
    public async Task RunAsync(Func<CancellationToken, Task> tick, TimeProvider time, CancellationToken ct)
    {
        while (await _needsTick.Reader.ReadAsync(ct))
        {
            await Task.Delay(TickPeriod, time, ct);
            await tick(ct);
        }
    }

    /// <summary>Must precede the application of the table, which deletes flows and lets new tasks be reached.</summary>
    public async Task FollowAsync(NetworkTable table)
    {
        bool beginsOrEnds = _table.Networks.IsEmpty != table.Networks.IsEmpty;
        _table = table;
        (HashSet<AttachedAddress> left, HashSet<AttachedAddress> reused) = _departures.Follow(table);
        if (beginsOrEnds)
        {
            _mayHaveMissedTables = true;
            OnNode(_ofNode.Clear);
            OnNode(() => AddUnknownMeshTasks(left));
        }

        // The mesh is about to forget these flows, so they cannot wait for the end of the grace period.
        OnNode(() => ResetInMesh(OrphanedFlows.TakeFromMesh(OnIngress(left))));
        await ResetAsync(reused, abrupt: reused);
        ScheduleTick();
    }

    /// <summary>Takes the table that this node applies, which also has what its own probes have found.</summary>
    public void FollowRoles(NetworkTable decided)
    {
        _demotions.Follow(decided);
        ScheduleTick();
    }

    public async Task TickAsync()
    {
        OnNode(_ofNode.Tick);
        foreach (TaskId task in _ofTasks.Keys.ToList())
            await InTaskAsync(task, static resets => resets.Tick());

        (HashSet<AttachedAddress> due, HashSet<AttachedAddress> abrupt) = _departures.Tick();
        await ResetAsync(due, abrupt);
        await ResetFormerPrimariesAsync(_demotions.Take());
        if (_mayHaveMissedTables)
            await ResetInTasksAsync(_table.Networks, joined =>
                OrphanedFlows.TakeFromTask(joined, address => !_departures.IsKnown(address))
            );
        _mayHaveMissedTables = false;
        ScheduleTick();
    }

    private void ScheduleTick()
    {
        bool areUnderWay = _ofNode.AreUnderWay || _ofTasks.Count > 0;
        if (areUnderWay || _departures.AreWaiting || _demotions.AreDue || _mayHaveMissedTables)
            _needsTick.Writer.TryWrite(true);
    }

    /// <summary>The mesh's routes name the tasks that the previous process knew.</summary>
    private void AddUnknownMeshTasks(HashSet<AttachedAddress> left)
    {
        if (Ingress is not { } ingress || routes.FindLink(MeshRuleset.Tunnel) is not { } tunnel)
            return;
        foreach (IPNetwork route in routes.Destinations(tunnel))
        {
            AttachedAddress address = new(ingress, NetworkAddress.From(route.BaseAddress));
            if (_departures.IsKnown(address))
                continue;
            _departures.Add(address, task: default);
            left.Add(address);
        }
    }

    private async Task ResetAsync(HashSet<AttachedAddress> departed, HashSet<AttachedAddress> abrupt)
    {
        if (departed.Count == 0)
            return;
        OnNode(() => ResetInMesh(OrphanedFlows.TakeFromMesh(OnIngress(departed))));

        // The fast path does not see a task close a connection. One that was drained has closed them all.
        OnNode(() => ResetInMesh(fastPath()?.TakeConnections(OnIngress(abrupt)) ?? []));

        HashSet<NetworkId> affected = [.. departed.Select(static address => address.NetworkId)];
        await ResetInTasksAsync(_table.Networks.Where(network => affected.Contains(network.Id)), joined =>
            OrphanedFlows.TakeFromTask(joined, departed.Contains)
        );
    }

    /// <summary>Connections to a member's own address stay, because the other members replicate over them.</summary>
    private async Task ResetFormerPrimariesAsync(List<TaskEndpoint> tasks)
    {
        if (tasks.Count == 0)
            return;
        HashSet<AttachedAddress> addresses = [.. tasks.SelectMany(static task => task.Addresses)];
        OnNode(() => ResetInMesh(OrphanedFlows.TakeFromMesh(OnIngress(addresses))));
        OnNode(() => ResetInMesh(fastPath()?.TakeConnections(OnIngress(addresses)) ?? []));
        OnNode(() => ResetInMesh(OrphanedFlows.TakeFromBridge(OnBridge(tasks))));
        await ResetInTasksAsync(
            _table.Networks.Where(network => addresses.Any(address => address.NetworkId == network.Id)),
            joined => OrphanedFlows.TakeThroughVirtualIps(joined, addresses.Contains)
        );
    }

    private List<IPAddress> OnBridge(List<TaskEndpoint> tasks)
    {
        IReadOnlyDictionary<TaskId, IPAddress> local = bridgeAddresses();
        return [.. tasks.Select(task => local.GetValueOrDefault(task.Id)).OfType<IPAddress>()];
    }

    private async Task ResetInTasksAsync(
        IEnumerable<NetworkAssignment> networks,
        Func<IReadOnlyList<NetworkAssignment>, List<Connection>> take
    )
    {
        List<NetworkAssignment> overlays = [.. networks.Where(static network => !network.IsIngress)];
        foreach (TaskEndpoint task in _table.Tasks.Where(task => task.NodeAddress == _table.NodeAddress))
        {
            List<NetworkAssignment> joined = overlays.FindAll(network =>
                task.Addresses.Any(own => own.NetworkId == network.Id)
            );
            if (joined.Count == 0)
                continue;

            // The thread in the task's namespace must not log: see IsolatedThread.
            List<Connection> orphans = [];
            await InTaskAsync(task.Id, resets =>
            {
                orphans = take(joined);
                resets.Begin(orphans);
            });
            if (orphans.Count > 0)
                LogTaskResets(logger, orphans.Count, task.Id);
        }
    }

    private List<IPAddress> OnIngress(HashSet<AttachedAddress> addresses)
    {
        NetworkId? ingress = Ingress;
        return
        [
            .. addresses
                .Where(one => one.NetworkId == ingress && one.Address.IsV4)
                .Select(static one => one.Address.ToIPAddress()),
        ];
    }

    private void ResetInMesh(List<Connection> orphans)
    {
        _ofNode.Begin(orphans);
        if (orphans.Count > 0)
            LogMeshResets(logger, orphans.Count);
    }

    private void OnNode(Action work)
    {
        try
        {
            work();
        }
        catch (Exception e) when (IsOfKernel(e))
        {
            LogFailed(logger, e.Message);
        }
    }

    private async Task InTaskAsync(TaskId task, Action<NamespaceResets> work)
    {
        NamespaceResets resets = _ofTasks.Remove(task, out NamespaceResets? begun) ? begun : new();
        if (!File.Exists(namespaces.PathOf(task.ToString())))
            return;
        try
        {
            await namespaces.RunAsync(task.ToString(), () => work(resets));
            if (resets.AreUnderWay)
                _ofTasks[task] = resets;
        }
        catch (Exception e) when (IsOfKernel(e))
        {
            LogFailed(logger, e.Message);
        }
    }

    private static bool IsOfKernel(Exception e) => e is IOException or SocketException or UnauthorizedAccessException;
}

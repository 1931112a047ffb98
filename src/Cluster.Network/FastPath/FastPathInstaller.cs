using Cluster.Agent.Networking;
using Cluster.Network.Bpf;
using Cluster.Network.Bridge;
using Cluster.Network.Namespaces;
using Cluster.Network.Overlay;
using Cluster.Network.Resets;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.FastPath;

/// <summary>
/// Loads the fast path for one state of the uplink, and keeps its maps current. The programs go on working
/// after this is disposed. Used under the network driver's lock.
/// </summary>
internal sealed class FastPathInstaller : IDisposable
{
    private readonly RouteSocket _routes;
    private readonly NamespaceStore _namespaces;
    private readonly FastPathMaps _maps;
    private readonly NeighbourProbes _probes;
    private readonly OverlayShortcuts _shortcuts;
    private readonly SafeFileHandle _arrival, _answer;
    private readonly Dictionary<Link, ServingTask> _tasks = [];
    private bool _isAttached;
    private HashSet<int> _guardedPorts = [];

    /// <exception cref="IOException">The kernel lacks a part of BPF.</exception>
    public FastPathInstaller(Uplink uplink, RouteSocket routes, NamespaceStore namespaces, OverlayNetworks overlays, TimeProvider time)
    {
        (Uplink, _routes, _namespaces) = (uplink, routes, namespaces);
        _maps = new FastPathMaps(routes.FindFilter(uplink.Device));
        _shortcuts = new OverlayShortcuts(routes, overlays, _maps, uplink);
        _probes = new NeighbourProbes(_maps, uplink, time);
        try
        {
            _arrival = ArrivalProgram.Load(_maps, uplink);
            _answer = AnswerProgram.Load(_maps, uplink);
        }
        catch (IOException)
        {
            _arrival?.Dispose();
            _maps.Dispose();
            throw;
        }
    }

    public Uplink Uplink { get; }

    /// <summary>Removes the programs of any process. Those of the node go last, so that an interrupted removal can be detected.</summary>
    public static async Task RemoveAsync(RouteSocket routes, OverlayNetworks overlays)
    {
        // The other programs send packets into the shortcuts, so those keep their programs until they are deleted.
        List<Link> filtered = Filtered(routes);
        foreach (string network in filtered.Count > 0 ? overlays.Namespaces.List() : [])
        {
            RouteSocket inside = (await overlays.OpenAsync(network)).Inside;
            Filtered(inside).FindAll(static link => !OverlayShortcuts.IsInnerEnd(link)).ForEach(inside.DeleteFilter);
        }

        filtered.FindAll(static link => !OverlayShortcuts.IsShortcut(link)).ForEach(routes.DeleteFilter);
        foreach (Link link in routes.Links().Where(OverlayShortcuts.IsShortcut)) routes.Delete(link);

        static List<Link> Filtered(RouteSocket place) =>
            [.. place.Links().Where(link => place.FindFilter(link)?.StartsWith(FastPathMaps.Owner, StringComparison.Ordinal) == true)];
    }

    /// <summary>Returns why some packets do not take the fast path.</summary>
    /// <param name="taken">TCP ports that have another use on this node.</param>
    /// <param name="checks">Whether to ask the neighbours again, and to look for changes by other programs.</param>
    public async Task<List<string>> ApplyAsync(NetworkTable table, IReadOnlySet<int> taken, bool checks)
    {
        IReadOnlyList<Link> links = _routes.Links();
        _maps.Nodes.Replace(Underlay.OtherNodes(table).ToDictionary(static node => new BpfRow(BpfRow.Address(node)), static _ => default(BpfRow)));
        List<IPAddress> nodes = [.. PortPlan.NodesOfTasks(table).Union(_shortcuts.NodesOfTasks(table.Networks))];
        if (checks) _probes.BeginRound();
        if (_isAttached) _probes.Ask(nodes);
        Dictionary<IPAddress, ProbeAnswer?> answers = nodes.ToDictionary(static node => node, _probes.AnswerOf);
        _shortcuts.Apply(table.Networks, links, answers, checks);
        List<string> obstacles = await ApplyPortsAsync(table, links, answers, taken, checks);
        if (!_isAttached || (checks && _routes.FindFilter(Uplink.Device) is null)) _routes.SetFilter(Uplink.Device, _arrival, _maps.FilterName);
        _isAttached = true;
        return obstacles;
    }

    /// <summary>Returns the open connections to these tasks and forgets them, so that their packets take the usual path.</summary>
    /// <param name="tasks">Their ingress addresses.</param>
    public List<Connection> TakeConnections(IReadOnlyCollection<IPAddress> tasks)
    {
        if (tasks.Count == 0) return [];
        HashSet<int> names = [.. tasks.Select(BpfRow.Address)];
        List<BpfRow> keys = [.. _maps.Established.List().Where(row => names.Contains(row.Value.First)).Select(static row => row.Key)];
        keys.ForEach(_maps.Established.Delete);
        return keys.ConvertAll(key => new Connection(
            new IPEndPoint((uint)key.First, BpfRow.Short(key.Second)), new IPEndPoint(Uplink.Address, BpfRow.Short(key.Third))));
    }

    /// <summary>A port that is no longer public leaves the fast path, and its connections cannot move to the usual one.</summary>
    public void EndGuardedConnections(IEnumerable<Mesh.PortGuard> guards)
    {
        HashSet<int> ports =
            [.. guards.Where(static guard => guard.Protocol == PortProtocol.Tcp).SelectMany(static guard => guard.Ports).Select(BpfRow.Short)];
        HashSet<int> added = [.. ports.Except(_guardedPorts)];
        foreach (BpfMap map in added.Count == 0 ? [] : (BpfMap[])[_maps.Passing, _maps.Established])
        {
            foreach (BpfRow key in map.List().Select(static row => row.Key).Where(key => added.Contains(key.Third)).ToList()) map.Delete(key);
        }

        _guardedPorts = ports;
    }

    public void Dispose()
    {
        foreach (IDisposable part in (IDisposable[])[.. _tasks.Values, _arrival, _answer, _maps]) part.Dispose();
    }

    private async Task<List<string>> ApplyPortsAsync(
        NetworkTable table, IReadOnlyList<Link> links, Dictionary<IPAddress, ProbeAnswer?> answers, IReadOnlySet<int> taken, bool checks)
    {
        Dictionary<Link, TaskDevice> devices = [];
        foreach (Link link in links)
        {
            if (TaskDevice.TryParse(link, out TaskDevice? device)) devices[link] = device;
        }

        PortPlan plan = new(
            table, devices.ToDictionary(static pair => pair.Value.TaskId, static pair => pair.Key), answers, taken, Uplink.HasDefaultRoute);
        List<string> obstacles = await PrepareTasksAsync(devices, plan, checks);
        _maps.Tasks.Replace(plan.Tasks);
        _maps.Choices.Replace(plan.Choices);
        _maps.Ports.Replace(plan.Ports);
        return [.. obstacles, .. plan.Silent.Select(static node => $"ports with a task on {node} take the normal path: "
            + "that node is down, has no fast path, is on another Ethernet, or the network filters addresses")];
    }

    /// <summary>A task that cannot be prepared does not hinder the others.</summary>
    private async Task<List<string>> PrepareTasksAsync(Dictionary<Link, TaskDevice> devices, PortPlan plan, bool checks)
    {
        foreach ((Link link, ServingTask gone) in _tasks.Where(pair => !devices.ContainsKey(pair.Key)))
        {
            gone.Dispose();
            _tasks.Remove(link);
        }

        List<string> obstacles = [];
        foreach ((Link link, TaskDevice device) in devices.Where(pair => plan.Served.ContainsKey(pair.Value.TaskId)))
        {
            try
            {
                if (!_tasks.TryGetValue(link, out ServingTask? task) || (checks && _routes.FindFilter(link) is null))
                    _routes.SetFilter(link, _answer, FastPathMaps.Owner);
                _tasks[link] = task ??= new ServingTask(_namespaces, device);
                if (checks) await task.CheckAsync();
                await task.ServeAsync(plan.Served[device.TaskId]);
            }
            catch (IOException e)
            {
                obstacles.Add($"task {device.TaskId} cannot respond: {e.Message}");
            }
        }

        return obstacles;
    }
}

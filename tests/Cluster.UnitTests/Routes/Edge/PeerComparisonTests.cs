using System.Net.Sockets;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Paths;
using Cluster.Proxy.Edge;
using Cluster.UnitTests.Routes.Outliers;
using Xunit;

namespace Cluster.UnitTests.Routes.Edge;

/// <summary>The health ports of nodes 1 and 2. Nodes 3 and 4 never respond.</summary>
public sealed class PeerComparisonTests : ReplicatedSite
{
    private const string Healthy = "200 ok";
    private const string Isolated = "503 the node cannot reach the tasks of most other nodes";
    private const string Stale = "503 clusterd does not respond, and the node still uses tasks that were replaced";

    [Fact]
    public async Task An_isolated_node_fails_only_while_a_peer_serves_better()
    {
        await RouteAsync([1], node: 1);
        await RouteAsync([1], node: 2);
        await BreakPathsAsync(node: 2, 1);
        await BreakPathsAsync(node: 1, 2, 3, 4);
        await BecomesAsync(Isolated);
        Assert.Equal(Healthy, await CheckAsync(2));

        await BreakPathsAsync(node: 2, 1, 3, 4);
        await BecomesAsync(Healthy);
        Assert.Equal(Healthy, await CheckAsync(2));

        await BreakPathsAsync(node: 2, 1);
        await BecomesAsync(Isolated);
        await TellAsync(new() { Stopping = true }, node: 2);
        await BecomesAsync(Healthy);

        await TellAsync(new(), node: 2);
        await BecomesAsync(Isolated);
        await BreakPathsAsync(node: 1);
        Assert.Equal(Healthy, await CheckAsync(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_that_is_silent_or_sends_no_report_does_not_count(bool isSilent)
    {
        await RouteAsync([1], node: 1);
        await RouteAsync([1], node: 2);
        await BreakPathsAsync(node: 1, 2, 3, 4);
        await BecomesAsync(Isolated);
        if (isSilent)
        {
            await TellAsync(new() { Routes = new() }, node: 2);
        }
        else
        {
            // Without a daemon it responds as a released version does.
            Advance(6, node: 2);
        }

        await UntilAsync(async () =>
        {
            Advance(isSilent ? 1 : 0);
            await TellAsync(new());
            return await CheckAsync(1) == Healthy;
        });
    }

    [Fact]
    public async Task A_node_without_a_daemon_fails_while_its_dead_tasks_are_replaced_elsewhere()
    {
        await RouteAsync([1, 4], node: 1);
        await RouteAsync([1, 2], node: 2);
        await BreakPathsAsync(node: 1);
        Advance(6);
        Assert.Equal("200 1", await VisitAllAsync());
        await BecomesAsync(Stale);

        // The peer has the same dead task.
        await RouteAsync([1, 4], node: 2);
        await BecomesAsync(Healthy);
        await RouteAsync([1, 2], node: 2);
        await BecomesAsync(Stale);

        // No visitor comes to find out that the task is back.
        using TcpListener returned = ListenAsFourthTask();
        await BecomesAsync(Healthy);
    }

    [Fact]
    public async Task A_node_that_has_missed_a_deployment_fails_unless_its_peer_is_stale_too()
    {
        PeerPath peer = new(new NodeId(2), NetworkAddress.From(AddressOf(2)), PathState.Healthy);
        NodePaths stale = new([peer], []) { RoutesToFailedTasks = true };
        await RouteAsync([1, 4], node: 1);
        await RouteAsync([1, 2], node: 2);
        await TellAsync(new() { Paths = NodeImpairment.Summarize(stale) }, node: 1);
        Assert.Equal("200 1", await VisitAllAsync());
        await BecomesAsync("503 the managers send no updates, and the node still uses tasks that were replaced");

        await TellAsync(new() { Paths = NodeImpairment.Summarize(stale) }, node: 2);
        await BecomesAsync(Healthy);
    }

    [Fact]
    public async Task A_node_that_misses_many_sites_fails_only_for_a_peer_that_reaches_all_services()
    {
        PeerPath peer = new(new NodeId(2), NetworkAddress.From(AddressOf(2)), PathState.Healthy);
        NodePaths whole = new([peer], []);
        NodePaths cutOff = new([peer], [new ServiceId(1)]) { MissesManySites = true };
        await RouteAsync([1], node: 1);
        await RouteAsync([1], node: 2);
        await TellAsync(new() { Paths = NodeImpairment.Summarize(cutOff) }, node: 1);
        foreach (NodePaths impaired in (NodePaths[])[cutOff, whole with { RoutesToFailedTasks = true }])
        {
            await TellAsync(new() { Paths = NodeImpairment.Summarize(whole) }, node: 2);
            await BecomesAsync("503 the node cannot reach the tasks of many sites");
            await TellAsync(new() { Paths = NodeImpairment.Summarize(impaired) }, node: 2);
            await BecomesAsync(Healthy);
        }
    }

    [Theory]
    [InlineData(100, true, 50, true)]
    [InlineData(66, true, 33, true)]
    [InlineData(100, false, 0, false)]
    [InlineData(50, true, 0, false)]
    [InlineData(55, true, 45, false)]
    [InlineData(100, true, 66, false)]
    public void A_peer_must_be_much_better(int broken, bool isCutOff, int brokenAtPeer, bool fails)
    {
        NodeImpairment own = new(new() { BrokenPercent = broken, HasCutOffServices = isCutOff }, HasDaemon: true, []);
        Assert.Equal(fails, own.CompareWith(new(brokenAtPeer, HasReplacedTask: false)) is not null);
    }

    private Task BecomesAsync(string response) => UntilAsync(async () => await CheckAsync(1) == response);

    private async Task BreakPathsAsync(int node, params int[] broken)
    {
        IEnumerable<PeerPath> peers =
            from peer in Enumerable.Range(1, 4)
            where peer != node
            let state = broken.Contains(peer) ? PathState.Unreachable : PathState.Healthy
            select new PeerPath(new NodeId((uint)peer), NetworkAddress.From(AddressOf(peer)), state);
        await TellAsync(new() { Paths = NodeImpairment.Summarize(new([.. peers], [new ServiceId(2)])) }, node);
    }
}

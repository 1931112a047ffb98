using System.Net;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Network;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// What the ways between containers and to published ports cost, each beside a plainer one, on hosts that are network namespaces. Needs root.
/// </summary>
public static class NetworkBenchmark
{
    private const int Port = 81;

    /// <summary>With more, a client would run out of ports: each is kept for a minute after its connection to the same server.</summary>
    private const int Rounds = 21;

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using TestLan lan = await TestLan.StartAsync();
        await using TestHost one = await StartHostAsync(lan, 1), other = await StartHostAsync(lan, 2), visitor = await StartHostAsync(lan, 3);
        await using TestCluster cluster = await TestCluster.StartAsync();
        (TaskEndpoint server, TaskEndpoint client, ServiceEndpoint web) = await StartTasksAsync(cluster);
        TestNode near = cluster.Nodes[0], far = cluster.Nodes[1];
        await using PlainVxlan beside = await PlainVxlan.StartAsync(near, far), apart = await PlainVxlan.StartAsync(one, other);
        using ByteSink inTask = await ByteSink.StartAsync(far.PlaceOf(server), Port), onHost = await ByteSink.StartAsync(far.Thread.Namespace, Port),
            inBeside = await ByteSink.StartAsync(beside.Server, Port), inApart = await ByteSink.StartAsync(apart.Server, Port);

        Way overlay = new(near.PlaceOf(client), new IPEndPoint(server.Addresses[0].Address.ToIPAddress(), Port)),
            byHand = new(beside.Client, new IPEndPoint(PlainVxlan.ServerAddress, Port)),
            service = overlay with { To = new IPEndPoint(web.Addresses[0].Address.ToIPAddress(), Port) },
            direct = new(cluster.Client.Thread.Namespace, new IPEndPoint(far.Address, Port)),
            mesh = direct with { To = new IPEndPoint(near.Address, TestCluster.PublishedPort) },
            ownNode = direct with { To = new IPEndPoint(far.Address, TestCluster.PublishedPort) };

        await CompareAsync(TextWriter.Null, "", overlay, mesh); // the compiler's time would count, too
        await output.WriteLineAsync("| | in a second of processor time | ratio (half of the rounds) |\n|---|---|---|");
        await CompareAsync(output, "container to container: overlay / VXLAN by hand on the same nodes", overlay, byHand);
        foreach (TestHost host in (TestHost[])[near, far, one, other]) await host.Thread.RunAsync(DeviceSettings.LetBridgesPass);
        await CompareAsync(output, "the same, where rules do not see what passes a bridge", overlay, byHand);
        await CompareAsync(output, "the same / VXLAN by hand on machines without any rules", overlay, byHand with { From = apart.Client });
        await CompareAsync(output, "container to container: service's address / task's address", service, overlay);
        await CompareAsync(output, "from outside: published port, task on another node / program of a node", mesh, direct);
        await CompareAsync(output, "from outside: the same, through the task's node", ownNode, direct);

        await CompareFastPathAsync(output, direct, byHand with { From = apart.Client });

        using PlainRoute route = await PlainRoute.StartAsync(visitor, one, other);
        using ByteSink inRouted = await ByteSink.StartAsync(route.Server, Port), onPlain = await ByteSink.StartAsync(other.Thread.Namespace, Port);
        Way routed = new(visitor.Thread.Namespace, new IPEndPoint(PlainRoute.ServerAddress, Port)),
            plain = routed with { To = new IPEndPoint(other.Address, Port) };
        await CompareAsync(output, "by hand: a bare route through one machine, answered directly / program of a node", routed, direct);
        await CompareAsync(output, "the same / program of a machine without any rules", routed, plain);

        await StepAsync(output, "the bare route / program of a node", routed, direct);
        await route.TranslateAsync(isOn: true);
        await StepAsync(output, "the same, where both machines have one rule that translates other addresses", routed, direct);
        await route.TranslateAsync(isOn: false);
        await route.AnswerThroughEntryAsync();
        await StepAsync(output, "the same without rules, answered through the first machine", routed, direct);

        Way bare = byHand with { From = apart.Client };
        await StepAsync(output, "overlay / VXLAN by hand on machines without any rules", overlay, bare);
        foreach (SafeFileHandle container in (SafeFileHandle[])[near.PlaceOf(client), far.PlaceOf(server)])
            await near.Thread.RunScriptAsync($"nsenter --net={container.Path()} nft flush ruleset");
        await StepAsync(output, "the same without the rules in the containers", overlay, bare);
        foreach (TestNode node in (TestNode[])[near, far]) await node.Thread.RunScriptAsync("nft flush ruleset");
        await StepAsync(output, "the same without those of the nodes, too", overlay, bare);
    }

    /// <param name="direct">To a program of a node that has no fast path.</param>
    /// <param name="bare">Through a VXLAN by hand on machines without rules.</param>
    private static async Task CompareFastPathAsync(TextWriter output, Way direct, Way bare)
    {
        await using TestCluster cluster = await TestCluster.StartWithFastPathAsync();
        (TaskEndpoint server, TaskEndpoint client, _) = await StartTasksAsync(cluster);
        TestNode near = cluster.Nodes[0], far = cluster.Nodes[1];
        using ByteSink inTask = await ByteSink.StartAsync(far.PlaceOf(server), Port), onHost = await ByteSink.StartAsync(far.Thread.Namespace, Port);
        Way overlay = new(near.PlaceOf(client), new IPEndPoint(server.Addresses[0].Address.ToIPAddress(), Port));
        await CompareAsync(output, "fast path: overlay / VXLAN by hand on machines without any rules", overlay, bare, 4 * Rounds);
        await CompareAsync(output, "fast path: published port, task on another node / program of a node", To(near), direct, 4 * Rounds);
        await CompareAsync(output, "fast path: the same, through the task's node", To(far), direct);
        await CompareAsync(output, "fast path: program of such a node / program of a node", To(far, Port), direct);

        Way To(TestNode node, int port = TestCluster.PublishedPort) => new(cluster.Client.Thread.Namespace, new IPEndPoint(node.Address, port));
    }

    /// <summary>The client runs on the first node, and the server on the second.</summary>
    private static async Task<(TaskEndpoint Server, TaskEndpoint Client, ServiceEndpoint Web)> StartTasksAsync(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true, spread: port => port with { TargetPort = Port });
        TaskEndpoint server = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        return (server, await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20), web);
    }

    /// <summary>Differences of a few percent take many rounds.</summary>
    private static async Task StepAsync(TextWriter output, string what, Way one, Way other)
    {
        SideBySide questions = await SideBySide.MeasureAsync(10 * Rounds, one.AskAsync, other.AskAsync);
        await output.WriteLineAsync(questions.Row(what, "thousand questions", 1000));
    }

    internal static async Task<TestHost> StartHostAsync(TestLan lan, byte number)
    {
        NamespaceThread thread = await TestHost.StartThreadAsync("plain host");
        return new TestHost("plain host", thread) { Address = await lan.JoinAsync(thread, number) };
    }

    private static async Task CompareAsync(TextWriter output, string what, Way one, Way other, int rounds = Rounds)
    {
        const double gigabit = 1e9 / 8, thousand = 1000;
        SideBySide stream = await SideBySide.MeasureAsync(rounds, one.StreamAsync, other.StreamAsync);
        await output.WriteLineAsync(stream.Row(what, "Gbit", gigabit));
        SideBySide questions = await SideBySide.MeasureAsync(rounds, one.AskAsync, other.AskAsync);
        await output.WriteLineAsync(questions.Row("", "thousand questions", thousand));
        SideBySide visits = await SideBySide.MeasureAsync(Rounds, one.VisitAsync, other.VisitAsync);
        await output.WriteLineAsync(visits.Row("", "thousand connections", thousand));
    }
}

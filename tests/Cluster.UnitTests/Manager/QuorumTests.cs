using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Manager;

/// <summary>Three managers in one process, over real mutual TLS.</summary>
public sealed class QuorumTests
{
    private ulong _requests;

    [Fact]
    public async Task Takes_changes_on_every_manager_and_shows_them_on_all()
    {
        await using RunningManager first = await RunningManager.StartAsync();
        await using RunningManager second = await first.AddAsync();
        await using RunningManager third = await second.AddAsync();

        foreach (RunningManager manager in new[] { third, second, first })
        {
            string name = $"from-{manager.Node.Id}";
            await CreateAsync(manager, name);
            foreach (RunningManager reader in new[] { first, second, third }) Assert.Contains(name, await NamesAsync(reader));
        }

        Assert.Equal(3, (await NodesAsync(third)).Count(node => node.Manager is not null));
        Assert.Single(await NodesAsync(second), node => node.Leader);
    }

    [Fact]
    public async Task Goes_on_when_the_leader_stops_and_takes_it_back()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await using RunningManager third = await first.AddAsync();
        await CreateAsync(first, "before");

        await first.StopAsync();
        await CreateAsync(second, "without-the-first");
        Assert.Contains("without-the-first", await NamesAsync(third));

        await first.RestartAsync();
        string[] names = await NamesAsync(first);
        Assert.Contains("before", names);
        Assert.Contains("without-the-first", names);
    }

    [Fact]
    public async Task Takes_further_managers_in_when_its_log_is_only_a_snapshot()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await CreateAsync(first, "in-the-snapshot");
        await first.Role.SaveSnapshotAsync(CancellationToken.None);
        await using RunningManager second = await first.AddAsync();
        await first.Role.SaveSnapshotAsync(CancellationToken.None);
        await using RunningManager third = await second.AddAsync();

        Assert.Equal(["in-the-snapshot"], await NamesAsync(third));
        await first.StopAsync();
        await CreateAsync(third, "without-the-first");
        Assert.Equal(2, (await NamesAsync(second)).Length);
    }

    [Fact]
    public async Task Takes_in_a_manager_that_was_stopped_while_it_joined()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync(wasStopped: true);
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(3), TimeProvider.System);
        while (!await AnswersAsync(second)) timeout.Token.ThrowIfCancellationRequested(); // it does when it has heard of itself

        await CreateAsync(second, "through-the-second");
        Assert.Equal(2, (await NodesAsync(first)).Count(node => node.Manager is not null));
    }

    /// <summary>It would vote once more, and has promised to keep what it has not any more.</summary>
    [Fact]
    public async Task A_manager_that_has_lost_its_log_does_not_start()
    {
        await using RunningManager first = await RunningManager.StartAsync();
        await first.StopAsync();
        first.LoseLog();
        for (int i = 0; i < 2; i++)
        {
            InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(first.RestartAsync);
            Assert.StartsWith("there is no log in ", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Serves_nobody_without_a_majority()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await first.StopAsync();

        // Both wait for a leader for a while, so they wait together.
        Task<RpcException> read = Assert.ThrowsAsync<RpcException>(() => NamesAsync(second));
        Task<RpcException> write = Assert.ThrowsAsync<RpcException>(() => CreateAsync(second, "nobody"));
        Assert.Equal(StatusCode.Unavailable, (await read).StatusCode);
        Assert.Contains("majority", (await read).Status.Detail, StringComparison.Ordinal);
        Assert.Equal(StatusCode.Unavailable, (await write).StatusCode);

        // The change may still be made: nobody was told that it was not. What must hold is that both say the same.
        await first.RestartAsync();
        Assert.Equal(await NamesAsync(first), await NamesAsync(second));
    }

    [Fact]
    public async Task A_manager_that_cannot_know_a_node_yet_sends_it_away_without_giving_it_up()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await using RunningManager third = await first.AddAsync();
        await third.StopAsync();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 worker = await first.JoinWorkerAsync(key);
        await first.StopAsync();
        await second.StopAsync();

        await third.RestartAsync();
        await using RpcChannel channel = third.Connect(worker);
        using AsyncDuplexStreamingCall<AgentMessage, ManagerMessage> session = new V1.Dispatcher.DispatcherClient(channel).Session();
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => session.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal(StatusCode.Unavailable, error.StatusCode);
        Assert.Contains("may be behind the others", error.Status.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("leave", error.Status.Detail, StringComparison.Ordinal); // it stands in the log of a healthy node
    }

    [Fact]
    public async Task Demotes_the_leader_and_refuses_its_certificate_at_once()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await using RunningManager third = await first.AddAsync();

        // On a busy machine another one than the first may lead by now.
        string leads = (await NodesAsync(third)).Single(node => node.Leader).Id;
        RunningManager leader = new[] { first, second, third }.Single(manager => manager.Node.Id.ToString() == leads);
        RunningManager asked = leader == second ? first : second, other = leader == third ? first : third;
        await asked.DemoteAsync(leader);

        // A read waits until this manager knows what was acknowledged by another.
        await NodesAsync(other);
        await using RpcChannel demoted = other.Connect(leader.ManagerCertificate);
        RpcException error;
        do
        {
            // While nobody leads, no refusal is for good.
            error = await Assert.ThrowsAsync<RpcException>(
                async () => await new global::Cluster.Api.V1.Control.ControlClient(demoted).ListNodesAsync(new ListNodesRequest()));
        }
        while (error.StatusCode == StatusCode.Unavailable);
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);

        // Somebody else leads, and the row is free of the member: then the node may become a worker.
        await using RpcChannel watching = other.Connect(other.ManagerCertificate);
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(watching).Watch(new WatchRequest { AfterVersion = 1 });
        while (await watch.ResponseStream.MoveNext(CancellationToken.None))
        {
            if (watch.ResponseStream.Current.Events.Any(e => e.Node is { Manager: null } row && row.Id == leads)) break;
        }

        Assert.Single(await NodesAsync(other), n => n.Leader && n.Id != leads);
    }

    [Fact]
    public async Task A_manager_that_was_removed_while_it_was_down_says_so()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await using RunningManager third = await first.AddAsync();
        await third.StopAsync();
        await first.DemoteAsync(third);
        await using RpcChannel watching = first.Connect(first.ManagerCertificate);
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(watching).Watch(new WatchRequest { AfterVersion = 1 });
        string id = third.Node.Id.ToString();
        while (await watch.ResponseStream.MoveNext(CancellationToken.None))
        {
            if (watch.ResponseStream.Current.Events.Any(e => e.Node is { Manager: null, Spec.Role: NodeRole.Worker } row && row.Id == id)) break;
        }

        await third.RestartAsync();
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => NamesAsync(third));
        Assert.Contains("this node was removed from the cluster's managers", error.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<bool> AnswersAsync(RunningManager manager)
    {
        try
        {
            await NamesAsync(manager);
            return true;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            return false;
        }
    }

    private Task CreateAsync(RunningManager manager, string name) => manager.CreateServiceAsync(name, NextRequest());

    private static Task<string[]> NamesAsync(RunningManager manager) => manager.ServiceNamesAsync();

    private static Task<IReadOnlyList<global::Cluster.Api.V1.Node>> NodesAsync(RunningManager manager) => manager.NodesAsync();

    private string NextRequest() => Base36.Format(++_requests);
}

using Cluster.Api.V1;
using Cluster.Metrics;
using Cluster.Model.Ids;
using Cluster.Model.Problems;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Problems;

/// <summary>Real managers without agents.</summary>
public sealed class ClusterStatusServiceTests
{
    [Fact]
    public async Task A_follower_answers_with_the_leaders_list_and_without_a_leader_says_so()
    {
        await using RunningManager leader = await RunningManager.StartWithFailoverAsync();
        await using RunningManager follower = await leader.AddAsync();
        await leader.CreateServiceAsync("web", Base36.Format(1), replicas: 2);
        await using RpcChannel channel = follower.Connect(follower.ManagerCertificate);
        ClusterStatus.ClusterStatusClient client = new(channel);

        GetStatusResponse status = await WaitForAsync(client, ProblemKinds.MissingReplicas);
        Assert.Contains(status.Problems, static problem => problem.Summary == "service web runs 0 of 2 tasks");
        Assert.Single(status.Managers, static manager => manager.Leader);
        Assert.Equal(2, Assert.Single(status.Services).TasksWanted);
        Assert.Equal((true, 0), (status.HasSpareManagers, status.SpareManagers));

        await leader.StopAsync();
        status = await WaitForAsync(client, ProblemKinds.QuorumLost);
        Assert.False(status.HasSpareManagers);
        Assert.Equal(2, status.Nodes.Total);
        Assert.Contains("without a leader", Assert.Single(status.Unknowns), StringComparison.Ordinal);

        ManagerSummary lost = Assert.Single(status.Managers, static one =>
            one is { HasReachable: true, Reachable: false }
        );
        Assert.Equal(leader.Node.Id.ToString(), lost.NodeId);
        Problem loss = Assert.Single(status.Problems, static problem => problem.Kind == ProblemKinds.QuorumLost);
        Assert.StartsWith($"it cannot reach {lost.Name}; a majority", loss.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_change_returns_the_services_that_it_leaves_without_a_node()
    {
        await using RunningManager leader = await RunningManager.StartWithFailoverAsync();
        await using RpcChannel channel = leader.Connect(leader.ManagerCertificate);
        Cluster.Api.V1.Control.ControlClient client = new(channel);
        ServiceSpec db = new()
        {
            Name = "db",
            Container = new() { Image = "lab/web:1" },
            Placement = new() { Constraints = { "node.labels.disk!=slow" } },
        };
        await client.CreateServiceAsync(new() { RequestId = Base36.Format(1), Spec = db });

        UpdateNodeResponse response = await Cluster.Api.Calls.NewestVersion.ChangeAsync(async () =>
        {
            Cluster.Api.V1.Node node = Assert.Single(await leader.NodesAsync());
            node.Spec.Labels["disk"] = "slow";
            return await client.UpdateNodeAsync(
                new()
                {
                    RequestId = Base36.Format(2),
                    NodeId = node.Id,
                    Version = node.Meta.Version,
                    Spec = node.Spec,
                }
            );
        });
        Assert.StartsWith(
            "service db can start no new task",
            Assert.Single(response.Warnings),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_list_of_nodes_agrees_with_the_status_about_an_unreachable_manager()
    {
        await using RunningManager leader = await RunningManager.StartWithFailoverAsync();
        await using RunningManager follower = await leader.AddAsync();
        await using RunningManager lost = await leader.AddAsync();
        await lost.StopAsync();

        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2), TimeProvider.System);
        string id = lost.Node.Id.ToString();
        while (!(await leader.NodesAsync()).Any(node => node.Id == id && node.Unreachable))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, limit.Token);
        }

        await using RpcChannel channel = follower.Connect(follower.ManagerCertificate);
        GetStatusResponse status = await WaitForAsync(new(channel), ProblemKinds.QuorumAtRisk);
        Assert.False(Assert.Single(status.Managers, manager => manager.NodeId == id).Reachable);
    }

    [Fact]
    public void Metrics_name_each_problem_with_its_cause_and_leave_out_the_expected()
    {
        ProblemRecord down = Samples.NodeDown;
        MetricsText text = new();
        Cluster.Manager.Problems.ProblemMetrics.Write(text, [down, Samples.Consequence, Samples.Expected]);
        Assert.Equal(
            [
                """cluster_problems{severity="warning"} 0""",
                """cluster_problems{severity="critical"} 1""",
                """cluster_problem{kind="node-down",severity="critical",subject="w1",stack="",cause=""} 1""",
                """cluster_problem{kind="missing-replicas",severity="warning",subject="web",stack="shop",cause="node-down"} 1""",
            ],
            text.ToString().Split('\n').Where(static line => line.StartsWith("cluster_", StringComparison.Ordinal))
        );
    }

    private static async Task<GetStatusResponse> WaitForAsync(ClusterStatus.ClusterStatusClient client, string kind)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2), TimeProvider.System);
        while (true)
        {
            GetStatusResponse status = await client.GetStatusAsync(new(), cancellationToken: limit.Token);
            if (status.Problems.Any(problem => problem.Kind == kind))
            {
                return status;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, limit.Token);
        }
    }
}

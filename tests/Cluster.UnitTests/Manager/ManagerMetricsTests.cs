using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model.Ids;
using Cluster.Model.States;
using Cluster.UnitTests.Metrics;
using Xunit;

namespace Cluster.UnitTests.Manager;

/// <summary>What managers tell Prometheus.</summary>
public sealed class ManagerMetricsTests
{
    [Fact]
    public async Task Tells_of_itself_and_of_the_cluster()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        await manager.CreateServiceAsync("web", Base36.Format(1), replicas: 2);
        ReadMetrics metrics = await ReadAsync(manager);

        Assert.Equal((1, 1, 1, 0), (
            metrics["cluster_raft_is_leader"], metrics["cluster_raft_has_leader"], metrics["""cluster_raft_members{kind="voter"}"""],
            metrics["cluster_raft_spare_voters"]));
        Assert.True(metrics["cluster_raft_term"] > 0 && metrics["cluster_raft_applied_index"] > 0);
        Assert.True(metrics["cluster_raft_commit_index"] <= metrics["cluster_raft_last_index"]);
        Assert.True(metrics["cluster_raft_log_entries"] > 0 && metrics["cluster_raft_disk_bytes"] > 0 && metrics["cluster_raft_disk_free_bytes"] > 0);

        Assert.True(metrics["cluster_store_version"] > 0);
        Assert.Equal((1, 2, 1), (
            metrics["""cluster_store_rows{table="services"}"""], metrics["""cluster_store_rows{table="tasks"}"""],
            metrics["""cluster_store_rows{table="requests"}"""]));
        Assert.True(metrics["cluster_store_requests_limit"] > 0);
        Assert.All(
            "cluster nodes services templates tasks port_claims restart_histories requests networks address_claims"
                .Split(' ').Concat(["published_ports", "files", "stacks", "revisions", "volume_claims"]),
            table => Assert.True(metrics[$"cluster_store_rows{{table=\"{table}\"}}"] >= 0));
        foreach (string name in (string[])["passes_total", "seconds_total", "rows_written_total"])
        {
            Assert.True(metrics["cluster_orchestrator_" + name] > 0);
            Assert.Equal(metrics["cluster_orchestrator_" + name], metrics["cluster_kernel_" + name]);
        }

        Assert.True(metrics["cluster_orchestrator_rows_written_total"] >= 2);

        Assert.Equal((2, 0, 0, 0), (
            metrics["""cluster_service_tasks_wanted{service="web",mode="replicated"}"""],
            metrics["""cluster_service_tasks_running{service="web",mode="replicated"}"""],
            metrics["""cluster_service_update_paused{service="web"}"""], metrics["""cluster_service_task_failures_total{service="web"}"""]));
        Assert.Equal((0, 0), (metrics["""cluster_node_ready{node="m1"}"""], metrics["""cluster_node_clock_skew_seconds{node="m1"}"""]));
        Assert.Equal(0, metrics["""cluster_node_cannot_start_tasks{node="m1"}"""]);
        Assert.Equal((2, 0), (metrics["""cluster_tasks{state="pending"}"""], metrics["""cluster_tasks{state="running"}"""]));
        Assert.Equal((1, 0, 0), (
            metrics["""cluster_nodes{state="unknown"}"""], metrics["cluster_agent_sessions"], metrics["cluster_control_waiting_changes"]));
        Assert.Equal([new ScrapedNode("m1", "127.0.0.1", NodeRole.Manager)], manager.Role.ListNodes());
    }

    [Fact]
    public async Task Only_the_leader_tells_how_far_the_others_are()
    {
        await using RunningManager first = await RunningManager.StartAsync();
        await using RunningManager second = await first.AddAsync();
        ReadMetrics leader, follower;
        do
        {
            (leader, follower) = (await ReadAsync(first), await ReadAsync(second));
            if (follower["cluster_raft_is_leader"] == 1) (leader, follower) = (follower, leader);
        }
        while (leader["cluster_raft_is_leader"] == 0 || leader["cluster_raft_spare_voters"] < 0); // for a leader, who has not answered yet is away

        Assert.Equal((2, 0), (leader["""cluster_raft_members{kind="voter"}"""], leader["cluster_raft_spare_voters"]));
        Assert.True(leader.Has("cluster_raft_peer_lag_entries") && leader.Has("cluster_raft_peer_active"));
        Assert.False(follower.Has("cluster_raft_peer_lag_entries") || follower.Has("cluster_raft_spare_voters"));
    }

    private static async Task<ReadMetrics> ReadAsync(RunningManager manager)
    {
        MetricsText text = new();
        await manager.Role.WriteMetricsAsync(text, CancellationToken.None);
        return new ReadMetrics(text);
    }
}

using System.Text;
using Cluster.LabTests.Faults;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Metrics;

/// <summary>What nodes tell Prometheus, against what the command line says; and the files of deploy/monitoring, against Prometheus itself.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class MetricsTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "measured", Container = "beside";

    private static readonly string Monitoring = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "monitoring");

    private static readonly TimeSpan Timeout = Eventually.Patience;

    private static string Promtool => Environment.GetEnvironmentVariable("CLUSTER_TEST_PROMTOOL") ?? "promtool";

    [Fact]
    public async Task Nodes_tell_what_the_command_line_says() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var service = await WebService.CreateAsync(lab, Service, ct);
        (await lab.ClusterAsync(["run", "-d", "--name", Container, "lab/web:1"], ct)).OrThrow();
        var raft = (await lab.ClusterAsync(["debug", "raft", "--format", "{{.Term}}|{{.Version}}"], ct)).OrThrow().Output.Split('|');
        Dictionary<string, Scrape> scrapes = [];
        foreach (var host in lab.Hosts)
        {
            var scrape = scrapes[host] = await Scrape.ReadAsync(lab, host, ct);
            var check = await Command.RunAsync(Promtool, ["check", "metrics"], Encoding.UTF8.GetBytes(scrape.Text), ct);
            Assert.Equal("", check.OrThrow().Errors);
            Assert.Equal((1, 1), (scrape["cluster_agent_connected"], scrape["""cluster_scrape_role_ok{role="agent"}"""]));
            Assert.True(scrape["cluster_certificate_remaining_seconds"] > 0 && scrape["cluster_process_resident_memory_bytes"] > 0);
        }

        var manager = scrapes[lab.Managers[0]];
        Assert.Equal(raft[0], $"{manager["cluster_raft_term"]}");
        Assert.True(manager["cluster_store_version"] >= double.Parse(raft[1], System.Globalization.CultureInfo.InvariantCulture));
        foreach (var node in await lab.NodesAsync(ct))
            Assert.Equal(node.Status == "Ready" ? 1 : 0, manager[$$"""cluster_node_ready{node="{{node.Host}}"}"""]);
        foreach (var row in await lab.ServicesAsync(ct))
        {
            var labels = $$"""{service="{{row.Name}}",mode="replicated"}""";
            Assert.Equal(
                (row.Replicas, row.Running), (manager["cluster_service_tasks_wanted" + labels], manager["cluster_service_tasks_running" + labels]));
        }

        foreach (var task in await service.RunningAsync(ct))
        {
            var labels = Assert.Single(
                scrapes[task.Host].LabelsOf("cluster_container_memory_bytes"), labels => labels.Contains(task.Id, StringComparison.Ordinal));
            Assert.StartsWith($$"""{service="{{Service}}",task="{{Service}}.""", labels, StringComparison.Ordinal);
            Assert.EndsWith($$"""node="{{task.Host}}"}""", labels, StringComparison.Ordinal);
            Assert.True(scrapes[task.Host]["cluster_container_memory_bytes" + labels] > 0);
        }

        // What somebody runs on a node is told as tasks are, and by that node alone.
        var beside = $$"""{container="{{Container}}"}""";
        Assert.True(manager["cluster_container_memory_bytes" + beside] > 0);
        Assert.True(manager["cluster_container_cpu_seconds_total" + beside] >= 0);
        Assert.True(manager["cluster_container_network_receive_bytes_total" + beside] >= 0);
        Assert.DoesNotContain(Container, scrapes[lab.Workers[0]].Text, StringComparison.Ordinal);

        var top = (await lab.ClusterAsync(["top", "--no-stream"], ct)).OrThrow().Output;
        string[] words = ["MANAGER", "NODE", "SERVICE", Service, $"container {Container}", .. lab.Hosts];
        Assert.All(words, word => Assert.Contains(word, top, StringComparison.Ordinal));
        (await lab.ClusterAsync(["rm", "-f", Container], ct)).OrThrow();
        await service.RemoveAsync(ct);
    });

    [Fact]
    public async Task Prometheus_finds_all_nodes_by_a_manager() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var directory = Directory.CreateTempSubdirectory("monitoring-").FullName;
        try
        {
            File.Copy(Path.Combine(Monitoring, "cluster.rules.yml"), Path.Combine(directory, "cluster.rules.yml"));
            var settings = Path.Combine(directory, "prometheus.yml");
            await File.WriteAllTextAsync(settings, (await File.ReadAllTextAsync(Path.Combine(Monitoring, "prometheus.yml"), ct))
                .Replace("192.0.2.11", Lab.AddressOf(lab.Managers[0]), StringComparison.Ordinal)
                .Replace("_interval: 15s", "_interval: 1s", StringComparison.Ordinal), ct);
            (await Command.RunAsync(Promtool, ["check", "config", settings], ct)).OrThrow();
            await using var prometheus = new Prometheus(lab, settings, Path.Combine(directory, "data"));
            await Eventually.HoldsAsync("all nodes are scraped", Timeout, async timeout =>
            {
                var found = await prometheus.TargetsAsync(timeout);
                var wanted = lab.Hosts.Select(host => $"{host} http://{Lab.AddressOf(host)}:2378/metrics up").Order(StringComparer.Ordinal);
                return found.SequenceEqual(wanted) ? null : string.Join('\n', found);
            }, ct);
            await Eventually.HoldsAsync("all rules are evaluated", Timeout, async timeout =>
            {
                var rules = await prometheus.RulesAsync(timeout);
                return rules.Count > 0 && rules.All(static rule => rule.EndsWith(" ok", StringComparison.Ordinal)) ? null : string.Join('\n', rules);
            }, ct);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    });

    /// <summary>alerts.yml, beside this file, has a cluster's troubles and what is to be heard of each.</summary>
    [Fact]
    public async Task Alerts_are_raised_when_they_should()
    {
        using var limit = new CancellationTokenSource(Eventually.Patience, TimeProvider.System);
        var tests = Path.Combine(Monitoring, "..", "..", "tests", "Cluster.LabTests", "Metrics", "alerts.yml");
        output.WriteLine((await Command.RunAsync(Promtool, ["test", "rules", tests], limit.Token)).OrThrow().Output);
    }
}

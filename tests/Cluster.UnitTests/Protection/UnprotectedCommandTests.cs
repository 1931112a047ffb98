using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Cluster.UnitTests.Scopes;
using Grpc.Core;
using Xunit;
using DoctorService = Cluster.Api.V1.Doctor;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Protection;

/// <summary><c>doctor --production</c>, <c>status</c> and the dashboard's server show the list that the leader gives them.</summary>
public sealed class UnprotectedCommandTests : IAsyncLifetime
{
    private readonly FakeDoctor _doctor = new();
    private readonly ListUnprotectedResponse _list = new();
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync(DoctorService.BindService(_doctor));
        _daemon.Status.Answer = new() { SpareManagers = 1 };
        _daemon.Status.Unprotected = _list;
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Doctor_prints_a_few_lines_for_a_kind_and_all_items_as_json()
    {
        AddServices(200);
        const string Expected = """
            No problems found on m1.
            unprotected: no-memory-limit: service s1, service s2, service s3, service s4, service s5 and 195 more
              Risk: it can take all memory
              Fix: cluster service update --limit-memory SIZE s1
              Fix: cluster service update --limit-memory SIZE s2
              Fix: cluster service update --limit-memory SIZE s3
              and 197 more, which --format json lists
              In the Compose file: deploy.resources.limits.memory
            200 items are unprotected.

            """;
        Assert.Equal(new(1, Expected, ""), await _daemon.RunAsync("doctor", "--production"));

        CliResult result = await _daemon.RunAsync("doctor", "--production", "--format", "json");
        JsonNode json = JsonNode.Parse(result.Output)!;
        Assert.Equal((1, "failure"), (result.ExitCode, (string?)json["Status"]));
        Assert.Equal("ok", (string?)json["Nodes"]![0]!["Status"]);
        Assert.Equal(_list.Groups[0].Items[199].Fix, (string?)json["Unprotected"]![0]!["Items"]![199]!["Fix"]);
    }

    [Fact]
    public async Task Doctor_succeeds_only_if_the_hosts_pass_too()
    {
        Assert.Equal(
            "No problems found on m1.\nNothing is unprotected.\n",
            await _daemon.OkAsync("doctor", "--production")
        );

        _doctor.Report.Findings.Add(new HostFinding { Check = "disk", Failure = true });
        CliResult result = await _daemon.RunAsync("doctor", "--production");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith("m1: failure: disk", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_gives_the_list_to_an_identity_that_may_not_examine_hosts()
    {
        AddServices(1);
        _doctor.IsDenied = true;
        CliResult result = await _daemon.RunAsync("doctor", "--production");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith("cluster: failure: node: not checked", result.Output, StringComparison.Ordinal);
        Assert.EndsWith("\n1 item is unprotected.\n", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_mentions_the_count_and_still_succeeds()
    {
        Assert.DoesNotContain("unprotected", await _daemon.OkAsync("status"), StringComparison.Ordinal);
        AddServices(2);
        Assert.EndsWith(
            "Risks:    2 items are unprotected; see 'cluster doctor --production'\n\nNo problems.\n",
            await _daemon.OkAsync("status"),
            StringComparison.Ordinal
        );
        Assert.Equal("ok 2\n", await _daemon.OkAsync("status", "--format", "{{.Status}} {{.Unprotected}}"));
    }

    [Fact]
    public async Task With_an_older_manager_status_omits_the_count_and_doctor_fails()
    {
        _daemon.Status.Unprotected = null;
        Assert.DoesNotContain("Unprotected", await _daemon.OkAsync("status", "-f", "json"), StringComparison.Ordinal);
        Assert.Contains("older version", await _daemon.FailAsync("doctor", "--production"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dashboard_gets_the_list()
    {
        AddServices(2);
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(_daemon);
        JsonNode? list = await dashboard.Browser.GetFromJsonAsync<JsonNode>(new Uri("unprotected", UriKind.Relative));
        JsonNode group = list!["groups"]![0]!;
        Assert.Equal("it can take all memory", (string?)group["Risk"]);
        Assert.Equal("cluster service update --limit-memory SIZE s2", (string?)group["Items"]![1]!["Fix"]);
    }

    [Fact]
    public async Task A_new_cluster_lists_its_first_steps()
    {
        await using NodeDaemon node = await NodeDaemon.StartAsync();
        await node.InitAsync();
        const string Kinds = "--format={{range .Unprotected}}{{.Kind}} {{end}}";
        Assert.Equal(
            new(1, "production-off few-managers clear-traffic no-receiver no-backup-schedule \n", ""),
            await CliResult.OfAsync("--socket", node.Socket, "doctor", "--production", Kinds)
        );
    }

    [Fact]
    public async Task A_scoped_reader_gets_only_the_items_of_its_stacks_also_through_a_follower()
    {
        await using ScopedManager leader = await ScopedManager.StartAsync();
        await using RunningManager follower = await leader.Manager.AddAsync();
        await using RpcChannel channel = follower.Connect(await leader.Stacks.IssueAsync(UserRole.Reader));

        ListUnprotectedResponse own = await new ClusterStatus.ClusterStatusClient(channel).ListUnprotectedAsync(new());
        Assert.Equal(["undeclared-data", "no-memory-limit", "no-rollback"], own.Groups.Select(static one => one.Kind));
        Assert.All(own.Groups, static group => Assert.Equal(TwoStacks.Own, Assert.Single(group.Items).Stack));

        ClusterStatus.ClusterStatusClient root = new(leader.Root);
        Assert.Contains("service canary_web", $"{await root.ListUnprotectedAsync(new())}", StringComparison.Ordinal);
    }

    private void AddServices(int count)
    {
        IEnumerable<UnprotectedItem> items =
            from number in Enumerable.Range(1, count)
            select new UnprotectedItem
            {
                Subject = $"service s{number}",
                Stack = "shop",
                Fix = $"cluster service update --limit-memory SIZE s{number}",
            };
        _list.Groups.Add(
            new UnprotectedGroup
            {
                Kind = "no-memory-limit",
                Risk = "it can take all memory",
                ComposeKey = "deploy.resources.limits.memory",
                Items = { items },
            }
        );
    }

    private sealed class FakeDoctor : DoctorService.DoctorBase
    {
        public HostReport Report { get; } = new() { Name = "m1", Checked = true };

        public bool IsDenied { get; set; }

        public override Task CheckNodes(
            CheckNodesRequest request,
            IServerStreamWriter<HostReport> responseStream,
            ServerCallContext context
        ) =>
            IsDenied
                ? throw new RpcException(new Status(StatusCode.PermissionDenied, "it examines the hosts"))
                : responseStream.WriteAsync(Report, context.CancellationToken);
    }
}

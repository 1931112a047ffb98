using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using static Cluster.UnitTests.Cli.Reports.JsonOutput;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary><c>--format</c> of the commands that show and change stacks.</summary>
public sealed class StackJsonTests : IAsyncLifetime
{
    private const string StackId = "00000000000000000000000k1";
    private const string Deploy = "stack deploy -c - app";

    private readonly Service _web = Records.Web();
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Input = "services: {web: {image: lab/web:1}}";
        _web.Spec.Name = "app_web";
        _web.Spec.Labels["com.docker.stack.namespace"] = "app";
        _daemon.Control.Services.Add(_web);
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 2 });
        _daemon.Control.StackRevision = new() { Number = 2 };
        _daemon.Control.StackChanges.Add(
            new StackChange
            {
                Action = StackAction.Updated,
                Member = StackMember.Service,
                Name = "app_web",
            }
        );
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData(Deploy + " --dry-run")]
    [InlineData("stack diff app")]
    public async Task A_plan_and_a_diff_have_typed_values(string line)
    {
        _web.Spec.Container.Env.Add(["OLD=1", "SAME=1"]);
        ServiceSpec after = new(_web.Spec) { Replicas = 3 };
        after.Container.Env[0] = "NEW=1";
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.StackRevisions.AddRange([RevisionOf(1, _web.Spec), RevisionOf(2, after)]);

        AssertHas(
            """
            {"Changes": [{"Kind": "service", "Name": "app_web", "Action": "updated", "Fields": [
                {"Path": "TaskTemplate.ContainerSpec.Env", "Action": "removed", "Before": "OLD=1", "After": null},
                {"Path": "TaskTemplate.ContainerSpec.Env", "Action": "added", "Before": null, "After": "NEW=1"},
                {"Path": "Mode.Replicated.Replicas", "Action": "changed", "Before": 2, "After": 3}]}]}
            """,
            await _daemon.JsonAsync(line)
        );
    }

    [Fact]
    public async Task A_diff_of_a_service_names_its_revisions_also_without_changes()
    {
        _web.PreviousSpec = _web.Spec.Clone();
        _web.PreviousSpec.Container.Image = "lab/web:0";

        AssertHas(
            """{"From": 1, "To": 2, "Changes": [{"Name": "app_web", "Fields": [{"Before": "lab/web:0", "After": "lab/web:1"}]}]}""",
            await _daemon.JsonAsync("service diff app_web")
        );
        AssertHas("""{"From": 2, "To": 2, "Changes": []}""", await _daemon.JsonAsync("service diff app_web 2 2"));
    }

    [Theory]
    [InlineData("--dry-run", """{"DryRun": true, "Revision": null, "Outcome": ""}""")]
    [InlineData("--detach", """{"DryRun": false, "Revision": 2, "Outcome": "deploying"}""")]
    public async Task A_deployment_that_is_not_awaited_claims_no_success(string flag, string expected) =>
        AssertHas(expected, await _daemon.JsonAsync($"{Deploy} {flag}"));

    [Theory]
    [InlineData(ReleaseState.Succeeded, "succeeded", 0)]
    [InlineData(ReleaseState.Failed, "failed", 1)]
    [InlineData(ReleaseState.Superseded, "superseded", 1)]
    public async Task A_deployment_reports_the_verdict_with_the_exit_code_of_the_text(
        ReleaseState state,
        string outcome,
        int exitCode
    )
    {
        StackRelease begun = new() { State = ReleaseState.Deploying, Origin = (ReleaseOrigin)1 };
        _daemon.Control.BegunRelease = begun;
        _daemon.Control.Stacks.Add(
            new Stack
            {
                Id = StackId,
                Name = "app",
                Revision = new() { Number = 2 },
                Release = new(begun) { State = state, Reason = "as planned" },
            }
        );

        CliResult result = await _daemon.RunAsync([.. Deploy.Split(' '), "--format", "json"]);

        JsonObject json = Assert.Single(result.Objects(exitCode));
        AssertHas(
            $$"""{"Name": "app", "Revision": 2, "Outcome": "{{outcome}}", "Changes": [{"Name": "app_web"}]}""",
            json
        );
        Assert.Equal(exitCode == 1, ((string)json["Error"]!).Contains("as planned", StringComparison.Ordinal));
        Assert.StartsWith("updated service app_web\n", result.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, (await _daemon.RunAsync(Deploy.Split(' '))).ExitCode);
    }

    [Fact]
    public async Task A_refused_deployment_reports_why()
    {
        _daemon.Control.FailNext(Grpc.Core.StatusCode.InvalidArgument);

        AssertHas(
            """{"Name": "app", "Outcome": "", "Changes": null, "Error": "as planned"}""",
            await _daemon.JsonAsync(Deploy, exitCode: 1)
        );
    }

    [Theory]
    [InlineData("yaml", "is not text, json or a template")]
    [InlineData("{{.Outcom}}", "unknown field 'Outcom'; fields are Name, Revision, Outcome")]
    [InlineData("{{.Outcome", "--format")]
    public async Task A_bad_format_deploys_nothing(string format, string error)
    {
        Assert.Contains(
            error,
            await _daemon.FailAsync([.. Deploy.Split(' '), "--format", format]),
            StringComparison.Ordinal
        );
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task A_template_prints_only_itself() =>
        Assert.Equal(
            "app 2\n",
            await _daemon.OkAsync([.. Deploy.Split(' '), "-d", "--format", "{{.Name}} {{.Revision}}"])
        );

    [Fact]
    public async Task A_rollback_reports_its_changes_and_its_end()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Running)]);

        AssertHas(
            """{"Name": "app", "Outcome": "succeeded", "Changes": [{"Kind": "service", "Action": "updated"}], "Snapshot": null}""",
            await _daemon.JsonAsync("stack rollback app")
        );
    }

    [Fact]
    public async Task The_merged_file_keeps_its_types_and_deploys_the_same_stack()
    {
        _daemon.Input = """
            services:
              web:
                image: lab/web:1
                read_only: true
                user: "1000"
                deploy: {replicas: 3}
                environment: {VERSION: 1.10, PRICE: $$5, ANSWER: "true"}
                configs: [{source: c, target: /c, mode: 0440}]
            configs: {c: {content: "one\ntwo\n"}}
            """;
        await _daemon.OkAsync([.. Deploy.Split(' '), "-d"]);

        CliResult merged = await _daemon.RunAsync("stack", "config", "-c", "-", "--format", "json");

        AssertHas(
            """{"services": {"web": {"read_only": true, "user": "1000", "deploy": {"replicas": 3}}}}""",
            Assert.Single(merged.Objects())
        );
        _daemon.Input = merged.Output;
        await _daemon.OkAsync([.. Deploy.Split(' '), "-d"]);
        StackSpec[] sent = [.. _daemon.Control.Changes.Cast<DeployStackRequest>().Select(static one => one.Spec)];
        Assert.Equal(sent[0], sent[^1]);
    }

    private static Revision RevisionOf(int number, ServiceSpec service) =>
        new()
        {
            OwnerId = StackId,
            Number = number,
            Services = { service },
        };
}

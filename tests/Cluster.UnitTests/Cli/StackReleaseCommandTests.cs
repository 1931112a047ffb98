using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>The commands around a stack's releases: history, explain, restart, and files with variables.</summary>
public sealed class StackReleaseCommandTests : IAsyncLifetime
{
    private const string StackId = "00000000000000000000000k1";
    private const string Digest = "@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private readonly string _directory = Directory.CreateTempSubdirectory("release-").FullName;
    private readonly Service _web = Records.Web(1);
    private readonly StackRelease _failed = new()
    {
        State = ReleaseState.Failed,
        Reason = "service web: paused",
        Commit = "fedcba9876543210fedcba9876543210fedcba98",
        Images = { $"web:2{Digest}" },
    };

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _web.Spec.Labels["com.docker.stack.namespace"] = "app";
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(_web);
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 1 });
        _daemon.Control.Stacks.Add(
            new Stack
            {
                Id = StackId,
                Name = "app",
                Revision = new() { Number = 2 },
                Release = _failed,
            }
        );
    }

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task History_shows_outcome_commit_image_and_the_author_on_a_removed_node()
    {
        StackRelease first = new() { State = ReleaseState.Succeeded, Images = { "web:1" } };
        StackRelease rollback = new(first) { RestoredRevision = 1 };
        _daemon.Control.StackRevisions.AddRange([
            RevisionOf(1, "local:00000000000000000000000zz", first, nodeName: "m9"),
            RevisionOf(2, "user:ci", _failed),
            RevisionOf(3, "user:alice", rollback),
        ]);

        string[][] table =
        [
            .. (await _daemon.OkAsync("stack", "history", "app"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line =>
                    line.Split("   ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                ),
        ];
        Assert.Equal(["REVISION", "CREATED", "BY", "OUTCOME", "COMMIT", "IMAGE", "CHANGES"], table[0]);
        Assert.Equal(["alice", "succeeded", "web:1", "rollback to revision 1"], table[1][2..]);
        Assert.Equal(["ci", "failed", "fedcba987654", "web:2@01234567"], table[2][2..6]);
        Assert.EndsWith("(service web: paused)", table[2][6], StringComparison.Ordinal);
        Assert.Equal(["root on m9", "succeeded", "web:1", "created"], table[3][2..]);
        Assert.Contains(
            $"{_failed.Commit} web:2{Digest}\n",
            await _daemon.OkAsync("stack", "history", "--format", "{{.Commit}} {{.Image}}", "app"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Explains_a_stack_and_counts_a_task_that_is_not_restarted()
    {
        Cluster.Api.V1.Task ended = Records.Task(1, 1, TaskState.Failed);
        ended.DesiredState = TaskState.Shutdown;
        _daemon.Control.Tasks.Add(ended);

        string[] lines = (await _daemon.OkAsync("explain", "app")).Split('\n');
        Assert.Equal("stack app: revision 2 (commit fedcba987654) failed: service web: paused", lines[0]);
        Assert.Contains("cluster stack rollback app", lines[1], StringComparison.Ordinal);
        Assert.StartsWith("service web: 0 of 1 tasks running", lines[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restarts_a_service_with_nothing_else_changed()
    {
        ServiceSpec expected = new(_web.Spec) { ForceUpdate = _web.Spec.ForceUpdate + 1 };
        Assert.Equal("web\n", await _daemon.OkAsync("service", "restart", "-d", "web", "web"));
        ServiceSpec sent = Assert.IsType<UpdateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal((expected.ForceUpdate, expected.Container.Image), (sent.ForceUpdate, sent.Container.Image));
    }

    [Fact]
    public async Task Restarts_nothing_if_a_name_is_wrong()
    {
        Assert.Equal(1, (await _daemon.RunAsync("service", "restart", "-d", "web", "typo")).ExitCode);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Reads_variable_files_in_order_and_instead_of_the_default_one()
    {
        string file = Write("stack.yml", "services: {web: {image: 'web:${TAG}', user: '${OWNER}${ONLY_DEFAULT:-}'}}");
        Write(".env", "TAG=default\nONLY_DEFAULT=-wrong\n");
        string common = Write("common.env", "\uFEFFTAG=1\r\nOWNER=shop\r\n");
        string staging = Write("staging.env", "TAG=${TAG}-staging");

        await _daemon.OkAsync("stack", "deploy", "-d", "--env-file", common, "--env-file", staging, "-c", file, "app");
        ContainerSpec sent = Assert.IsType<DeployStackRequest>(_daemon.Control.Changes[^1]).Spec.Services[0].Container;
        Assert.StartsWith("web:1-staging", sent.Image, StringComparison.Ordinal);
        Assert.Equal("shop", sent.User);
    }

    [Fact]
    public async Task Deploys_nothing_if_a_variable_file_is_missing()
    {
        string file = Write("stack.yml", "services: {web: {image: 'web:${TAG:-1}'}}");
        string missing = Path.Combine(_directory, "production.env");
        CliResult result = await _daemon.RunAsync("stack", "deploy", "--env-file", missing, "-c", file, "app");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("no such file (--env-file)", result.Error, StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    private Revision RevisionOf(int number, string by, StackRelease release, string nodeName = "") =>
        new()
        {
            OwnerId = StackId,
            Number = number,
            AtTicks = new DateTime(2026, 1, number, 0, 0, 0, DateTimeKind.Utc).Ticks,
            By = by,
            NodeName = nodeName,
            Release = release,
            Services = { _web.Spec },
        };

    private string Write(string name, string text)
    {
        string path = Path.Combine(_directory, name);
        File.WriteAllText(path, text);
        return path;
    }
}

using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Cluster.LabTests.Stacks;
using Cluster.Model;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Upgrades;

/// <summary>
/// A cluster of the last release becomes one of today, node by node, as people upgrade: a page is asked for all the time, and a database with a
/// volume and a secret writes. No request fails, no container is started again, and until the last manager is upgraded every node could go back.
/// A route keeps its certificate, a replicated volume keeps its data and snapshot, and every node ends up with today's proxy.
/// A release that began before the upgrade finishes after it, and the old command line still works.
/// No acknowledged change is lost. The feature level rises with the last manager, and the release then refuses the cluster's state.
/// </summary>
[Collection(ReleaseLabCollection.Name)]
[Trait("Suite", "upgrade")]
public sealed class ReleaseUpgradeTests(ReleaseLabFixture fixture, ITestOutputHelper output)
{
    private const int Port = 8091;
    private const string Password = "released";
    private const string Writes =
        "echo \"$(cat /run/secrets/password)\" >/data/password; while :; do echo $((n = n + 1)) >>/data/writes; sleep 0.1; done";

    private static readonly TimeSpan Limit = Eventually.Patience, LimitOfCall = TimeSpan.FromMinutes(1);

    /// <summary>What was made with the release's programs, as its command line and today's show it.</summary>
    private static readonly string[][] Lists =
    [
        ["service", "ls", "--format", "{{.ID}} {{.Name}} {{.Mode}} {{.Image}} {{.Ports}}"],
        ["service", "inspect", "page", "--format", "{{json .Spec}}"],
        ["service", "inspect", "db", "--format", "{{json .Spec}}"],
        ["route", "ls", "--no-resolve", "--format", "{{.Definition}} {{.Service}} {{.Issuer}} {{.NotAfter}}"],
        ["secret", "ls", "--format", "{{.ID}} {{.Name}}"],
        ["network", "ls", "--filter", "driver=overlay", "--format", "{{.ID}} {{.Name}}"],
        ["node", "ls", "--format", "{{.ID}} {{.Hostname}} {{.Availability}}"],
    ];

    [Fact]
    public Task Upgrades_node_by_node_without_a_failed_request_and_back_until_the_last_manager() => fixture.RunAsync(output, async (lab, ct) =>
    {
        var (released, today) = (ReleaseLabFixture.Released, Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS")!);
        await CreateAsync(lab, ct);
        var containers = await UntouchedContainers.ListAsync(lab, lab.Hosts, ct);
        var volume = new UpgradedVolume(lab, Password);
        await volume.CreateAsync(ct); // Its task is not among the untouched containers, because it moves.
        await volume.ScheduleBackupAsync(ct);
        var stacks = new UpgradedStacks(lab, ct);
        await stacks.BeginAsync();
        using var scope = new UpgradedScope(lab, ct);
        await scope.CreateAsync();
        var route = new UpgradedRoute(lab);
        await route.RecordAsync(ct);
        await AllNodesRunAsync(lab, route, released, ct);
        var managers = lab.Managers.Select(lab.Connect).ToList();
        using var labels = await LabelLoad.StartAsync(managers, new Random(Repetitions.Seed()), ct);
        var before = await ListAsync(lab, ct);
        using var manager = lab.Connect(lab.Managers[0]);
        var releasedLevel = await manager.FeatureLevelAsync(LimitOfCall, ct);
        await using var load = await PageLoad.StartAsync(lab, Port, Repetitions.Of("LAB_REQUESTS_PER_SECOND", 50));

        // The leader before the last one, so that both builds lead for a while.
        var leader = await QuorumState.LeaderAsync(lab, lab.Managers[0], ct);
        var last = lab.Managers.Last(host => host != leader);
        string[] first = [.. lab.Workers, .. lab.Managers.Where(host => host != leader && host != last), leader];
        foreach (var host in first) await UpgradeAsync(host, today);
        await CreateLaterAsync(lab, ct);
        foreach (var host in (string[])[leader, lab.Workers[0]]) await UpgradeAsync(host, released);
        await RestartLaterAsync(lab, starts: 2, ct);

        // The two workers run different builds now, and each build sends the volume to the other.
        await volume.MoveAsync(ct);
        await volume.AssertBackupHasAllLinesAsync(today, ct);
        await volume.MoveAsync(ct);
        await volume.AssertBackupHasAllLinesAsync(today, ct);
        foreach (var host in (string[])[leader, lab.Workers[0]]) await UpgradeAsync(host, today);
        await RestartLaterAsync(lab, starts: 3, ct);
        (await lab.ClusterAsync(lab.Workers[0], ["rm", "-f", "-v", "later"], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "rm", "--wait", "later"], ct)).OrThrow();
        Assert.Equal(releasedLevel, await manager.FeatureLevelAsync(LimitOfCall, ct));
        Assert.Equal(before, await ListAsync(lab, ct));

        // Workers do not hold the feature level back.
        await UpgradeAsync(lab.Workers[0], released);
        await UpgradeAsync(last, today);
        await Eventually.HoldsAsync("the cluster is at today's feature level", Limit, async token =>
        {
            var level = await manager.FeatureLevelAsync(LimitOfCall, token);
            return level == FeatureLevels.Supported ? null : $"{level}";
        }, ct);
        await UpgradeAsync(lab.Workers[0], today);
        await AllNodesRunAsync(lab, route, today, ct);
        await load.IsAnsweredAsync(ct);
        var report = await load.StopAsync();
        output.WriteLine($"{report}");
        Assert.Empty(report.Failures);
        await containers.StillRunAsync(ct);
        Assert.Equal(before, await ListAsync(lab, ct));
        await labels.StopAsync();
        await labels.CheckAndRemoveAsync(managers, ct);
        managers.ForEach(connection => connection.Dispose());
        await IsWholeAsync(lab, ct);
        await volume.MoveAsync(ct);
        await scope.AssertSameAccessAsync(Path.Combine(today, "cluster"));
        await volume.AssertSnapshotRestoresAsync(ct);
        await volume.AssertScheduledBackupRunsAsync(ct);
        await Task.WhenAll(volume.RemoveServiceAsync(ct), stacks.FinishAsync());
        await RefusesTheStateAsync(lab, last, released, releasedLevel, ct);
        await lab.UpgradeAsync(last, today, ct);
        await QuorumState.IsWholeAsync(lab, ct);
        await RemoveAsync(lab, ct);

        async Task UpgradeAsync(string host, string programs)
        {
            await lab.UpgradeAsync(host, programs, ct);
            await QuorumState.IsWholeAsync(lab, ct);
            await load.IsAnsweredAsync(ct);
            await route.AssertServedAsync(host, ct);
            output.WriteLine($"{host} runs {Path.GetFileName(programs)}: {await load.CountFailuresAsync()} requests failed");
        }
    }, more: Eventually.Patience);

    /// <summary>The release meets the newer state in an entry of the log, which ends it, or in its snapshot, which it cannot start with.</summary>
    private static async Task RefusesTheStateAsync(Lab lab, string host, string released, int level, CancellationToken ct)
    {
        await lab.RunAsync(["upgrade", host, released], ct); // which may end before the script has seen it listen
        await Eventually.HoldsAsync($"{host} refuses the newer state", Limit, async token =>
        {
            var log = (await lab.RunAsync(["logs", host, "-n60"], token)).OrThrow().Output;
            var namesLevels = log.Contains($"at feature level {FeatureLevels.Supported}", StringComparison.Ordinal)
                && log.Contains($"up to level {level}", StringComparison.Ordinal);
            var isWithoutManager = log.Contains("clusterd is exiting", StringComparison.Ordinal)
                || log.Contains("roles could not be started", StringComparison.Ordinal);
            return namesLevels && isWithoutManager ? null : log;
        }, ct);
    }

    /// <summary>Every node reports the version of these binaries, and serves the route with their proxy.</summary>
    private static async Task AllNodesRunAsync(Lab lab, UpgradedRoute route, string programs, CancellationToken ct)
    {
        var version = (await lab.ExecuteAsync(lab.Managers[0], [Path.Combine(programs, "clusterd"), "--version"], ct)).OrThrow().Output;
        await Eventually.HoldsAsync($"all nodes report version {version}", Limit, async token =>
        {
            var nodes = await lab.ClusterAsync(["node", "ls", "--format", "{{.EngineVersion}}"], token);
            return nodes.Lines.Count(line => line == version) == lab.Hosts.Count ? null : nodes.Output + nodes.Errors;
        }, ct);
        foreach (var host in lab.Hosts)
        {
            await route.WaitForProxyAsync(host, programs, ct);
            await route.AssertServedAsync(host, ct);
        }
    }

    private static async Task CreateAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterWithInputAsync(lab.Managers[0], Password, ["secret", "create", "password", "-"], ct)).OrThrow();
        (await lab.ClusterAsync(["network", "create", "--label", "a=b", "inside"], ct)).OrThrow();
        (await lab.ClusterAsync(
            [
                "service", "create", "--name", "page", "--replicas", "4", "--network", "inside", "--route", UpgradedRoute.Site,
                "--publish", $"{Port.ToString(CultureInfo.InvariantCulture)}:80", "lab/nginx:1",
            ],
            ct)).OrThrow();
        (await lab.ClusterAsync(
            [
                "service", "create", "--name", "db", "--network", "inside", "--secret", "password", "--mount", "type=volume,source=data,target=/data",
                "--env", "COLOUR=blue", "--entrypoint", "sh", "lab/web:1", "-c", Writes,
            ],
            ct)).OrThrow();
        string[] box =
            ["run", "-d", "--name", "box", "-v", "/kept", "--entrypoint", "sh", "lab/web:1", "-c", "echo kept >>/kept/file; sleep 100000"];
        (await lab.ClusterAsync(lab.Workers[0], box, ct)).OrThrow();
        foreach (var host in lab.Hosts) await lab.AnswersAsync(host, Port, ct);
    }

    private static async Task<string> ListAsync(Lab lab, CancellationToken ct)
    {
        List<string> shown = [];
        foreach (var list in Lists) shown.Add((await lab.ClusterAsync(list, ct)).OrThrow().Output);
        return string.Join('\n', shown);
    }

    /// <summary>The database has written on without a gap, and a container of a machine has what it had, also when it is started again.</summary>
    private static async Task IsWholeAsync(Lab lab, CancellationToken ct)
    {
        var task = Assert.Single(await lab.TasksAsync("db", ct));
        var check = await lab.ClusterAsync(
            ["task", "exec", task.Id, "sh", "-c", "cat /data/password; awk '$1 != NR { print \"gap\", NR }' /data/writes; wc -l </data/writes"], ct);
        Assert.Equal(Password, check.OrThrow().Lines[0]);
        Assert.True(int.Parse(Assert.Single(check.Lines.Skip(1)), CultureInfo.InvariantCulture) > 100);
        (await lab.ClusterAsync(lab.Workers[0], ["restart", "-t", "1", "box"], ct)).OrThrow();
        await HasLinesAsync(lab, lab.Workers[0], ["exec", "box", "cat", "/kept/file"], 2, ct);
    }

    /// <summary>What today's programs make on a worker that then goes back to the release: its data must be found there.</summary>
    private static async Task CreateLaterAsync(Lab lab, CancellationToken ct)
    {
        string[] command = ["--entrypoint", "sh", "lab/web:1", "-c", "for i in /kept*; do echo kept >>$i/file; done; exec sleep 100000"];
        (await lab.ClusterAsync(lab.Workers[0], ["run", "-d", "--name", "later", "-v", "/kept", "-v", "later-box:/kept2", .. command], ct)).OrThrow();
        string[] create =
        [
            "service", "create", "--name", "later", "--constraint", $"node.hostname=={lab.Workers[0]}", "--stop-grace-period", "1s",
            "--mount", "type=volume,source=later,target=/kept", .. command,
        ];
        (await lab.ClusterAsync(create, ct)).OrThrow();
    }

    private static async Task RestartLaterAsync(Lab lab, int starts, CancellationToken ct)
    {
        (await lab.ClusterAsync(lab.Workers[0], ["restart", "-t", "1", "later"], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "update", "--force", "later"], ct)).OrThrow();
        await HasLinesAsync(lab, lab.Workers[0], ["exec", "later", "cat", "/kept/file", "/kept2/file"], 2 * starts, ct);
        await HasLinesAsync(lab, lab.Managers[0], ["task", "exec", "later.1", "cat", "/kept/file"], starts, ct);
    }

    /// <summary>A program writes its line a moment after its start.</summary>
    private static Task HasLinesAsync(Lab lab, string host, string[] command, int count, CancellationToken ct) =>
        Eventually.HoldsAsync($"{string.Join(' ', command)} prints {count} lines", Limit, async token =>
        {
            var result = await lab.ClusterAsync(host, command, token);
            return result.ExitCode == 0 && result.Lines.SequenceEqual(Enumerable.Repeat("kept", count)) ? null : result.Output + result.Errors;
        }, ct);

    private static async Task RemoveAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(lab.Workers[0], ["rm", "-f", "-v", "box"], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "rm", "--wait", "page", "db"], ct)).OrThrow();
        await lab.RemoveSecretAsync("password", ct);
        (await lab.ClusterAsync(["network", "rm", "inside"], ct)).OrThrow();
    }
}

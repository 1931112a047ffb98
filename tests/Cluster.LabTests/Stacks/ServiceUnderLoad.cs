using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>
/// A service behind a published port that is asked all the time, through all nodes, each time on a new connection: while people change it and take a
/// node out, of which nobody may notice anything, and while a task of it dies.
/// </summary>
/// <param name="lab">The lab.</param>
/// <param name="replicas">How many tasks it has.</param>
/// <param name="rate">Requests in a second.</param>
/// <param name="isChecked">Has a health check. Without one its tasks take a moment until they listen.</param>
/// <param name="output">Where the figures go.</param>
internal sealed class ServiceUnderLoad(Lab lab, int replicas, int rate, bool isChecked, ITestOutputHelper output)
{
    private const string Service = "unbroken", Image = "lab/nginx:1", NextImage = "lab/nginx:2", Drained = "w1";
    private const int Port = 8090;
    private static readonly TimeSpan Limit = Eventually.Patience;

    public async Task CreateAsync(CancellationToken ct)
    {
        await OnEveryHostAsync(["ctr", "images", "tag", "--force", "docker.io/" + Image, "docker.io/" + NextImage], ct);
        string[] flags =
        [
            "--replicas", Text(replicas), "--publish", $"{Text(Port)}:80", "--update-parallelism", "2", "--update-monitor", "1s",
            "--rollback-parallelism", "2", "--rollback-monitor", "1s", "--restart-delay", "1s",
        ];
        string[] container = isChecked
            ? [
                "--health-cmd", "wget -q -O /dev/null http://127.0.0.1/", "--health-start-period", "1m", "--health-start-interval", "200ms", Image]
            : ["--entrypoint", "sh", Image, "-c", "busybox sleep 0.5; exec nginx -c /etc/nginx/nginx.conf"];
        (await lab.ClusterAsync(["service", "create", "--name", Service, .. flags, .. container], ct)).OrThrow();
        foreach (var host in lab.Hosts)
        {
            await lab.AnswersAsync(host, Port, ct);
        }
    }

    /// <summary>Scales, updates, rolls back and moves it: no request fails.</summary>
    public async Task ChangeAsync(CancellationToken ct)
    {
        await using var load = await PageLoad.StartAsync(lab, Port, rate);
        await DoAsync("scaled down", ["service", "scale", $"{Service}={Text(replicas / 2)}"]);
        await DoAsync("scaled up", ["service", "scale", $"{Service}={Text(replicas)}"]);
        await DoAsync("updated", ["service", "update", "--image", NextImage, Service]);
        await DoAsync("rolled back", ["service", "rollback", Service]);
        await DoAsync("drained a node", ["node", "update", "--availability", "drain", "--wait", Drained]);
        await Eventually.HoldsAsync($"nothing runs on {Drained}", Limit, async token =>
        {
            var containers = await lab.ContainersAsync(Drained, token);
            return containers.Count == 0 ? null : string.Join('\n', containers);
        }, ct);
        await load.IsAnsweredAsync(ct);
        var report = await load.StopAsync();
        output.WriteLine($"changed: {report}");
        AssertNone(report.Failures, "while the service was changed");

        async Task DoAsync(string what, string[] command)
        {
            await load.IsAnsweredAsync(ct);
            var begin = TimeProvider.System.GetTimestamp();
            (await lab.ClusterAsync(command, ct)).OrThrow();
            var time = TimeProvider.System.GetElapsedTime(begin);
            var failures = await load.CountFailuresAsync();
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what} in {time.TotalSeconds:F1} s, {failures} requests failed"));
        }
    }

    /// <summary>Kills a task: requests fail that it had already, and none that began later.</summary>
    public async Task LoseTaskAsync(CancellationToken ct)
    {
        await using var load = await PageLoad.StartAsync(lab, Port, rate);
        await load.IsAnsweredAsync(ct);
        // The replacements after a drain may still be starting, and a port that has never accepted a connection refuses at once.
        await load.ReachesTasksAsync(replicas, ct);
        var victim = (await lab.ContainersAsync(ct)).First(container => container.State == "RUNNING");
        var begin = TimeProvider.System.GetUtcNow();
        const string kill = "kill -KILL $0; while grep -qs '^State:.[^ZX]' /proc/$0/status; do :; done; date +%s%3N";
        var end = (await lab.ExecuteAsync(victim.Host, ["sh", "-c", kill, Text(victim.ProcessId)], ct)).OrThrow().Output;
        var gone = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(end, CultureInfo.InvariantCulture) + 1);
        await Eventually.HoldsAsync("the task has a successor", Limit, async token =>
        {
            var tasks = await lab.TasksAsync(Service, token);
            return tasks.Count(task => task.IsRunning) == replicas && tasks.Any(task => task.State == "Failed") ? null : string.Join('\n', tasks);
        }, ct);
        await load.IsAnsweredAsync(ct);
        var report = await load.StopAsync();
        output.WriteLine($"lost a task: {report}");
        AssertNone([.. report.Failures.Where(request => request.Begin > gone || request.Begin + request.Time < begin)], "before or after the kill");
    }

    public async Task RemoveAsync(CancellationToken ct)
    {
        (await lab.ClusterAsync(["node", "update", "--availability", "active", Drained], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await OnEveryHostAsync(["ctr", "images", "rm", "docker.io/" + NextImage], ct);
    }

    private static void AssertNone(IReadOnlyList<PageRequest> failures, string when) =>
        Assert.True(failures.Count == 0, $"{failures.Count} requests failed {when}:\n{string.Join('\n', failures)}");

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);

    private async Task OnEveryHostAsync(IReadOnlyList<string> command, CancellationToken ct)
    {
        foreach (var host in lab.Hosts)
        {
            (await lab.ExecuteAsync(host, [.. command], ct)).OrThrow();
        }
    }
}

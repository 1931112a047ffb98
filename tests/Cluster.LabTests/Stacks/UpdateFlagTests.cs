using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>One <c>service update</c> that takes and adds something of every list, as the container sees it.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class UpdateFlagTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "exchanged", Spread = "spread";
    private const int Port = 8081;

    /// <summary>A flag, what it is given with 'create' and what with 'update', and by what the first goes.</summary>
    private static readonly (string Flag, string Old, string New, string Name)[] Settings =
    [
        ("--env", "OLD=old-variable", "NEW=new-variable", "OLD"),
        ("--label", "old=old-label", "new=new-label", "old"),
        ("--container-label", "old=old-mark", "new=new-mark", "old"),
        ("--mount", "type=tmpfs,target=/old-mount", "type=tmpfs,target=/new-mount", "/old-mount"),
        ("--secret", "old-secret", "new-secret", "old-secret"),
        ("--config", "source=old-config,target=/old-config", "source=new-config,target=/new-config", "old-config"),
        ("--host", "old-host:192.0.2.1", "new-host:192.0.2.2", "old-host"),
        ("--dns", "192.0.2.3", "192.0.2.4", "192.0.2.3"),
        ("--dns-search", "old-domain", "new-domain", "old-domain"),
        ("--dns-option", "ndots:2", "ndots:3", "ndots:2"),
        ("--group", "3001", "3002", "3001"),
        ("--sysctl", "kernel.msgmax=4001", "kernel.msgmnb=4002", "kernel.msgmax"),
        ("--ulimit", "nofile=5001:5001", "msgqueue=5002:5002", "nofile"),
        ("--constraint", "node.hostname==w1", "node.hostname==w2", "node.hostname==w1"),
        ("--network", "old-network", "host", "old-network"),
    ];

    /// <summary>How they show. On the node's own network only, the service's name servers are those of the container.</summary>
    private static readonly string[]
        Old = ["old-variable", "old-label on-w1", "old-mark", "/old-mount", "old-secret", "old-config", "old-host", "old-domain", "ndots:2", "3001",
            "4001", "5001", "10.77.0."],
        New = ["new-variable", "new-label on-w2", "new-mark", "/new-mount", "new-secret", "new-config", "new-host", "new-domain", "ndots:3", "3002",
            "4002", "5002", "10.99.0.22", "192.0.2.4"];

    [Fact]
    public async Task Takes_what_was_there_and_gives_something_else() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(["network", "create", "--subnet", "10.77.0.0/24", "old-network"], ct)).OrThrow();
        foreach (var kind in (string[])["secret", "config"])
            foreach (var age in (string[])["old", "new"])
                (await lab.ClusterWithInputAsync(lab.Managers[0], age, [kind, "create", $"{age}-{kind}", "-"], ct)).OrThrow();
        (await lab.ClusterAsync(
        [
            "service", "create", "--name", Service, "--publish", $"{Port}:80",
            "--env", "ABOUT={{.Service.Labels.old}}{{.Service.Labels.new}} on-{{.Node.Hostname}}",
            .. Settings.SelectMany(setting => new[] { setting.Flag, setting.Old }), "lab/web:1",
        ], ct)).OrThrow();
        await ShowsAsync(lab, Old, New, ct);
        await lab.AnswersAsync("m1", Port, ct);
        await PlacesAsync(lab, ct);
        await KeepsWhatRunsAsync(lab, ct);

        (await lab.ClusterAsync(
        [
            "service", "update", "--publish-rm", "80", "--update-monitor", "1s",
            .. Settings.SelectMany(setting => new[] { setting.Flag + "-rm", setting.Name, setting.Flag + "-add", setting.New }), Service,
        ], ct)).OrThrow();
        await ShowsAsync(lab, New, [.. Old, "192.0.2.3"], ct);
        Assert.NotEqual(0, (await lab.FetchAsync("m1", Port, ct)).ExitCode);

        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["network", "rm", "old-network"], ct)).OrThrow();
        (await lab.ClusterAsync(["config", "rm", "old-config", "new-config"], ct)).OrThrow();
        foreach (var secret in (string[])["old-secret", "new-secret"]) await lab.RemoveSecretAsync(secret, ct);
    });

    /// <summary>Nothing is stopped for an image that nobody has, and the way back replaces nothing either.</summary>
    private static async Task KeepsWhatRunsAsync(Lab lab, CancellationToken ct)
    {
        var before = (await lab.TasksAsync(Service, ct)).Single(task => task.IsRunning);
        Assert.NotEqual(0, (await lab.ClusterAsync(["service", "update", "--image", "lab/web:nosuch", Service], ct)).ExitCode);
        await lab.AnswersAsync("m1", Port, ct);
        (await lab.ClusterAsync(["service", "rollback", Service], ct)).OrThrow();
        Assert.Equal(before.Id, (await lab.TasksAsync(Service, ct)).Single(task => task.IsRunning).Id);
    }

    /// <summary>
    /// What no node has is waited for. Without it there are as many tasks on the one node with a label as on both others, and the name stands for
    /// all of them.
    /// </summary>
    private static async Task PlacesAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(["node", "update", "--label-add", "zone=far", "w2"], ct)).OrThrow();
        (await lab.ClusterAsync(
        [
            "service", "create", "--detach", "--name", Spread, "--replicas", "6", "--network", "old-network", "--endpoint-mode", "dnsrr",
            "--placement-pref", "spread=node.labels.zone", "--reserve-cpu", "1000", "--reserve-memory", "9000G", "--generic-resource", "gpu=1",
            "lab/web:1",
        ], ct)).OrThrow();
        await Eventually.HoldsAsync("all that is missing is named", Eventually.Patience, async token =>
        {
            var why = (await lab.ClusterAsync(["explain", $"{Spread}.1"], token)).Output;
            return ((string[])["\nCPUs ", "\nmemory ", "\ngpu "]).All(what => why.Contains(what, StringComparison.Ordinal)) ? null : why;
        }, ct);
        (await lab.ClusterAsync(
        [
            "service", "update", "--update-monitor", "1s", "--reserve-cpu", "0", "--reserve-memory", "0", "--generic-resource-rm", "gpu", Spread,
        ], ct)).OrThrow();
        var tasks = (await lab.TasksAsync(Spread, ct)).Where(task => task.IsRunning).ToArray();
        Assert.Equal((6, 3), (tasks.Length, tasks.Count(task => task.Host == "w2")));
        await Eventually.HoldsAsync("the name stands for all tasks", Eventually.Patience, async token =>
        {
            var found = (await lab.ClusterAsync(["task", "exec", tasks[0].Id, "nslookup", "-type=a", Spread], token)).Output;
            return found.Split("Address: 10.77.0.").Length == 7 ? null : found;
        }, ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Spread], ct)).OrThrow();
        (await lab.ClusterAsync(["node", "update", "--label-rm", "zone", "w2"], ct)).OrThrow();
    }

    private static async Task ShowsAsync(Lab lab, string[] what, string[] andNot, CancellationToken ct)
    {
        const string Script =
            "env; mount | grep -o '/.*-mount'; ls / /run/secrets; cat /etc/hosts /etc/resolv.conf /proc/sys/kernel/msgm*; "
                + "grep -E 'open files|msgqueue' /proc/1/limits; grep Groups /proc/1/status; ip -4 addr";
        var task = (await lab.TasksAsync(Service, ct)).Single(task => task.IsRunning);
        var about = (await lab.ExecuteAsync(task.Host, ["ctr", "containers", "info", task.Id], ct)).OrThrow();
        var seen = (await lab.ClusterAsync(["task", "exec", task.Id, "sh", "-c", Script], ct)).OrThrow().Output
            + about.Lines.Single(line => line.Contains("-mark\"", StringComparison.Ordinal));
        Assert.All(what, text => Assert.Contains(text, seen, StringComparison.Ordinal));
        Assert.All(andNot, text => Assert.DoesNotContain(text, seen, StringComparison.Ordinal));
    }
}

using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Scopes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Logs;

/// <summary>Logs outlive their tasks, services and stacks, and are searched on the nodes.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class RetainedLogTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "lasting";
    private const string Loop = Stack + "_loop";
    private const int Starts = 7;

    /// <summary>The task crashes until its seventh start. The volume counts the starts.</summary>
    private const string StackFile = """
        services:
          loop:
            image: lab/web:1
            entrypoint:
              - sh
              - -c
              - |
                echo >>/d/n; n=$$(wc -l </d/n)
                [ $$n = 1 ] && echo FIRST-CAUSE
                echo start $$n
                [ $$n -ge 7 ] && exec sleep 999
                exit 1
            stop_grace_period: 1s
            volumes: ["starts:/d"]
            deploy:
              restart_policy: {delay: 100ms}
              placement: {constraints: [node.hostname==w1]}
        volumes:
          starts:
        """;

    private static readonly string[] All =
    [
        "FIRST-CAUSE",
        .. Enumerable.Range(1, Starts).Select(start => $"start {start}"),
    ];

    [Fact]
    public async Task The_first_log_of_a_crash_loop_outlives_its_task_its_stack_and_a_reboot() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            (
                await lab.ClusterWithInputAsync("m1", StackFile, ["stack", "deploy", "--detach", "-c", "-", Stack], ct)
            ).OrThrow();
            await PrintsAsync(lab, ["service", "logs", "--raw", Loop], All, ct);
            await Eventually.HoldsAsync(
                "the first task has lost its record",
                Eventually.Patience,
                async token => (await lab.TasksAsync(Loop, token)).Count < Starts ? null : "all are there",
                ct
            );
            await SearchAsync(lab, ct);
            await MergeAndFollowAsync(lab, ct);
            await RemoveAsync(lab, ct);
            await LoseNodeAsync(lab, ct);
            await ReadWithScopeAsync(lab, ct);
            await TurnOffAsync(lab, ct);
        });

    private static async Task SearchAsync(Lab lab, CancellationToken ct)
    {
        Assert.Equal(All, await LogsAsync(lab, [], ct));
        Assert.Equal(["FIRST-CAUSE"], await LogsAsync(lab, ["--grep", "first-", "-i"], ct));
        Assert.Equal(["start 2", "start 6"], await LogsAsync(lab, ["--grep", "^start [26]$"], ct));
        Assert.Empty(await LogsAsync(lab, ["--grep", "start .", "-F"], ct));

        string[] times = [.. (await LogsAsync(lab, ["-t"], ct)).Select(line => line.Split(' ')[0])];
        Assert.Equal(All[2..5], await LogsAsync(lab, ["--since", times[2], "--until", times[4]], ct));

        CommandResult prefixed = await lab.ClusterAsync(["service", "logs", "--grep", "FIRST", Loop], ct);
        Assert.Matches($@"^{Loop}\.1\.\w{{12}}@w1 +\| FIRST-CAUSE$", prefixed.Output);
        Assert.Empty(prefixed.Errors);

        CommandResult docker = await lab.ExecuteAsync(
            "m1",
            [DockerClientTests.Docker, "service", "logs", "--raw", Loop],
            ct
        );
        Assert.Equal(All, docker.OrThrow().Lines);
    }

    /// <summary>Two more nodes print lines in turns, while a reader follows them.</summary>
    private static async Task MergeAndFollowAsync(Lab lab, CancellationToken ct)
    {
        const string Ticks = Stack + "_ticks";
        string[] create =
        [
            "service",
            "create",
            "--name",
            Ticks,
            "--mode",
            "global",
            "--label",
            $"com.docker.stack.namespace={Stack}",
        ];
        string[] program =
        [
            "--stop-grace-period",
            "1s",
            "--entrypoint",
            "sh",
            "lab/web:1",
            "-c",
            "while true; do echo tick; echo tock; sleep 0.3; done",
        ];
        (await lab.ClusterAsync([.. create, .. program], ct)).OrThrow();

        string until = TimeProvider.System.GetUtcNow().AddSeconds(3).ToString("O");
        string[] search = ["stack", "logs", "-t", "--grep", "tick|FIRST", "--until", until, Stack];
        CommandResult followed = (await lab.ClusterAsync([.. search, "--follow"], ct)).OrThrow();
        Assert.EndsWith("FIRST-CAUSE", followed.Lines[0], StringComparison.Ordinal);
        Assert.DoesNotContain("tock", followed.Output, StringComparison.Ordinal);

        CommandResult merged = (await lab.ClusterAsync(search, ct)).OrThrow();
        string[] times = [.. merged.Lines.Select(line => line.Split(' ')[0])];
        Assert.Equal(times.Order(StringComparer.Ordinal), times);
        Assert.All(lab.Hosts, host => Assert.Contains($"@{host} ", merged.Output, StringComparison.Ordinal));
        (await lab.ClusterAsync(["service", "rm", "--wait", Ticks], ct)).OrThrow();
    }

    private static async Task RemoveAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
        (await lab.ClusterAsync("w1", ["volume", "rm", Stack + "_starts"], ct)).OrThrow();
        await PrintsAsync(lab, ["service", "logs", "--raw", Loop], All, ct);
        await PrintsAsync(lab, ["stack", "logs", "--raw", Stack, "loop"], All, ct);
        Assert.Equal(1, (await lab.ClusterAsync(["service", "logs", Stack + "_never"], ct)).ExitCode);

        // A new service of the same name starts with an empty log.
        (await lab.ClusterAsync(["service", "create", "--name", Loop, "--replicas", "0", "lab/web:1"], ct)).OrThrow();
        Assert.Empty(await LogsAsync(lab, [], ct));
        Assert.Equal(All, await LogsAsync(lab, ["--removed"], ct));
    }

    private static async Task LoseNodeAsync(Lab lab, CancellationToken ct)
    {
        await lab.KillAllAsync("w1", ct);
        CommandResult partial = (await lab.ClusterAsync(["service", "logs", "--removed", Loop], ct)).OrThrow();
        Assert.Empty(partial.Lines);

        // A node that another test has removed from this lab gets a warning too, which may come first.
        Assert.Matches("(?m)^cluster: node w1 .* may be missing", partial.Errors);

        await lab.RebootAsync("w1", ct);
        await PrintsAsync(lab, ["service", "logs", "--raw", "--removed", Loop], All, ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Loop], ct)).OrThrow();
    }

    /// <summary>Another stack has had a service of the same name.</summary>
    private static async Task ReadWithScopeAsync(Lab lab, CancellationToken ct)
    {
        string[] job =
        [
            "service",
            "create",
            "--name",
            Loop,
            "--mode",
            "replicated-job",
            "--label",
            "com.docker.stack.namespace=foreign",
        ];
        (await lab.ClusterAsync([.. job, "--entrypoint", "sh", "lab/web:1", "-c", "echo private"], ct)).OrThrow();
        (await lab.ClusterAsync(["stack", "rm", "foreign"], ct)).OrThrow();
        await PrintsAsync(lab, ["stack", "logs", "--raw", "foreign"], ["private"], ct);

        using CiMachine ci = new(lab, ct);
        await ci.LogInAsync("log-reader", "--stack", Stack);
        Assert.Equal(All, (await ci.RunAsync("cluster", "service", "logs", "--raw", Loop)).OrThrow().Lines);
        await ci.IsRefusedAsync("foreign", "cluster", "stack", "logs", "foreign");
        (await lab.ClusterAsync(["cert", "revoke", "log-reader"], ct)).OrThrow();
    }

    private static async Task TurnOffAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(["node", "update", "--log-retention", "0"], ct)).OrThrow();
        string directory = lab.HostOf("w1").StateDirectory + "/logs/retained";
        await Eventually.HoldsAsync(
            "w1 has deleted its retained logs",
            Eventually.Patience,
            _ => Task.FromResult(Directory.EnumerateDirectories(directory).FirstOrDefault()),
            ct
        );
        (await lab.ClusterAsync(["node", "update", "--log-retention", "7d"], ct)).OrThrow();
    }

    private static async Task<IReadOnlyList<string>> LogsAsync(Lab lab, string[] flags, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "logs", "--raw", .. flags, Loop], ct)).OrThrow().Lines;

    private static Task PrintsAsync(Lab lab, string[] command, string[] lines, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"'{string.Join(' ', command)}' prints all starts in order",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(command, token);
                return result.Lines.SequenceEqual(lines) ? null : result.Output + result.Errors;
            },
            ct
        );
}

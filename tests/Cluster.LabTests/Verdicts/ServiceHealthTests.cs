using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Verdicts;

/// <summary>Checks decide on traffic and restarts, and <c>status</c> reports the outages that visitors see.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ServiceHealthTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string HttpCheck = "--health-http 81/pid";

    [Fact]
    public Task Traffic_restarts_and_status_follow_what_the_tasks_do() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await Scenarios.RunAsync(
                output,
                ("readiness", ReadinessWithdrawsTrafficAndNeverKillsAsync(lab, ct)),
                ("held update", OutageDuringAnUpdateIsCriticalAsync(new(lab, "held", ct), ct)),
                ("timeouts", TimeoutsAreCriticalAsync(new(lab, "frozen", ct))),
                ("HTTP health", UnhealthyTaskIsReplacedAsync(lab, "http", HttpCheck, "rm -f /www/pid", ct)),
                ("hung server", UnhealthyTaskIsReplacedAsync(lab, "hung", HttpCheck, "kill -STOP $(cat /www/pid)", ct)),
                ("TCP health", UnhealthyTaskIsReplacedAsync(lab, "tcp", "--health-tcp 81", "kill $(cat /www/pid)", ct))
            );
        });

    private static async Task ReadinessWithdrawsTrafficAndNeverKillsAsync(Lab lab, CancellationToken ct)
    {
        LabStack stack = new(lab, "unready", ct);
        SiteFile site = new("v1") { Node = lab.Workers[0], Replicas = 2 };
        (await stack.DeployAsync(site.TextFor(stack.Name))).OrThrow();
        string[] roots = await stack.FindRootsAsync("web", site.Replicas);

        // A task without the file responds with 404 for as long as it gets traffic.
        File.Delete(roots[0] + SiteFile.VersionPath);
        await stack.HasTaskErrorAsync("web", "not ready");
        await stack.ServesAsync("v1");
        File.Delete(roots[1] + SiteFile.VersionPath);
        await stack.IsUnavailableAsync();

        await lab.KillDaemonAsync(site.Node, ct);
        await lab.StartAsync(site.Node, ct);
        await stack.IsUnavailableAsync();
        await File.WriteAllTextAsync(roots[0] + SiteFile.VersionPath, "back\n", ct);
        await stack.ServesAsync("back");
        await stack.HasTaskErrorAsync("web", "not ready");

        Assert.Equal(roots, await stack.FindRootsAsync("web", site.Replicas));
        await stack.RemoveAsync();
    }

    private static async Task OutageDuringAnUpdateIsCriticalAsync(LabStack stack, CancellationToken ct)
    {
        SiteFile site = new("v1") { Order = "stop-first" };
        SiteFile hanging = site with { Start = SiteFile.NeverReady };
        (await stack.DeployAsync(site.TextFor(stack.Name))).OrThrow();
        (await stack.DeployAsync(hanging.TextFor(stack.Name), "--detach")).OrThrow();
        await stack.IsUnavailableAsync();
        await stack.BecomesAsync("the problem", "critical missing-replicas", () => ReadProblemsAsync(stack));
        Assert.Equal(["succeeded", "deploying"], await stack.OutcomesAsync());

        string[] roots = await stack.FindRootsAsync("web", 1);
        await File.WriteAllTextAsync(roots[0] + SiteFile.VersionPath, "v2\n", ct);
        await stack.HasOutcomesAsync("succeeded succeeded");
        await stack.ServesAsync("v2");
        await stack.RemoveAsync();
    }

    /// <summary>The task stays ready, because only its page hangs.</summary>
    private static async Task TimeoutsAreCriticalAsync(LabStack stack)
    {
        (await stack.DeployAsync(new SiteFile("v1").TextFor(stack.Name))).OrThrow();
        await stack.ExecPrintsAsync("web", "sed -i '1a sleep 30' /www/cgi-bin/index.cgi", "");
        await stack.BecomesAsync("the problem", "critical failing-requests", async () =>
        {
            await stack.VisitAsync("", "--max-time", "3");
            return await ReadProblemsAsync(stack);
        });
        await stack.RemoveAsync();
    }

    /// <summary>The check goes to a second server, so that the container outlives the fault.</summary>
    private static async Task UnhealthyTaskIsReplacedAsync(
        Lab lab,
        string name,
        string target,
        string fault,
        CancellationToken ct
    )
    {
        const string Script = "httpd -f -p 81 -h /www & echo $! >/www/pid; exec serve";
        LabStack stack = new(lab, $"checked-{name}", ct);
        string service = $"{stack.Name}_web";
        string check = $"{target} --health-interval 1s --health-start-period 5m";
        string create =
            $"service create --name {service} --constraint node.role==manager {check} --entrypoint sh lab/web:1 -c";
        (await lab.ClusterAsync([.. create.Split(' '), Script], ct)).OrThrow();
        TaskRow first = Assert.Single(await lab.TasksAsync(service, ct));

        await stack.ExecPrintsAsync("web", fault, "");
        await stack.HasTaskErrorAsync("web", "unhealthy");
        await Eventually.HoldsAsync(
            $"{service} runs a new task",
            Eventually.Patience,
            async token =>
            {
                IReadOnlyList<TaskRow> tasks = await lab.TasksAsync(service, token);
                return tasks.Any(task => task.IsRunning && task.Id != first.Id) ? null : string.Join('\n', tasks);
            },
            ct
        );
        await stack.RunAsync($"service rm --wait {service}");
    }

    /// <summary>Returns the severity and kind of the stack's problems that are not expected.</summary>
    private static async Task<string> ReadProblemsAsync(LabStack stack)
    {
        CommandResult status = await stack.CallAsync("status --format json");
        if (status.Output.Length == 0)
        {
            return status.Errors;
        }

        IEnumerable<string> problems =
            from problem in JsonNode.Parse(status.Output)!["Problems"]!.AsArray()
            where (string?)problem["Stack"] == stack.Name && !(bool)problem["Expected"]!
            select $"{problem["Severity"]} {problem["Kind"]}";
        return string.Join(", ", problems);
    }
}

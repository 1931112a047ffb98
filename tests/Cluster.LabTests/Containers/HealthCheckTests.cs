using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class HealthCheckTests(EngineFixture fixture)
{
    private static CancellationToken Ct => EngineFixture.Ct;

    [Fact]
    public async Task Runs_the_images_check_as_the_containers_own_user_with_its_environment()
    {
        BusyboxImage image = new()
        {
            Reference = "lab/checked:1",
            Process = new JsonObject
            {
                ["Cmd"] = new JsonArray("sleep", "1000"), ["User"] = "web", ["WorkingDir"] = "/home/web", ["Env"] = new JsonArray("IMAGE=busybox"),
                ["Healthcheck"] = new JsonObject
                {
                    ["Test"] = new JsonArray("CMD-SHELL", "(id -u; pwd; echo $IMAGE $OWN) >&2; exit 4"),
                    ["Interval"] = 2_000_000_000L,
                    ["Retries"] = 7,
                },
            },
        };
        await fixture.Engine.Images.LoadAsync(new MemoryStream(image.Build()), Ct);
        await WithContainerAsync(new ContainerSpec { Image = "lab/checked:1", Env = ["OWN=mine"] }, async (plan, health) =>
        {
            Assert.Equal((2, 7, 30), ((int)health!.Interval.TotalSeconds, health.Retries, (int)health.Timeout.TotalSeconds));
            Assert.Equal(new HealthResult(4, "1000 /home/web busybox mine"), await CheckAsync(plan, health));
        });
        await WithContainerAsync(new ContainerSpec { Image = "lab/checked:1", HealthCheck = new HealthCheck { Test = ["NONE"] } }, (_, health) =>
        {
            Assert.Null(health);
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task Says_what_cannot_be_run() => await WithContainerAsync(Checked("CMD", "/no/such/program"), async (plan, health) =>
    {
        HealthResult result = await CheckAsync(plan, health!);
        Assert.Equal(HealthResult.NotRun, result.ExitCode);
        Assert.StartsWith("exec: \"/no/such/program\"", result.Output, StringComparison.Ordinal);
    });

    [Fact]
    public async Task Kills_a_check_at_its_time_out_with_all_that_it_started() =>
        await WithContainerAsync(Checked("CMD-SHELL", "echo begun; sleep 4321 & sleep 4321; true"), async (plan, health) =>
        {
            Assert.Equal(new HealthResult(null, "begun"), await CheckAsync(plan, health! with { Timeout = TimeSpan.FromSeconds(6) }));
            Assert.False(CommandTests.Sleeps("4321"));
        });

    [Fact]
    public async Task Takes_up_after_an_agent_that_ended_in_the_middle_of_a_check() =>
        await WithContainerAsync(Checked("CMD-SHELL", "test -e /tmp/second && exit 0; touch /tmp/second; sleep 1000"), async (plan, health) =>
        {
            using CancellationTokenSource leaving = new();
            Task<HealthResult> first = fixture.Runtime.CheckHealthAsync(plan.TaskId, health!, leaving.Token);
            int pid = await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await Eventually.HoldsAsync(
                "the check runs", Eventually.Patience, _ => Task.FromResult(File.Exists($"/proc/{pid}/root/tmp/second") ? null : "not yet"), Ct);
            await leaving.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
            Assert.Equal(HealthResult.Healthy, await CheckAsync(plan, health!));
        });

    private static ContainerSpec Checked(params string[] test) =>
        new() { Image = "lab/busybox:1", Args = ["sleep", "1000"], HealthCheck = new HealthCheck { Test = test.ToValueList() } };

    private Task<HealthResult> CheckAsync(ContainerPlan plan, HealthCheckConfig health) => fixture.Runtime.CheckHealthAsync(plan.TaskId, health, Ct);

    private async Task WithContainerAsync(ContainerSpec spec, Func<ContainerPlan, HealthCheckConfig?, Task> test)
    {
        ContainerPlan plan = EngineFixture.Plan(spec);
        try
        {
            HealthCheckConfig? health = await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await test(plan, health);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }
}

using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>What the default filter does after runc and libseccomp have compiled it.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class SeccompTests(EngineFixture fixture)
{
    private const string Probe = "/system-calls";

    private static CancellationToken Ct => EngineFixture.Ct;

    [Fact]
    public async Task The_default_filter_confines_the_main_process()
    {
        (_, string output, _) = await fixture.RunAsync(await PlanWithProbeAsync(Probe));
        AssertConfined(output);
    }

    [Fact]
    public async Task The_default_filter_confines_exec()
    {
        ContainerPlan plan = await PlanWithProbeAsync("sleep", "1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            CommandTests.Person client = new();
            Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, new ExecPlan([Probe]), client, Ct));
            AssertConfined(client.Stdout);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    private static void AssertConfined(string output)
    {
        Dictionary<string, string> results = output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => line.Split(' '))
            .ToDictionary(static words => words[0], static words => words[1], StringComparer.Ordinal);
        Assert.Equal("ok", results["inet"]);
        Assert.All(["alg", "alg-upper-bit", "vsock", "vsock-upper-bit", "migrate_pages"], call =>
            Assert.Equal("EPERM", results[call])
        );

        // The error depends on whether the machine's libseccomp knows the call.
        Assert.Matches("EPERM|ENOSYS", results["lsm_list_modules"]);
        Assert.Matches("EPERM|ENOSYS", results["open_tree_attr"]);

        // Not every machine has the 32-bit x86 ABI.
        if (results.TryGetValue("i386-inet", out string? inet))
        {
            Assert.Equal("ok", inet);
            Assert.Equal("EPERM", results["i386-alg"]);
            Assert.Equal("ENOSYS", results["i386-socketcall-alg"]);
            Assert.Equal("EBADF", results["i386-socketcall-listen"]);
        }
    }

    private async Task<ContainerPlan> PlanWithProbeAsync(params string[] arguments)
    {
        string source = Path.Combine(AppContext.BaseDirectory, "../../../Containers/system-calls.c");
        string binary = Path.Combine(fixture.Options.StateDirectory, "system-calls");
        (await Command.RunAsync("gcc", ["-static", "-o", binary, source], Ct)).OrThrow();

        Mount mount = new()
        {
            Type = MountType.Bind,
            Source = binary,
            Target = Probe,
        };
        return EngineFixture.Plan(
            new ContainerSpec
            {
                Image = "lab/busybox:1",
                Args = [.. arguments],
                Mounts = [mount],
            }
        );
    }
}

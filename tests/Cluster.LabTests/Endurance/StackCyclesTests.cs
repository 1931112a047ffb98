using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Stacks;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Endurance;

/// <summary>A stack is deployed and removed again and again, one right after the other: each time it runs, and the daemons do not grow.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "long")]
public sealed class StackCyclesTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private static readonly TimeSpan LimitOfCycle = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Runs_in_every_cycle_and_is_gone_after_it()
    {
        var cycles = Repetitions.Of("LAB_STACK_CYCLES", 2);
        output.WriteLine($"{cycles} cycles; memory in MB, in parentheses what is allocated");
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var stack = new RevisedStack(lab, "cycled");
            for (var cycle = 1; cycle <= cycles; cycle++)
            {
                var begin = TimeProvider.System.GetTimestamp();
                (await stack.DeployAsync(lab.Managers[0], cycle, [], ct)).OrThrow();
                await stack.RemoveAsync(ct);

                // What ran in it has ended by now; what containerd remembers of that goes a moment later.
                await Eventually.HoldsAsync("no container is left", LimitOfCycle, async token =>
                    string.Join(", ", await lab.ContainersAsync(token)) is { Length: > 0 } left ? left : null, ct);
                var time = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
                output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{cycle,6}: {time,5:F1} s; ")
                    + string.Join(", ", lab.Hosts.SelectMany(lab.Processes)));
            }
        }, cycles * LimitOfCycle);
    }
}

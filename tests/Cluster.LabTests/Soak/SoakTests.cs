using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Cluster.LabTests.Soak.Applications;
using Cluster.LabTests.Soak.Planning;
using Cluster.LabTests.Soak.Recording;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Soak;

/// <summary>The whole product with default settings, under operator actions and faults. See the README.</summary>
[Trait("Suite", "soak")]
[Trait("Suite", "long")]
public sealed class SoakTests(ITestOutputHelper output)
{
    /// <summary>A run of this length leaves out Postgres, whose failovers <c>Databases/PostgresTests</c> has.</summary>
    private const int ShortMinutes = 5;

    /// <summary>For the set-up, the last round and its waits. It only keeps a stuck run from hanging.</summary>
    private static readonly TimeSpan Overtime = TimeSpan.FromMinutes(29);

    [Fact]
    public async Task Applications_survive_operators_and_faults()
    {
        int seed = Repetitions.Of("LAB_SEED", SoakPlan.CiSeed);
        int minutes = Repetitions.Of("LAB_SOAK_MINUTES", ShortMinutes);
        TimeSpan duration = TimeSpan.FromMinutes(minutes);
        using CancellationTokenSource limit = new(duration + Overtime, TimeProvider.System);

        // The test's output appears only when it ends.
        string results = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "../out/test-results");
        string file = Path.Combine(Directory.CreateDirectory(results).FullName, "soak-timeline.txt");
        await File.WriteAllTextAsync(file, $"seed {seed}\n", limit.Token);
        Timeline timeline = new(line => File.AppendAllLines(file, [line]));

        Lab lab = DisposableLab.Create("soak", managers: 3, workers: 1);
        IReadOnlyList<Application> applications =
            minutes > ShortMinutes ? Application.All : [.. Application.All.Except([Application.Postgres])];
        SoakRun run = new(applications, lab, timeline, limit.Token);
        try
        {
            await lab.UseAsync(
                output,
                () => run.RunAsync(SoakPlan.Of(seed, Workload.StackNames), duration),
                limit.Token
            );
        }
        catch (Exception failure)
        {
            string repeat = $"sudo LAB_SEED={seed} LAB_SOAK_MINUTES={minutes} deploy/test --filter SoakTests soak";
            string text = await File.ReadAllTextAsync(file, CancellationToken.None);
            throw new InvalidOperationException($"seed {seed}: {failure.Message}\nrepeat: {repeat}\n\n{text}", failure);
        }
        finally
        {
            await limit.CancelAsync(); // ends a command that was running beside a fault
        }

        output.WriteLine(await File.ReadAllTextAsync(file, CancellationToken.None));
    }
}

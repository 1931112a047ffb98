using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>The daemon restarts while <c>backup run</c> follows its job. Needs restic.</summary>
[Trait("Suite", "data")]
public sealed class FollowedBackupTests(ITestOutputHelper output)
{
    private const string Schedule = """
        cluster service create -q --name db --mount source=rows,target=/data lab/web:1
        mkdir repository
        cluster backup schedule --to "$PWD/repository" --schedule '0 0 29 2 *'
        touch said
        """;

    /// <summary>Whether the job survives depends on the moment of the restart. The command must tell which happened.</summary>
    private const string BackUp = """
        result=completed
        cluster backup run >said 2>&1 || result=failed
        cat said
        until cluster backup status >status; [[ -s status ]]; do sleep 1; done
        grep "Last run: .*: $result" status
        [[ $(grep -c 'Saved the cluster state' said) == 1 ]]
        if [[ $result == completed ]]; then grep 'is complete' said; else ! grep 'non-zero exit' said; fi
        """;

    private const string AwaitJob = "until grep -q 'Saved the cluster state' said; do sleep 0.1; done";

    [Fact]
    public async Task The_command_reports_the_result_of_its_job()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(10), TimeProvider.System);
        Lab lab = DisposableLab.Create("drr", managers: 1, workers: 0);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "backups")).FullName;
        await lab.TypeAsync(output, "m1", directory, Schedule, ct);

        Task following = lab.TypeAsync(output, "m1", directory, BackUp, ct);
        await await Task.WhenAny(following, lab.TypeAsync(output, "m1", directory, AwaitJob, ct));
        await lab.KillDaemonAsync("m1", ct);
        await lab.StartAsync("m1", ct);

        await following;
    }
}

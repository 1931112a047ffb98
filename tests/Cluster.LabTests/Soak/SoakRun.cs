using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages.Site;
using Cluster.LabTests.Soak.Actions;
using Cluster.LabTests.Soak.Applications;
using Cluster.LabTests.Soak.Checks;
using Cluster.LabTests.Soak.Observers;
using Cluster.LabTests.Soak.Planning;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak;

/// <summary>
/// Plays rounds on an empty lab until the time is up, or a check has a finding. It judges nothing itself.
/// </summary>
internal sealed class SoakRun
{
    private readonly Lab _lab;
    private readonly Timeline _timeline;
    private readonly CancellationToken _ct;
    private readonly Terminal _terminal;
    private readonly Workload _workload;
    private readonly StatusWatcher _status;
    private readonly LeakWatcher _leaks;

    public SoakRun(IReadOnlyList<Application> applications, Lab lab, Timeline timeline, CancellationToken ct)
    {
        _lab = lab;
        _timeline = timeline;
        _ct = ct;
        _terminal = new(lab, ct);
        _workload = new(applications, lab, _terminal, timeline, ct);
        _status = new(lab, _terminal, timeline, ct);
        _leaks = new(lab, _terminal, timeline, ct);
    }

    /// <exception cref="InvalidOperationException">With the findings.</exception>
    public async Task RunAsync(IEnumerable<Round> plan, TimeSpan duration)
    {
        await _leaks.LookAsync();
        await _workload.DeployAsync();
        try
        {
            await Background.RunAsync(
                () => PlayAsync(plan, duration),
                [_status.RunAsync, _workload.RecordAsync, _workload.Site.VisitAsync]
            );
        }
        catch
        {
            _timeline.Add(new Note(_workload.DescribeErrors()));
            throw;
        }

        await _workload.RemoveAsync();
        await _leaks.LookAsync();
        ThrowOnFindings();
    }

    private async Task PlayAsync(IEnumerable<Round> plan, TimeSpan duration)
    {
        await ExamineAsync();
        DateTimeOffset end = Timeline.Now + duration;
        foreach (
            Round round in plan.Select(_workload.Fit)
                .TakeWhile(round => round.Number <= SoakPlan.MinRounds || Timeline.Now < end)
        )
        {
            _timeline.Add(new Note($"=== {round}"));
            await _workload.Site.SpreadAsync();
            FaultyLab faults = new(new SoakTarget(_lab, _terminal, _ct), _ct);
            Stage stage = new(round, _terminal, faults, _status, _timeline);
            await ActAsync(stage);
            await stage.FinishAsync();
            await ExamineAsync();
        }
    }

    private Task ActAsync(Stage stage)
    {
        ReleaseActions releases = new(stage, _workload[stage.Round.Stack], _lab, _terminal, _timeline);
        NodeActions node = new(stage, _lab, _terminal, _timeline, _ct);
        BackupActions backups = new(stage, _lab, _terminal);
        RotationActions rotations = new(stage, _terminal);
        return stage.Round.Action switch
        {
            ActionKind.Deploy => releases.DeployAsync(),
            ActionKind.BadDeploy => releases.DeployBrokenAsync(),
            ActionKind.Rollback => releases.RollBackAsync(),
            ActionKind.Drain => node.DrainAsync(),
            ActionKind.Upgrade => node.UpgradeAsync(),
            ActionKind.Clone => new CloneAction(stage, _terminal).RunAsync(),
            ActionKind.Backup => backups.BackUpAsync(),
            ActionKind.Drill => backups.DrillAsync(),
            ActionKind.RotateSecret => rotations.RotateSecretAsync(),
            ActionKind.RotateCa => rotations.RotateCaAsync(),
            _ => throw new InvalidOperationException($"{stage.Round.Action} has no script"),
        };
    }

    /// <summary>Findings come first, because they may be why the cluster does not become healthy.</summary>
    private async Task ExamineAsync()
    {
        ThrowOnFindings();
        await new RecoveryWait(_terminal, _status, _timeline, _ct).WaitAsync(_workload.DeployedNames);
        ThrowOnFindings();
        await _workload.AuditAsync();
        await _leaks.LookAsync();
        ThrowOnFindings();
    }

    private void ThrowOnFindings()
    {
        _workload.CopyWrites();
        if (SoakChecks.Find(_timeline.Entries) is { Count: > 0 } findings)
            throw new InvalidOperationException(string.Join('\n', findings));
    }
}

using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Applications;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>
/// Deploys a stack with a second file, which marks one service's tasks with the round and may break them.
/// </summary>
internal sealed class ReleaseActions(Stage stage, DeployedStack stack, Lab lab, Terminal terminal, Timeline timeline)
{
    private int _revisionBefore;

    private string Service => stack.Services[stage.Round.ServiceIndex % stack.Services.Count];

    private string Mark => $"SOAK_ROUND={stage.Round.Number}";

    private Operation Rollback =>
        new($"stack rollback {Operation.Timeout} {stack.Name}", () => FindMissingReleaseAsync(hasMark: false));

    public async Task DeployAsync() => await stage.CompleteUnderFaultAsync(await PrepareAsync(isBroken: false));

    public async Task DeployBrokenAsync()
    {
        await stage.TryUnderFaultAsync(await PrepareAsync(isBroken: true));

        // The fault may have kept the deployment from reaching the managers.
        string mark = $"service inspect --format {{{{.Spec.TaskTemplate.ContainerSpec.Env}}}} {stack.Name}_{Service}";
        if ((await terminal.AskAsync(mark)).Any(line => line.Contains(Mark, StringComparison.Ordinal)))
            await stage.CompleteAsync(Rollback);
    }

    public async Task RollBackAsync()
    {
        await stage.CompleteAsync(await PrepareAsync(isBroken: true));
        await stage.CompleteUnderFaultAsync(Rollback);
    }

    private async Task<Operation> PrepareAsync(bool isBroken)
    {
        string file = Path.Combine(lab.StateDirectory, $"{(isBroken ? "broken" : "good")}-{Service}.yml");
        string entrypoint = isBroken ? ", entrypoint: [sh, -c, 'exit 3']" : "";
        await File.WriteAllTextAsync(file, $"services: {{ {Service}: {{ environment: [{Mark}]{entrypoint} }} }}");
        _revisionBefore = (await ReadHistoryAsync()).Max(static release => release.Revision);
        timeline.Add(new Disruption($"a release of {stack.Name}_{Service}", stack.Name));

        string line = $"stack deploy {Operation.Timeout} -c {stack.File} -c {file} {stack.Name}";
        return new(line, () => FindMissingReleaseAsync(hasMark: true))
        {
            MustFail = isBroken,
            FindSignOfSuccess = async () => await HasNewReleaseAsync("failed") ? null : "no new release has failed",
        };
    }

    private async Task<string?> FindMissingReleaseAsync(bool hasMark)
    {
        if (!await HasNewReleaseAsync("succeeded"))
            return "no new release has succeeded";

        IReadOnlyList<string> tasks = await terminal.ExecInEachAsync($"{stack.Name}_{Service}", "busybox env");
        int others = tasks.Count(environment => environment.Split('\n').Contains(Mark) != hasMark);
        return others == 0 ? null : $"{others} of {tasks.Count} tasks of {Service} run another version";
    }

    private async Task<bool> HasNewReleaseAsync(string outcome) =>
        (await ReadHistoryAsync()).Any(release => release.Revision > _revisionBefore && release.Outcome == outcome);

    private async Task<IEnumerable<(int Revision, string Outcome)>> ReadHistoryAsync() =>
        from line in await terminal.AskAsync("stack history --format {{.Revision}}|{{.Outcome}} " + stack.Name)
        let fields = line.Split('|')
        select (int.Parse(fields[0], CultureInfo.InvariantCulture), fields[1]);
}

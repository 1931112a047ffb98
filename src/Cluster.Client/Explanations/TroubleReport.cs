using Cluster.Model.Objects;
using Cluster.Model.Time;

namespace Cluster.Client.Explanations;

/// <summary>
/// Reports task problems to the user: what happened, the program's last output, and the command that helps, which is
/// printed once.
/// </summary>
internal sealed class TroubleReport(DaemonConnection daemon, TimeProvider time)
{
    /// <summary>More would push the list itself off the screen.</summary>
    private const int MostBelowAList = 10;

    private readonly HashSet<string> _advice = [];

    /// <param name="trouble">The problem to report.</param>
    /// <param name="withOutput">Whether to include the program's last lines.</param>
    /// <param name="ct">Cancels the call.</param>
    public async Task<IReadOnlyList<string>> TellAsync(TaskDiagnosis trouble, bool withOutput, CancellationToken ct) =>
        Tell(await ReadAsync(trouble, withOutput, ct));

    public async Task<TaskTrouble> ReadAsync(TaskDiagnosis trouble, bool withOutput, CancellationToken ct) => new(
        trouble,
        trouble.Describe(ClusterTime.FromUtc(time.GetUtcNow())),
        withOutput && trouble.Ended is { } ended ? await LastLines.OfAsync(daemon, ended, ct) : []);

    public IReadOnlyList<string> Tell(TaskTrouble trouble)
    {
        List<string> lines = [$"{trouble.Diagnosis.Name}: {trouble.Summary}", .. trouble.Output.Select(static line => "    " + line)];
        if (trouble.Diagnosis.Advice() is { } advice && _advice.Add(advice)) lines.Add("  " + advice);
        return lines;
    }

    /// <summary>
    /// Prints the problems below a task list, whose columns are short, in human-readable output only. One task
    /// represents all tasks of its service with the same reason.
    /// </summary>
    public static async Task WriteAsync(
        DaemonConnection daemon, CliContext context, IEnumerable<(ServiceRecord Service, TaskRecord Task)> tasks, CancellationToken ct)
    {
        await context.Output.FlushAsync(ct);
        TroubleReport report = new(daemon, context.Time);
        ClusterTime now = ClusterTime.FromUtc(context.Time.GetUtcNow());
        TaskDiagnosis[] troubles =
        [
            .. tasks.GroupBy(static row => row.Service.Id)
                .SelectMany(service => TaskDiagnosis.Of(service.First().Service, service.Select(static row => row.Task), now)
                    .Where(static trouble => trouble.HasReason).DistinctBy(static trouble => trouble.Reason))
                .OrderBy(static trouble => trouble.Service.Spec.Name, StringComparer.Ordinal),
        ];
        foreach (TaskDiagnosis trouble in troubles.Take(MostBelowAList))
        {
            foreach (string line in await report.TellAsync(trouble, withOutput: true, ct)) await context.Error.WriteLineAsync(line);
            if (trouble.WaitsForNode) await context.Error.WriteLineAsync($"  'cluster explain {trouble.Service.Spec.Name}' suggests a fix");
        }

        if (troubles.Length > MostBelowAList)
            await context.Error.WriteLineAsync($"and {troubles.Length - MostBelowAList} more: 'cluster explain SERVICE' shows those of one service");
    }
}

/// <summary>The problem of a task, with the last lines of its program if they were read.</summary>
internal sealed record TaskTrouble(TaskDiagnosis Diagnosis, string Summary, IReadOnlyList<string> Output);

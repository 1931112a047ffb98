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
    public async Task<IReadOnlyList<string>> TellAsync(TaskDiagnosis trouble, bool withOutput, CancellationToken ct)
    {
        List<string> lines = [$"{trouble.Name}: {trouble.Describe(ClusterTime.FromUtc(time.GetUtcNow()))}"];
        if (withOutput && trouble.Ended is { } ended)
            lines.AddRange((await LastLines.OfAsync(daemon, ended, ct)).Select(static line => "    " + line));
        if (trouble.Advice() is { } advice && _advice.Add(advice)) lines.Add("  " + advice);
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

using Cluster.Cli.Doctor;
using Cluster.Model.Problems;
using Cluster.Model.Time;
using GetStatusResponse = Cluster.Api.V1.GetStatusResponse;
using ManagerSummary = Cluster.Api.V1.ManagerSummary;

namespace Cluster.Cli.Problems;

/// <summary>The output of <c>cluster status</c> for people.</summary>
internal static class StatusText
{
    private const int MaxConsequences = 10;

    /// <summary>The width of the first column.</summary>
    private const int Indent = 10;

    public static IEnumerable<string> Of(StatusReport report, ClusterTime now)
    {
        GetStatusResponse answer = report.Answer;
        List<string> lines = [.. Summarize(answer)];
        if (report.Unprotected is > 0 and int count)
        {
            lines.Add(Row("Risks:", $"{UnprotectedText.DescribeCount(count)}; see 'cluster doctor --production'"));
        }

        lines.Add("");
        foreach (ProblemRecord problem in report.Open.Concat(report.Expected))
        {
            lines.AddRange(Describe(report, problem, now));
            lines.Add("");
        }

        lines.AddRange(answer.Unknowns.Select(static unknown => Row("UNKNOWN", unknown)));
        if (answer.Unknowns.Count > 0)
        {
            lines.Add("");
        }

        lines.Add(Conclude(report));
        return lines;
    }

    private static IEnumerable<string> Summarize(GetStatusResponse answer)
    {
        if (answer.Managers.Count > 0)
        {
            string spare = answer.HasSpareManagers ? $"; {DescribeSpare(answer.SpareManagers)}" : "";
            yield return Row("Managers:", string.Join(", ", answer.Managers.Select(Describe)) + spare);
        }

        if (answer.Nodes is { } nodes)
        {
            string drained = nodes.Drained > 0 ? $", {nodes.Drained} drained" : "";
            yield return Row("Nodes:", $"{nodes.Ready} of {nodes.Total} ready{drained}");
        }

        int services = answer.Services.Sum(static stack => stack.Services);
        int complete = answer.Services.Sum(static stack => stack.Complete);
        long running = answer.Services.Sum(static stack => (long)stack.TasksRunning);
        long wanted = answer.Services.Sum(static stack => (long)stack.TasksWanted);
        yield return Row(
            "Services:",
            services == 0
                ? "none"
                : $"{complete} of {services} have all their tasks; {running} of {wanted} tasks running"
        );
    }

    private static string DescribeSpare(int spare) => spare == 0 ? "none may fail" : $"{spare} may fail";

    private static string Describe(ManagerSummary manager) =>
        manager switch
        {
            { Leader: true } => $"{manager.Name} (leader)",
            { HasReachable: true, Reachable: false } => $"{manager.Name} (unreachable)",
            { Voter: false } => $"{manager.Name} (catching up)",
            _ => manager.Name,
        };

    private static IEnumerable<string> Describe(StatusReport report, ProblemRecord problem, ClusterTime now)
    {
        string label = problem.IsExpected ? "EXPECTED" : StatusReport.NameOf(problem.Severity).ToUpperInvariant();
        string duration = problem switch
        {
            { IsExpected: true } when problem.ExpectedUntil <= now => " (a problem if the next check confirms it)",
            { IsExpected: true } => $" (a problem if it lasts {Span(problem.ExpectedUntil - now)} more)",
            { Since.IsNone: false } => $" (for {Span(now - problem.Since)})",
            _ => "",
        };
        yield return Row(label, problem.Summary + duration);
        yield return Row("", problem.Reason);

        ProblemRecord[] consequences = [.. report.ConsequencesOf(problem)];
        foreach (ProblemRecord consequence in consequences.Take(MaxConsequences))
        {
            yield return Row("", $"- {consequence.Summary}");
        }

        if (consequences.Length > MaxConsequences)
        {
            yield return Row("", $"- and {consequences.Length - MaxConsequences} more");
        }

        yield return Row("", $"next: {problem.NextCommand}");
    }

    private static string Conclude(StatusReport report)
    {
        int count = report.Open.Count;
        if (count > 0)
        {
            string omitted = report.Answer.Omitted > 0 ? $" {report.Answer.Omitted} more entries are not listed." : "";
            return (count == 1 ? "1 problem needs attention." : $"{count} problems need attention.") + omitted;
        }

        if (report.Answer.Unknowns.Count > 0)
        {
            return "No problem was found, but not everything could be checked.";
        }

        return report.Expected.Count > 0 ? "No problems so far." : "No problems.";
    }

    private static string Span(TimeSpan span) =>
        DurationText.Of(span < TimeSpan.Zero ? TimeSpan.Zero : span).ToLowerInvariant();

    private static string Row(string label, string text) => label.PadRight(Indent) + text;
}

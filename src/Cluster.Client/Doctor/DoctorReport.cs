using Cluster.Api.V1;

namespace Cluster.Client.Doctor;

/// <summary>Formats the result of <c>cluster doctor</c>.</summary>
internal static class DoctorReport
{
    public static JsonObject ToJson(IReadOnlyList<HostReport> reports) =>
        new()
        {
            ["Status"] = StatusOf([.. reports.SelectMany(static report => report.Findings)]),
            ["Nodes"] = new JsonArray([.. reports.Select(JsonOf)]),
        };

    public static IEnumerable<string> ToLines(IReadOnlyList<HostReport> reports)
    {
        foreach (HostReport report in reports)
        {
            foreach (HostFinding finding in report.Findings)
            {
                yield return Visible.Value($"{report.Name}: {SeverityOf(finding)}: {finding.Check}: {finding.Problem}");
                yield return Visible.Value($"  Fix: {finding.Fix}");
            }
        }

        yield return Summary(reports);
    }

    private static string Summary(IReadOnlyList<HostReport> reports)
    {
        HostFinding[] findings = [.. reports.SelectMany(static report => report.Findings)];
        if (findings.Length == 0)
        {
            return $"No problems found on {(reports is [var only] ? Visible.Value(only.Name) : Count(reports.Count, "node"))}.";
        }

        int failures = findings.Count(static finding => finding.Failure);
        int notChecked = reports.Count(static report => !report.Checked);
        string gap = notChecked > 0 ? $"; {Count(notChecked, "node")} not checked" : "";
        return $"{Count(failures, "failure")}, {Count(findings.Length - failures, "warning")}{gap}.";
    }

    private static JsonObject JsonOf(HostReport report) =>
        new()
        {
            ["Name"] = report.Name,
            ["ID"] = report.NodeId,
            ["Checked"] = report.Checked,
            ["Status"] = StatusOf([.. report.Findings]),
            ["Findings"] = new JsonArray([.. report.Findings.Select(JsonOf)]),
        };

    private static JsonObject JsonOf(HostFinding finding) =>
        new()
        {
            ["Check"] = finding.Check,
            ["Severity"] = SeverityOf(finding),
            ["Problem"] = finding.Problem,
            ["Fix"] = finding.Fix,
        };

    private static string StatusOf(HostFinding[] findings) =>
        findings.MaxBy(static finding => finding.Failure) is { } worst ? SeverityOf(worst) : "ok";

    private static string SeverityOf(HostFinding finding) => finding.Failure ? "failure" : "warning";

    private static string Count(int number, string noun) => number == 1 ? $"1 {noun}" : $"{number} {noun}s";
}

using Cluster.Metrics;
using Cluster.Model.Problems;

namespace Cluster.Manager.Problems;

/// <summary>The list of problems as metrics. Conditions that are expected for now are left out.</summary>
internal static class ProblemMetrics
{
    public static void Write(MetricsText text, IEnumerable<ProblemRecord> all)
    {
        ProblemRecord[] problems = [.. all.Where(static problem => !problem.IsExpected)];
        Dictionary<string, string> kinds = problems.ToDictionary(static one => one.Id, static one => one.Kind);
        text.Gauge(
            "cluster_problems",
            "Problems that are not a consequence of another.",
            Enum.GetValues<ProblemSeverity>()
                .Select(severity => new Sample(
                    problems.Count(problem => problem.IsRoot && problem.Severity == severity),
                    ("severity", NameOf(severity))
                ))
        );

        // Volumes on different nodes may have the same name, and a series must not be repeated.
        text.Gauge(
            "cluster_problem",
            "1 for each problem; for a consequence, 'cause' is the kind of the problem that it follows from.",
            problems
                .Select(one =>
                    (
                        one.Kind,
                        one.Severity,
                        one.Subject.Name,
                        one.Stack,
                        Cause: kinds.GetValueOrDefault(one.CausedBy, "")
                    )
                )
                .Distinct()
                .Select(static one => new Sample(
                    1,
                    ("kind", one.Kind),
                    ("severity", NameOf(one.Severity)),
                    ("subject", one.Name),
                    ("stack", one.Stack),
                    ("cause", one.Cause)
                ))
        );
    }

    private static string NameOf(ProblemSeverity severity) =>
        severity == ProblemSeverity.Critical ? "critical" : "warning";
}

using Cluster.Model.Problems;
using GetStatusResponse = Cluster.Api.V1.GetStatusResponse;

namespace Cluster.Cli.Problems;

/// <summary>A manager's answer about the cluster's problems, with the consequences under their causes.</summary>
internal sealed class StatusReport
{
    public const string Ok = "ok";

    private readonly ILookup<string, ProblemRecord> _consequences;

    public StatusReport(GetStatusResponse answer)
    {
        Answer = answer;
        Problems = [.. answer.Problems.Select(ProblemCodec.ToModel)];

        // A scoped identity may see a consequence without its cause.
        HashSet<string> ids = [.. Problems.Select(static problem => problem.Id)];
        _consequences = Problems.ToLookup(problem => ids.Contains(problem.CausedBy) ? problem.CausedBy : "");
        Open = [.. _consequences[""].Where(static problem => !problem.IsExpected)];
        Expected = [.. _consequences[""].Where(static problem => problem.IsExpected)];
    }

    public GetStatusResponse Answer { get; }

    public IReadOnlyList<ProblemRecord> Problems { get; }

    /// <summary>The number of unprotected items, which has no part in the verdict. Null if no leader has told it.</summary>
    public int? Unprotected { get; init; }

    /// <summary>The problems that need attention, without their consequences.</summary>
    public IReadOnlyList<ProblemRecord> Open { get; }

    /// <summary>The conditions that are expected for now, without their consequences.</summary>
    public IReadOnlyList<ProblemRecord> Expected { get; }

    /// <summary>One of critical, warning, unknown and ok.</summary>
    public string Verdict
    {
        get
        {
            if (Open.Count > 0)
            {
                return NameOf(Open.Max(static problem => problem.Severity));
            }

            return Answer.Unknowns.Count > 0 ? "unknown" : Ok;
        }
    }

    public static string NameOf(ProblemSeverity severity) =>
        severity == ProblemSeverity.Critical ? "critical" : "warning";

    public IEnumerable<ProblemRecord> ConsequencesOf(ProblemRecord cause) => _consequences[cause.Id];
}

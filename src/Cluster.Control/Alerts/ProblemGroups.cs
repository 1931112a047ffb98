using Cluster.Model.Alerts;
using Cluster.Model.Problems;
using Cluster.Model.Validation;

namespace Cluster.Control.Alerts;

/// <summary>
/// The problems of one state, grouped by cause. A consequence never alerts, and neither does a problem that is expected,
/// which includes a consequence for a while after its cause has ended.
/// </summary>
internal sealed class ProblemGroups
{
    private const int MaxRelated = 20;
    private const int MaxLine = 200;
    private const int MaxReason = 1000;

    private readonly SortedSet<string> _ids = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, AlertContent> _roots = new(StringComparer.Ordinal);
    private readonly ILookup<string, AlertContent> _consequences;
    private readonly SilenceSpec[] _silences;

    public ProblemGroups(StoreView view)
    {
        foreach (ProblemRecord problem in view.Problems)
        {
            _ids.Add(problem.Id);
            if (problem.IsRoot)
            {
                _roots[problem.Id] = ContentOf(problem);
            }
        }

        _consequences = view
            .Problems.Where(static problem => problem.CausedBy.Length > 0)
            .ToLookup(static problem => problem.CausedBy, ContentOf, StringComparer.Ordinal);
        _silences = [.. view.Silences.Select(static silence => silence.Spec)];
    }

    /// <summary>The problems that can alert.</summary>
    public IEnumerable<AlertContent> Roots => _roots.Values;

    public static AlertContent ContentOf(ProblemRecord problem) =>
        new()
        {
            ProblemId = problem.Id,
            Kind = problem.Kind,
            IsCritical = problem.Severity == ProblemSeverity.Critical,
            SubjectKind = problem.Subject.Kind,
            SubjectId = problem.Subject.Id,
            SubjectName = problem.Subject.Name,
            Stack = problem.Stack,
            Since = problem.Since,
            Summary = TextRules.Truncate(problem.Summary, MaxLine),
            Reason = TextRules.Truncate(problem.Reason, MaxReason),
            NextCommand = problem.NextCommand,
        };

    /// <summary>Lists critical problems first, because the list is cut.</summary>
    public static AlertContent WithRelated(AlertContent content, IReadOnlyCollection<AlertContent> related) =>
        content with
        {
            Related = related
                .OrderByDescending(static one => one.IsCritical)
                .Take(MaxRelated)
                .Select(static one => one.Summary)
                .ToValueList(),
            RelatedCount = related.Count,
        };

    public bool Exists(string id) => _ids.Contains(id);

    public AlertContent? FindRoot(string id) => _roots.GetValueOrDefault(id);

    public IEnumerable<AlertContent> ConsequencesOf(string id) => _consequences[id];

    public bool IsSilenced(AlertContent problem) => Array.Exists(_silences, silence => silence.Matches(problem));
}

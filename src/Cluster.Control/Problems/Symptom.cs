using Cluster.Model.Problems;
using Cluster.Model.Validation;

namespace Cluster.Control.Problems;

/// <summary>What a rule has found. <see cref="ProblemLedger"/> decides what becomes of it.</summary>
/// <param name="Problem">The record, without its times and its cause.</param>
internal sealed record Symptom(ProblemRecord Problem)
{
    private const int MaxReasonLength = 500;

    /// <summary>For how long after its start the condition is expected.</summary>
    public TimeSpan Grace { get; init; }

    /// <summary>The ids of problems that would explain it. Only those of earlier rules count.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>Whether the rule lacks the data to tell if the problem has ended.</summary>
    public bool IsUnconfirmed { get; private init; }

    /// <summary>Keeps a problem as it is. Returns null if there is none.</summary>
    public static Symptom? Keep(ProblemRecord? known) =>
        known is null ? null : new(known) { Causes = [known.CausedBy], IsUnconfirmed = true };

    public static Symptom Of(string kind, NodeRecord node) =>
        Of(kind, new ProblemSubject(ProblemSubject.Node, node.Id.ToString(), node.Name), stack: null);

    public static Symptom Of(string kind, ServiceRecord service)
    {
        ProblemSubject subject = new(ProblemSubject.Service, service.Id.ToString(), service.Spec.Name);
        return Of(kind, subject, Model.Backups.BackupLabels.OwnerOf(service.Spec.Labels));
    }

    public static Symptom Of(string kind, ProblemSubject subject, string? stack) =>
        new(
            new ProblemRecord
            {
                Id = ProblemRecord.IdOf(kind, subject.Id),
                Kind = kind,
                Severity = ProblemSeverity.Warning,
                Subject = subject,
                Stack = stack ?? "",
            }
        );

    /// <summary>Sets the texts. They must not contain ages or measurements, or each change would be a write.</summary>
    public Symptom Says(string summary, string reason, string nextCommand)
    {
        string line = TextRules.Printable(reason.ReplaceLineEndings(" ")).Trim();
        return this with
        {
            Problem = Problem with
            {
                Summary = summary,
                Reason = TextRules.Truncate(line, MaxReasonLength),
                NextCommand = nextCommand,
            },
        };
    }

    public Symptom Critical(bool isCritical = true) =>
        isCritical ? this with { Problem = Problem with { Severity = ProblemSeverity.Critical } } : this;
}

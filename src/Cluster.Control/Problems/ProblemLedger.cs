using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>
/// Turns the symptoms of each pass into the list of problems. It decides what is expected, what is a consequence, and
/// when a problem has ended. What it keeps beside the records only delays changes, so a new leader may begin without it.
/// </summary>
internal sealed class ProblemLedger(IEnumerable<ProblemRecord> stored)
{
    /// <summary>A problem ends when no rule has found it for this long.</summary>
    public static readonly TimeSpan ResolveAfter = TimeSpan.FromSeconds(10);

    /// <summary>How long a condition stays expected after its cause, or the maintenance, has ended.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(2);

    /// <summary>The texts alone change no more often than this.</summary>
    private static readonly TimeSpan TextPeriod = TimeSpan.FromSeconds(10);

    private SortedDictionary<string, ProblemRecord> _problems = new(
        stored.ToDictionary(static problem => problem.Id),
        StringComparer.Ordinal
    );

    private Dictionary<string, ClusterTime> _absentSince = [];
    private Dictionary<string, ClusterTime> _changedAt = [];

    /// <summary>By id, in order.</summary>
    public IReadOnlyDictionary<string, ProblemRecord> Problems => _problems;

    /// <param name="symptoms">Causes before their consequences.</param>
    /// <param name="exists">Whether a subject is still there. The problems of one that is not end at once.</param>
    /// <param name="now">The cluster time.</param>
    public void Update(IEnumerable<Symptom> symptoms, Func<ProblemSubject, bool> exists, ClusterTime now)
    {
        SortedDictionary<string, ProblemRecord> next = new(StringComparer.Ordinal);
        foreach (Symptom symptom in symptoms)
        {
            next.TryAdd(symptom.Problem.Id, Decide(symptom, next, exists, now));
        }

        KeepAbsent(next, exists, now);
        RaiseSeverities(next);
        DelayTexts(next, now);
        _problems = next;
    }

    private static ProblemRecord? FindCause(Symptom symptom, SortedDictionary<string, ProblemRecord> decided)
    {
        ProblemRecord? cause = symptom
            .Causes.Select(id => decided.GetValueOrDefault(id))
            .OfType<ProblemRecord>()
            .OrderBy(static candidate => candidate.IsExpected)
            .FirstOrDefault();
        return cause is { CausedBy.Length: > 0 } ? decided[cause.CausedBy] : cause;
    }

    private static ClusterTime FindEndOfGrace(Symptom symptom, ProblemRecord? known, ClusterTime now)
    {
        ClusterTime until = (known?.Since ?? now) + symptom.Grace;
        if (
            known is { Severity: ProblemSeverity.Warning, CausedBy: "" }
            && symptom.Problem.Severity == ProblemSeverity.Critical
        )
        {
            // It has become worse, so the time that the milder condition was granted does not apply.
            ClusterTime fresh = now + symptom.Grace;
            ClusterTime granted = known.ExpectedUntil < fresh ? known.ExpectedUntil : fresh;
            until = ClusterTime.Later(granted, until);
        }
        else if (known is not null)
        {
            // When the reason to expect it is gone, the condition still needs a moment to end.
            ClusterTime recovered = now + RecoveryTime;
            ClusterTime granted =
                known.CausedBy.Length > 0 || known.ExpectedUntil > recovered ? recovered : known.ExpectedUntil;
            until = granted > until ? granted : until;
        }

        return until > now || symptom.IsUnconfirmed ? until : default;
    }

    /// <summary>A cause is as severe as its consequences, because only the cause is reported.</summary>
    private static void RaiseSeverities(SortedDictionary<string, ProblemRecord> problems)
    {
        foreach (ProblemRecord problem in problems.Values.ToArray())
        {
            if (problem is { Severity: ProblemSeverity.Critical, CausedBy.Length: > 0 })
            {
                problems[problem.CausedBy] = problems[problem.CausedBy] with { Severity = ProblemSeverity.Critical };
            }
        }
    }

    private ProblemRecord Decide(
        Symptom symptom,
        SortedDictionary<string, ProblemRecord> decided,
        Func<ProblemSubject, bool> exists,
        ClusterTime now
    )
    {
        ProblemRecord? known = _problems.GetValueOrDefault(symptom.Problem.Id);
        ProblemRecord problem = symptom.Problem with
        {
            Since = known?.Since ?? now,
            CausedBy = "",
            ExpectedUntil = default,
        };

        // Somebody may have been told. What happens later is neither its cause nor an excuse.
        if (known is { IsRoot: true })
        {
            return problem;
        }

        // A node that was removed has not come back, so the services that need it get no time to recover.
        ProblemRecord? formerCause = _problems.GetValueOrDefault(known?.CausedBy ?? "");
        bool isNodeRemoved =
            formerCause is { IsRoot: true, Subject.Kind: ProblemSubject.Node } && !exists(formerCause.Subject);
        if (isNodeRemoved && problem.Kind == ProblemKinds.MissingReplicas)
        {
            known = problem;
        }

        return FindCause(symptom, decided) is { } cause
            ? problem with
            {
                CausedBy = cause.Id,
                ExpectedUntil = cause.ExpectedUntil,
            }
            : problem with
            {
                ExpectedUntil = FindEndOfGrace(symptom, known, now),
            };
    }

    private void KeepAbsent(
        SortedDictionary<string, ProblemRecord> next,
        Func<ProblemSubject, bool> exists,
        ClusterTime now
    )
    {
        Dictionary<string, ClusterTime> absentSince = [];
        IEnumerable<ProblemRecord> absent = _problems.Values.Where(known =>
            !known.IsExpected && !next.ContainsKey(known.Id)
        );
        foreach (ProblemRecord known in absent.OrderBy(static known => known.CausedBy.Length > 0).ToArray())
        {
            ClusterTime since = _absentSince.GetValueOrDefault(known.Id, now);
            bool hasItsCause = known.IsRoot || next.GetValueOrDefault(known.CausedBy) is { IsRoot: true };
            if (now - since < ResolveAfter && hasItsCause && exists(known.Subject))
            {
                absentSince[known.Id] = since;
                next[known.Id] = known;
            }
        }

        _absentSince = absentSince;
    }

    private void DelayTexts(SortedDictionary<string, ProblemRecord> next, ClusterTime now)
    {
        Dictionary<string, ClusterTime> changedAt = [];
        foreach (ProblemRecord problem in next.Values.ToArray())
        {
            ProblemRecord? known = _problems.GetValueOrDefault(problem.Id);
            ClusterTime last = _changedAt.GetValueOrDefault(problem.Id);
            bool isSameButForTexts =
                known is not null && known == problem with { Summary = known.Summary, Reason = known.Reason };
            if (isSameButForTexts && (known == problem || now - last < TextPeriod))
            {
                next[problem.Id] = known!;
                changedAt[problem.Id] = last;
            }
            else
            {
                changedAt[problem.Id] = now;
            }
        }

        _changedAt = changedAt;
    }
}

using Cluster.Control.Api;
using Cluster.Model.Alerts;
using Cluster.Model.Problems;
using Cluster.Model.Validation;

namespace Cluster.Control.Alerts;

/// <summary>Commands on silences. An error about a field begins with the name of its flag and a colon.</summary>
public static class SilenceCommands
{
    public const int MaxSilences = 100;

    private const int MaxText = 500;

    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(365);

    public static readonly RequestKind<SilenceRecord> AddRequest = new(
        "alert.silence",
        static silence => silence.Id.Value,
        static (view, id) =>
            view.GetSilence(new(id)) is { } silence ? silence : ClusterError.NotFound("the silence has ended")
    );

    public static readonly RequestKind<SilenceId> EndRequest = new(
        "alert.unsilence",
        static id => id.Value,
        static (_, id) => new SilenceId(id)
    );

    /// <summary>The kinds that a silence can name.</summary>
    public static IReadOnlyList<string> Kinds => ProblemKinds.Stored;

    public static Result<SilenceRecord> Add(
        WorkingTransaction transaction,
        SilenceSpec spec,
        TimeSpan duration,
        string author,
        IIdSource ids
    )
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("the cluster cannot store silences");
        }

        if (Validate(spec, duration) is { } error)
        {
            return error;
        }

        if (transaction.CountOf(Table.AlertSilences) >= MaxSilences)
        {
            return ClusterError.FailedPrecondition(
                $"the cluster already has the maximum of {MaxSilences} silences: end one first"
            );
        }

        SilenceRecord silence = new()
        {
            Id = new(ids.Next()),
            Spec = spec,
            CreatedBy = author,
            CreatedAt = transaction.Now,
            EndsAt = transaction.Now + duration,
        };
        transaction.Put(silence);
        return silence;
    }

    public static Result<SilenceId> End(WorkingTransaction transaction, string idPrefix)
    {
        SilenceRecord[] found =
        [
            .. transaction.Silences.Where(one => one.Id.ToString().StartsWith(idPrefix, StringComparison.Ordinal)),
        ];
        string shown = TextRules.Truncate(idPrefix, TextRules.MaxObjectName);
        if (idPrefix.Length == 0 || found.Length == 0)
        {
            return ClusterError.NotFound(
                $"there is no silence '{shown}': 'cluster alert ls' lists those that have not ended"
            );
        }

        if (found is not [var silence])
        {
            return ClusterError.Invalid($"'{shown}' is the start of the ids of several silences: give more of the id");
        }

        transaction.Delete(silence);
        return silence.Id;
    }

    /// <summary>Counts the current problems that a silence matches, which reveals a misspelled name.</summary>
    public static int CountMatches(StoreView view, SilenceSpec spec) =>
        view.Problems.Select(ProblemGroups.ContentOf).Count(spec.Matches);

    private static ClusterError? Validate(SilenceSpec spec, TimeSpan duration)
    {
        if (duration < MinDuration || duration > MaxDuration)
        {
            return ClusterError.Invalid("for: must be between 1s and 365d");
        }

        (string Name, string Text)[] fields =
        [
            ("kind", spec.Kind),
            ("subject", spec.Subject),
            ("stack", spec.Stack),
            ("comment", spec.Comment),
        ];
        if (
            Array
                .Find(fields, static one => one.Text.Length > MaxText || TextRules.HasControlCharacter(one.Text))
                .Name is
            { } name
        )
        {
            return ClusterError.Invalid($"{name}: must be one line of at most {MaxText} characters");
        }

        if (spec.Kind.Length > 0 && !Kinds.Contains(spec.Kind))
        {
            return ClusterError.Invalid(
                $"kind: '{spec.Kind}' is not a kind of problem: use {string.Join(", ", Kinds)}"
            );
        }

        return spec.Stack.Length == 0 || TextRules.IsObjectName(spec.Stack)
            ? null
            : ClusterError.Invalid($"stack: '{spec.Stack}' is not the name of a stack; patterns are not supported");
    }
}

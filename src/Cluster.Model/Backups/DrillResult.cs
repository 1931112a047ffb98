using System.Globalization;
using Cluster.Model.Objects;
using Cluster.Model.Validation;

namespace Cluster.Model.Backups;

/// <summary>
/// The details of a restore drill's last run, which it writes into the labels of its own job. Whether the run has
/// passed is in the job's history, because a run that is killed writes nothing.
/// </summary>
/// <param name="Run">As in <see cref="JobRun.Run"/>.</param>
public sealed record DrillResult(ulong Run)
{
    private const string RunLabel = $"{BackupLabels.Drill}.run";
    private const string BackupLabel = $"{BackupLabels.Drill}.backup";
    private const string TakenAtLabel = $"{BackupLabels.Drill}.taken-at";
    private const string DurationLabel = $"{BackupLabels.Drill}.restore-seconds";
    private const string WarningLabel = $"{BackupLabels.Drill}.warning";
    private const string ErrorLabel = $"{BackupLabels.Drill}.error";
    private const string StackErrorPrefix = $"{ErrorLabel}.";
    private const int MaxTextLength = 1000;
    private const int MaxStacks = 20;

    /// <summary>The id of the backup. Empty if the run has found none.</summary>
    public string Backup { get; init; } = "";

    public ClusterTime TakenAt { get; init; }

    /// <summary>The time for reading the backup and for bringing its services up, without commands and removals.</summary>
    public TimeSpan RestoreDuration { get; init; }

    public string Warning { get; init; } = "";

    public string Error { get; init; } = "";

    /// <summary>The part of <see cref="Error"/> for each stack that could not be restored.</summary>
    public Labels StackErrors { get; init; } = Labels.Empty;

    /// <summary>Returns the last run that has passed or failed, or null.</summary>
    public static JobRun? LastRunOf(ServiceRecord job) =>
        job.Job?.Runs.LastOrDefault(static run => run.State is JobRunState.Completed or JobRunState.Failed);

    /// <summary>Returns null unless the job has the details of this run.</summary>
    public static DrillResult? Of(ServiceRecord job, JobRun? run)
    {
        Labels labels = job.Spec.Labels;
        if (run is null || labels.Get(RunLabel) != run.Run.ToString(CultureInfo.InvariantCulture))
        {
            return null;
        }

        uint takenAt = NumberOf(labels.Get(TakenAtLabel));
        return new DrillResult(run.Run)
        {
            Backup = labels.Get(BackupLabel) ?? "",
            TakenAt = takenAt == 0 ? default : ClusterTime.FromUtc(DateTimeOffset.FromUnixTimeSeconds(takenAt)),
            RestoreDuration = TimeSpan.FromSeconds(NumberOf(labels.Get(DurationLabel))),
            Warning = labels.Get(WarningLabel) ?? "",
            Error = labels.Get(ErrorLabel) ?? "",
            StackErrors = Labels.From(
                from label in labels.Items
                where IsStackError(label.Key)
                select KeyValuePair.Create(label.Key[StackErrorPrefix.Length..], label.Value)
            ),
        };
    }

    /// <summary>Returns why a run has failed: in its own words, or else how its task has ended.</summary>
    public static string ReasonOf(ServiceRecord job, JobRun failed) =>
        Of(job, failed) is { Error.Length: > 0 } result ? result.Error : failed.Message;

    public Labels WriteTo(Labels labels)
    {
        long takenAt = TakenAt.IsNone ? 0 : new DateTimeOffset(TakenAt.ToUtc()).ToUnixTimeSeconds();
        IEnumerable<KeyValuePair<string, string>> ofStacks = StackErrors
            .Items.Take(MaxStacks)
            .Select(static one => KeyValuePair.Create(StackErrorPrefix + one.Key, LineOf(one.Value)));
        return Labels
            .From(labels.Items.Where(static label => !IsStackError(label.Key)).Concat(ofStacks))
            .With(RunLabel, Run.ToString(CultureInfo.InvariantCulture))
            .With(BackupLabel, Backup)
            .With(TakenAtLabel, takenAt.ToString(CultureInfo.InvariantCulture))
            .With(DurationLabel, Math.Ceiling(RestoreDuration.TotalSeconds).ToString(CultureInfo.InvariantCulture))
            .With(WarningLabel, LineOf(Warning))
            .With(ErrorLabel, LineOf(Error));
    }

    private static bool IsStackError(string label) => label.StartsWith(StackErrorPrefix, StringComparison.Ordinal);

    private static string LineOf(string text) =>
        TextRules.Truncate(TextRules.Printable(text.ReplaceLineEndings(" ")), MaxTextLength);

    private static uint NumberOf(string? text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint number) ? number : 0;
}

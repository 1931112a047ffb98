using System.Text.RegularExpressions;

namespace Cluster.Model.Import;

/// <summary>
/// Tells the leader of an import that has not finished, whose progress is on the source. It is the labels of a config,
/// because every release can store one. The command renews it while it runs.
/// </summary>
/// <param name="SourceId">See <see cref="ImportSource"/>.</param>
/// <param name="Address">The SSH address of the source.</param>
/// <param name="HasEnded">Whether the command has reported its own failure.</param>
public sealed partial record ImportMark(
    string SourceId,
    string Address,
    ValueList<string> Stacks,
    ImportStage Stage,
    bool HasEnded
)
{
    public const string NamePrefix = "cluster-import-";

    public static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(15);

    /// <summary>A mark that is older belongs to a command that was killed or cut off.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(1);

    private const string AddressLabel = "cluster.import.address";
    private const string StacksLabel = "cluster.import.stacks";
    private const string StageLabel = "cluster.import.stage";
    private const string EndedLabel = "cluster.import.ended";

    /// <summary>Returns null for any other config, including a stack's: users with a scope can create those.</summary>
    public static ImportMark? Read(SecretRecord config)
    {
        if (config.Kind != SecretKind.Config || !config.Name.StartsWith(NamePrefix, StringComparison.Ordinal))
        {
            return null;
        }

        Labels labels = config.Labels;
        if (labels.Get(StackRecord.Label) is not null || !Enum.TryParse(labels.Get(StageLabel), out ImportStage stage))
        {
            return null;
        }

        // They become part of a command that is meant to be pasted.
        string address = labels.Get(AddressLabel) ?? "";
        string[] stacks = (labels.Get(StacksLabel) ?? "").Split(' ');
        return stacks.Append(address).All(PlainWord().IsMatch)
            ? new ImportMark(
                labels.Get(ImportSource.Label) ?? "",
                address,
                [.. stacks],
                stage,
                labels.Get(EndedLabel) == "true"
            )
            : null;
    }

    public Labels ToLabels() =>
        Labels
            .Empty.With(ImportSource.Label, SourceId)
            .With(AddressLabel, Address)
            .With(StacksLabel, string.Join(' ', Stacks))
            .With(StageLabel, Stage.ToString())
            .With(EndedLabel, HasEnded ? "true" : "false");

    [GeneratedRegex(@"\A\w[\w.@:/%+\[\]-]*\z")]
    private static partial Regex PlainWord();
}

/// <summary>The names are stored.</summary>
public enum ImportStage
{
    /// <summary>The old services are untouched.</summary>
    Preparing,

    /// <summary>The old services are stopped, and the new ones may not run yet.</summary>
    Switching,
    Undoing,
}

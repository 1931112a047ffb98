using Cluster.Api.V1;

namespace Cluster.Cli.Clones;

/// <summary>The columns that <c>stack ls</c> has while there are clones.</summary>
internal static class CloneColumns
{
    public const string Template = "\t{{.CloneOf}}\t{{.Expires}}";

    public static readonly ListColumn[] All = [new("CloneOf", "CLONE OF"), new("Expires", "EXPIRES")];

    public static void AddTo(JsonObject row, Stack stack)
    {
        row["CloneOf"] = stack.CloneInfo switch
        {
            null => "",
            { FromBackup: true } saved => $"{saved.Source} (backup)".TrimStart(),
            { Started: false } unfilled => $"{unfilled.Source} (incomplete)",
            var clone => clone.Source,
        };
        row["Expires"] = stack switch
        {
            { CloneInfo: null } => "",
            { Removing: true } => "removing",
            { CloneInfo.ExpiresAtTicks: 0 } => "never",
            _ => HumanText.Minute(new(stack.CloneInfo.ExpiresAtTicks)),
        };
    }
}

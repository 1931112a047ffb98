using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Volumes;

/// <summary>Compares what <c>cluster explain</c> says about a volume's replica with the rows of its database.</summary>
internal static partial class ReplicaChecks
{
    public const string HasCopy = "has a copy that is";

    /// <summary>The volume labels that ask for one replica.</summary>
    public static readonly string[] Copies = ["cluster.copies=2", "cluster.copies.every=10s"];

    /// <summary>The first copy can be older than the table, and a failover to it would end all writes.</summary>
    public static async Task HasCopyWithRowsAsync(CopiedDatabase database, CancellationToken ct)
    {
        await database.WritesAgainAsync(ct);
        long written = TimeProvider.System.GetTimestamp();
        await Eventually.HoldsAsync(
            "a copy is newer than a row",
            Eventually.Patience,
            async token =>
            {
                double rowAge = TimeProvider.System.GetElapsedTime(written).TotalSeconds;
                string explanation = await database.ExplainsAsync(HasCopy, token);
                string seconds = Age().Match(explanation).Groups[1].Value;
                bool hasAge = int.TryParse(seconds, CultureInfo.InvariantCulture, out int copyAge);

                // The printed age is rounded.
                return hasAge && copyAge + 2 < rowAge ? null : explanation;
            },
            ct
        );
    }

    /// <summary>Returns the rows that a failover has lost. All must be newer than the copy that it used.</summary>
    public static async Task<int[]> CheckLossAsync(CopiedDatabase database, string explanation, CancellationToken ct)
    {
        var copy = DateTimeOffset.Parse(
            LossIn(explanation),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal
        );
        IReadOnlyDictionary<int, DateTimeOffset> missing = await database.TakeMissingAsync(ct);
        Assert.All(missing, row =>
            Assert.True(row.Value >= copy, $"row {row.Key} of {row.Value} is older than the copy of {copy}")
        );
        return [.. missing.Keys];
    }

    /// <summary>Returns the time after which writes were lost; empty if there was no failover.</summary>
    public static string LossIn(string explanation) => Loss().Match(explanation).Groups[1].Value;

    [GeneratedRegex(@"after (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC is missing")]
    private static partial Regex Loss();

    [GeneratedRegex(HasCopy + @" (\d+)s old")]
    private static partial Regex Age();
}

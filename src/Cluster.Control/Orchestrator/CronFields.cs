using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Rewrites a cron expression where crontab(5) or Jenkins read it differently from the Cronos library.
/// </summary>
internal static partial class CronFields
{
    private const int FieldsWithoutSeconds = 5;

    /// <summary>The values that H chooses from, from seconds to days of the week. Every month has 28 days.</summary>
    private static readonly (int First, int Last)[] Ranges = [(0, 59), (0, 59), (0, 23), (1, 28), (1, 12), (0, 6)];

    public static bool NeedsSecondLevel(string cron) => Hash().IsMatch(cron) || SplitDays(cron).Length > 1;

    /// <summary>
    /// When neither day field begins with a star, a job runs on the days that match either one. This gives one
    /// expression for each of the two fields then, and otherwise the expression itself.
    /// </summary>
    public static string[] SplitDays(string cron)
    {
        string[] fields = Split(cron);
        if (fields is not [_, _, .., var day, var month, var weekday] || day[0] is '*' or '?'
            || weekday[0] is '*' or '?')
            return [cron];
        string time = string.Join(' ', fields[..^3]);
        return [$"{time} {day} {month} *", $"{time} * {month} {weekday}"];
    }

    /// <summary>
    /// Replaces <c>H</c>, <c>H(0-29)</c> and <c>H/15</c> by values that depend only on the job's name.
    /// </summary>
    /// <exception cref="FormatException">A range or a step is empty.</exception>
    public static string WithoutHashes(string cron, string job)
    {
        string[] fields = Split(cron);
        if (fields.Length < FieldsWithoutSeconds || fields.Length > Ranges.Length) return cron;
        byte[] digest = SHA256.HashData(Encoding.UTF8.GetBytes(job));
        return string.Join(' ', fields.Select((field, i) =>
        {
            int kind = Ranges.Length - fields.Length + i;
            int hash = BinaryPrimitives.ReadUInt16BigEndian(digest.AsSpan(2 * kind));
            return Hash().Replace(field, match => Choose(match, Ranges[kind], hash));
        }));
    }

    private static string Choose(Match match, (int First, int Last) range, int hash)
    {
        int first = NumberOf("first") ?? range.First, last = NumberOf("last") ?? range.Last;
        if (first > last || NumberOf("step") == 0) throw new FormatException($"{match.Value} has no value to choose");
        return NumberOf("step") is { } step
            ? $"{first + hash % Math.Min(step, last - first + 1)}-{last}/{step}"
            : $"{first + hash % (last - first + 1)}";

        int? NumberOf(string name) =>
            match.Groups[name] is { Success: true } group ? int.Parse(group.Value, CultureInfo.InvariantCulture) : null;
    }

    private static string[] Split(string cron) => cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"(?<![^\s,])[Hh](\((?<first>[0-9]{1,2})-(?<last>[0-9]{1,2})\))?(/(?<step>[0-9]{1,2}))?(?![^\s,])")]
    private static partial Regex Hash();
}

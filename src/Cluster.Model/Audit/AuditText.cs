using System.Globalization;
using System.Text;
using Cluster.Model.Validation;

namespace Cluster.Model.Audit;

/// <summary>Makes text from users fit for the audit trail: short, on one line, and without control characters.</summary>
public static class AuditText
{
    private const int MaxName = 128;
    private const int MaxTarget = 256;
    private const int MaxDetail = 1024;

    public static string Of(AuditKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Returns null if the text names no kind.</summary>
    public static AuditKind? KindOf(string text) =>
        Enum.GetValues<AuditKind>().Cast<AuditKind?>().FirstOrDefault(kind => Of(kind!.Value) == text);

    /// <summary>Cleaning an entry again does not change it.</summary>
    public static AuditEntry Clean(AuditEntry entry) =>
        entry with
        {
            Actor = Clean(entry.Actor, MaxName),
            Address = Clean(entry.Address, MaxName),
            Action = Clean(entry.Action, MaxName),
            Target = Clean(entry.Target, MaxTarget),
            Detail = Clean(entry.Detail, MaxDetail),
        };

    /// <summary>Quotes arguments as a shell would need them, so that their boundaries show.</summary>
    public static string OfCommand(IEnumerable<string> arguments) => string.Join(' ', arguments.Select(Quote));

    private static string Quote(string argument)
    {
        bool isPlain =
            argument.Length > 0 && argument.All(static c => char.IsAsciiLetterOrDigit(c) || "-_./:=@,+%".Contains(c));
        return isPlain ? argument : $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    private static string Clean(string text, int maxLength)
    {
        StringBuilder clean = new();
        foreach (char c in TextRules.Truncate(text, maxLength))
        {
            if (c == '\n')
            {
                clean.Append(@"\n");
            }
            else if (IsInvisible(c))
            {
                clean.Append(CultureInfo.InvariantCulture, $@"\u{(int)c:x4}");
            }
            else
            {
                clean.Append(c);
            }
        }

        return TextRules.Truncate(clean.ToString(), maxLength);
    }

    /// <summary>Format characters include those that reverse the direction of text.</summary>
    private static bool IsInvisible(char c) =>
        char.GetUnicodeCategory(c)
            is UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator;
}

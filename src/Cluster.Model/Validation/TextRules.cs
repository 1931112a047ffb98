using System.Buffers;
using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>String rules that several validators share. Each returns an error or null.</summary>
public static class TextRules
{
    /// <summary>The start of a placeholder such as <c>{{.Task.Slot}}</c>, which the agent expands.</summary>
    public const string Placeholder = "{{";

    /// <summary>Control characters other than line breaks and tabs.</summary>
    private static readonly SearchValues<char> Obeyed = SearchValues.Create(
        [.. Enumerable.Range(0, 0xa0).Select(static code => (char)code).Where(static c => char.IsControl(c) && c is not ('\n' or '\t'))]);

    /// <summary>Whether the text contains control characters that a terminal would interpret.</summary>
    public static bool IsObeyedByTerminals(string text) => text.AsSpan().ContainsAny(Obeyed);

    /// <summary>Returns the text with a marker in place of each character that a terminal would interpret.</summary>
    public static string Printable(string text) =>
        IsObeyedByTerminals(text) ? string.Concat(text.Select(static c => Obeyed.Contains(c) ? '\uFFFD' : c)) : text;

    /// <summary>Cuts a longer text between characters. The length, at least 1, includes the ellipsis that ends it.</summary>
    public static string Truncate(string text, int length)
    {
        if (text.Length <= length) return text;
        int end = length - 1;
        if (end > 0 && char.IsHighSurrogate(text[end - 1])) end--;
        return $"{text[..end]}…";
    }

    public static bool IsDnsLabel(string text) =>
        text.Length is > 0 and <= SpecLimits.MaxName
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
        && char.IsAsciiLetterOrDigit(text[0]) && char.IsAsciiLetterOrDigit(text[^1]);

    public const int MaxObjectName = 64;

    /// <summary>Describes the names that <see cref="IsObjectName"/> accepts, for error messages.</summary>
    public const string ObjectNameForm = "1 to 64 letters, digits, '-', '_' and '.', the first a letter or digit";

    /// <summary>
    /// Whether the text is a valid name for a node, network, secret or config. Ids and id prefixes also match.
    /// </summary>
    public static bool IsObjectName(string text) =>
        text.Length is > 0 and <= MaxObjectName && char.IsAsciiLetterOrDigit(text[0])
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    /// <summary>Allows underscores, which are common in container names.</summary>
    public static bool IsHostname(string text) =>
        text.Length <= 253 && text.Split('.').All(label => label.Length is > 0 and <= SpecLimits.MaxName
            && label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') && label[0] != '-' && label[^1] != '-');

    public static bool IsAbsolutePath(string path) =>
        path.Length is > 0 and <= 4096 && path[0] == '/' && !HasControlCharacter(path) && path.Split('/').All(part => part is not ("." or ".."));

    /// <summary>Returns a template that expands to exactly this text.</summary>
    public static string EscapePlaceholders(string text) => text.Replace(Placeholder, "{{\"{{\"}}", StringComparison.Ordinal);

    public static bool HasControlCharacter(string text) => text.Any(char.IsControl);

    public static ClusterError? Labels(string what, Labels labels)
    {
        if (labels.Items.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{what}: {labels.Items.Count} labels are too many (at most {SpecLimits.MaxItems})");
        foreach ((string key, string value) in labels.Items)
        {
            if (key.Length is 0 or > SpecLimits.MaxLabelKey || key.Any(c => c == '=' || char.IsWhiteSpace(c) || char.IsControl(c)))
                return ClusterError.Invalid(
                    $"{what}: '{key}' is not a label key: 1 to {SpecLimits.MaxLabelKey} characters without white space and '='");
            if (value.Length > SpecLimits.MaxText)
                return ClusterError.Invalid($"{what}: the value of '{key}' is too long (at most {SpecLimits.MaxText} characters)");
            if (value.Contains('\0', StringComparison.Ordinal)) return ClusterError.Invalid($"{what}: the value of '{key}' has a zero byte in it");
        }

        // A record of any kind must fit into a response together with others.
        long total = labels.Items.Sum(label => (long)label.Key.Length + label.Value.Length);
        return total > SpecLimits.MaxTotalText
            ? ClusterError.Invalid(
                $"{what}: {total} characters in all are too many (at most {SpecLimits.MaxTotalText}): keep large data in an image or a volume")
            : null;
    }

    /// <summary>Checks a list of strings for length, count and NUL bytes.</summary>
    public static ClusterError? Texts(string what, ValueList<string> texts)
    {
        if (texts.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{what}: {texts.Count} entries are too many (at most {SpecLimits.MaxItems})");
        foreach (string text in texts)
        {
            if (text.Length > SpecLimits.MaxText)
                return ClusterError.Invalid($"{what}: an entry has {text.Length} characters (at most {SpecLimits.MaxText})");
            if (text.Contains('\0', StringComparison.Ordinal)) return ClusterError.Invalid($"{what}: an entry has a zero byte in it");
        }

        return null;
    }

    public static ClusterError? Span(string what, TimeSpan span, TimeSpan longest) =>
        span < TimeSpan.Zero || span > longest
            ? ClusterError.Invalid($"{what} {GoDuration.Format(span)} is not allowed: 0s to {GoDuration.Format(longest)}")
            : null;
}

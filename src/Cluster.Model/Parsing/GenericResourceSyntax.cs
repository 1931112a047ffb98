using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>
/// Parses the values of <c>--generic-resource</c>: <c>gpu=2</c>, and for a node also <c>gpu=UUID1,gpu=UUID2</c>.
/// </summary>
public static class GenericResourceSyntax
{
    /// <summary>Handles the generic resources that each task of a service reserves.</summary>
    public static Result<GenericResource> ParseWanted(string text) =>
        Split(text) is var (kind, value) && TryParseAmount(value, out long amount)
            ? new GenericResource(kind, amount)
            : ClusterError.Invalid($"'{text}' is not an amount of a resource: write KIND=NUMBER, such as gpu=2; nodes give the names");

    /// <summary>Parses a node's resources. Each kind has either one amount or a list of names.</summary>
    public static Result<ValueList<GenericResource>> ParseNode(IEnumerable<string> texts)
    {
        SortedDictionary<string, List<string>> kinds = new(StringComparer.Ordinal);
        foreach (string text in texts.SelectMany(static text => text.Split(',')))
        {
            if (Split(text) is not var (kind, value))
                return ClusterError.Invalid(
                    $"'{text}' is not a resource: write KIND=NUMBER, or KIND=NAME for each one, such as gpu=4 or gpu=UUID1,gpu=UUID2");
            if (!kinds.TryGetValue(kind, out List<string>? values)) kinds[kind] = values = [];
            values.Add(value);
        }

        List<GenericResource> resources = [];
        foreach ((string kind, List<string> values) in kinds)
        {
            if (values.Count > 1 && values.Any(static value => TryParseAmount(value, out _)))
                return ClusterError.Invalid($"{kind} mixes a number with other values: give one number, or only names");
            resources.Add(TryParseAmount(values[0], out long amount)
                ? new GenericResource(kind, amount)
                : new GenericResource(kind, 0, values.Order(StringComparer.Ordinal).ToValueList()));
        }

        return resources.ToValueList();
    }

    private static (string Kind, string Value)? Split(string text) =>
        text.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } kind, { Length: > 0 } value] ? (kind, value) : null;

    private static bool TryParseAmount(string text, out long amount) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out amount);
}

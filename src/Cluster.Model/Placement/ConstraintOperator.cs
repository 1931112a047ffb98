namespace Cluster.Model.Placement;

/// <summary>The constraint operators: Swarm's two, and extensions that users have asked for.</summary>
internal static class ConstraintOperator
{
    public const string Is = "==", IsNot = "!=", In = "in", NotIn = "not in", Less = "<", More = ">", AtMost = "<=", AtLeast = ">=";

    public const string Form = "KEY==VALUE, KEY!=VALUE, KEY in VALUE,VALUE, KEY not in VALUE,VALUE, or for numbers KEY<VALUE, KEY<=VALUE, "
        + "KEY>VALUE, KEY>=VALUE";

    private static readonly string[] Signs = [Is, IsNot, AtMost, AtLeast, Less, More], Words = [NotIn, In];

    public static bool IsNumeric(string sign) => sign is Less or More or AtMost or AtLeast;

    /// <summary>Splits the text at its first operator. Returns null if there is none.</summary>
    public static (string Key, string Operator, string Value)? Split(string text)
    {
        int at = text.AsSpan().IndexOfAny("=!<>");
        if (at >= 0)
            return Signs.FirstOrDefault(sign => text.AsSpan(at).StartsWith(sign, StringComparison.Ordinal)) is { } found
                ? (text[..at].Trim(), found, text[(at + found.Length)..].Trim())
                : null;
        foreach (string word in Words)
        {
            at = text.IndexOf($" {word} ", StringComparison.OrdinalIgnoreCase);
            if (at >= 0) return (text[..at].Trim(), word, text[(at + word.Length + 2)..].Trim().TrimStart('(').TrimEnd(')'));
        }

        return null;
    }

    public static bool Holds(string sign, decimal left, decimal right) => sign switch
    {
        Less => left < right,
        More => left > right,
        AtMost => left <= right,
        _ => left >= right,
    };
}

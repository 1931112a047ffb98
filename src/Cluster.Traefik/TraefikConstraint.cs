namespace Cluster.Traefik;

/// <summary>Evaluates a provider's <c>constraints</c>, such as <c>Label(`zone`, `public`)</c>.</summary>
internal sealed class TraefikConstraint(TraefikScanner scanner, Labels labels, TraefikPatterns patterns)
{
    /// <summary>Returns null if the expression is not understood.</summary>
    public static bool? Admits(string expression, Labels labels, TraefikPatterns patterns)
    {
        if (expression.Length == 0)
        {
            return true;
        }

        TraefikScanner scanner = new(expression);
        bool result = new TraefikConstraint(scanner, labels, patterns).ReadOr(depth: 0);
        return scanner.IsComplete ? result : null;
    }

    private bool ReadOr(int depth)
    {
        bool result = ReadAnd(depth);
        while (scanner.Take("||"))
        {
            result |= ReadAnd(depth);
        }

        return result;
    }

    private bool ReadAnd(int depth)
    {
        bool result = ReadOperand(depth);
        while (scanner.Take("&&"))
        {
            result &= ReadOperand(depth);
        }

        return result;
    }

    private bool ReadOperand(int depth)
    {
        scanner.Require(depth <= TraefikScanner.MaxDepth);
        if (scanner.IsMalformed)
        {
            return false;
        }

        if (scanner.Take("!"))
        {
            return !ReadOperand(depth + 1);
        }

        if (scanner.Take("("))
        {
            bool inner = ReadOr(depth + 1);
            scanner.Require(scanner.Take(")"));
            return inner;
        }

        bool? result = scanner.TakeCall() switch
        {
            ("Label", [var key, var value]) => (labels.Get(key) ?? "") == value,
            ("LabelRegex", [var key, var pattern]) => patterns.Matches(pattern, labels.Get(key) ?? ""),
            _ => null,
        };
        scanner.Require(result is not null);
        return result == true;
    }
}

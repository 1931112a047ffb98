using System.Text.RegularExpressions;

namespace Cluster.Traefik.Rules;

/// <summary>The version of Traefik for which a rule is written.</summary>
internal enum RuleSyntax
{
    /// <summary>The form of each matcher tells.</summary>
    Either,
    V2,
    V3,
}

/// <summary>Rewrites the matchers of Traefik 2 as those of Traefik 3, which are all that a <see cref="RouteCondition"/> has.</summary>
internal static partial class RuleUpgrade
{
    public static RuleNode Apply(RuleNode rule, RuleSyntax syntax)
    {
        if (syntax == RuleSyntax.V3)
        {
            return rule;
        }

        if (rule.Operands.Length > 0)
        {
            return rule with { Operands = [.. rule.Operands.Select(operand => Apply(operand, syntax))] };
        }

        return rule.Name.ToLowerInvariant() switch
        {
            "host" or "hostheader" => Any(static host => RuleNode.Call("Host", host)),
            "method" or "clientip" => Any(value => RuleNode.Call(rule.Name, value)),
            "hostregexp" => Any(host => OfHost(host, syntax)),
            "path" => Any(static path => OfPath("Path", path, end: "$")),
            "pathprefix" => Any(static path => OfPath("PathPrefix", path, end: "")),
            "headers" => AllPairs("Header"),
            "headersregexp" => AllPairs("HeaderRegexp"),
            "query" when rule.Arguments.All(IsAssignment) => RuleNode.Join(
                RuleNode.And,
                [.. rule.Arguments.Select(OfQuery)]
            ),
            _ when syntax == RuleSyntax.V2 => rule with { Name = "Unknown" },
            _ => rule,
        };

        RuleNode Any(Func<string, RuleNode> upgrade) => RuleNode.Join(RuleNode.Or, [.. rule.Arguments.Select(upgrade)]);

        RuleNode AllPairs(string matcher) =>
            RuleNode.Join(RuleNode.And, [.. rule.Arguments.Chunk(2).Select(pair => RuleNode.Call(matcher, pair))]);
    }

    /// <summary>Whether the text has a variable such as <c>{name}</c> or <c>{id:[0-9]+}</c>.</summary>
    public static bool IsTemplate(string text) => Variables().IsMatch(text);

    /// <summary>Leaves out the braces of regular expressions: <c>{2,3}</c> and <c>\p{L}</c>.</summary>
    [GeneratedRegex(@"(?<!\\[pPx]?)\{(?![0-9,]+\})[^:{}]+(?::(?<pattern>(?:[^{}]|\{[^{}]*\})+))?\}")]
    private static partial Regex Variables();

    private static bool IsAssignment(string text) => text.Contains('=', StringComparison.Ordinal);

    private static RuleNode OfHost(string host, RuleSyntax syntax)
    {
        bool isTemplate = syntax == RuleSyntax.V2 || IsTemplate(host);
        return RuleNode.Call("HostRegexp", isTemplate ? $"(?i)^{PatternOf(host, "[^.]+")}$" : host);
    }

    private static RuleNode OfPath(string matcher, string path, string end) =>
        path.StartsWith('/') && path.Contains('{', StringComparison.Ordinal)
            ? RuleNode.Call("PathRegexp", $"^{PatternOf(path, "[^/]+")}{end}")
            : RuleNode.Call(matcher, path);

    private static RuleNode OfQuery(string assignment)
    {
        string[] parts = assignment.Split('=', 2);
        return RuleNode.Call("QueryRegexp", parts[0], parts[1].Length == 0 ? "^" : $"^{PatternOf(parts[1], ".*")}$");
    }

    private static string PatternOf(string template, string defaultPattern)
    {
        List<string> parts = [];
        int position = 0;
        foreach (Match variable in Variables().Matches(template))
        {
            Group pattern = variable.Groups["pattern"];
            parts.Add(Literal(template[position..variable.Index]));
            parts.Add($"(?:{(pattern.Success ? pattern.Value : defaultPattern)})");
            position = variable.Index + variable.Length;
        }

        return string.Concat(parts) + Literal(template[position..]);
    }

    /// <summary>A brace that is left belongs to a variable that is not understood, so the pattern must be invalid.</summary>
    private static string Literal(string text) => text.AsSpan().ContainsAny('{', '}') ? "(?!)" : Regex.Escape(text);
}

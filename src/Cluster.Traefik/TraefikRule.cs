using Cluster.Traefik.Rules;

namespace Cluster.Traefik;

/// <summary>
/// Reads a router's rule as a list of alternatives, each a host, a path and a condition. A part that is not understood
/// counts as true, so the result matches at least all that the rule does, and <see cref="Unknown"/> names that part.
/// </summary>
internal sealed class TraefikRule
{
    private static readonly RouteSpec Everything = new() { Host = RouteSpec.AnyHost };

    /// <summary>The usual ways to write "any host" in Traefik 2 and 3, after the name of a variable.</summary>
    private static readonly string[] AnyHosts = [".+", ".*", "^.+$", "^.*$", "[a-z-.]+"];

    private readonly RuleSyntax? _syntax;
    private readonly Func<string, bool>? _mayMatchHost;
    private bool _isTooLarge;

    /// <param name="syntax">Null for a reading without conditions, which understands only hosts and paths.</param>
    /// <param name="mayMatchHost">For a reading that concerns one host: whether a pattern of <c>HostRegexp</c> may match it.</param>
    public TraefikRule(string text, RuleSyntax? syntax = null, Func<string, bool>? mayMatchHost = null)
    {
        _syntax = syntax;
        _mayMatchHost = mayMatchHost;
        RuleNode? rule = RuleNode.Parse(text);
        Alternatives = rule is null ? [] : Expand(rule);
        if (rule is null || _isTooLarge)
        {
            Unknown = $"rule '{text}'";
            Alternatives = [Everything];
        }
    }

    public List<RouteSpec> Alternatives { get; }

    public string? Unknown { get; private set; }

    /// <summary>Describes a part that Traefik accepts, but that cannot do what its author meant.</summary>
    public string? Warning { get; private set; }

    private List<RouteSpec> Expand(RuleNode rule) => rule.Name.ToLowerInvariant() switch
    {
        RuleNode.Or => [.. rule.Operands.SelectMany(Expand)],
        RuleNode.And => rule.Operands.Select(Expand).Aggregate(Multiply),
        RuleNode.Not => [AsCondition(rule, _syntax is null ? "'!' in a rule" : null)],
        var matcher when _syntax == RuleSyntax.V3 && (rule.Arguments.Length > 1 || matcher == "hostheader") => [AsCondition(rule)],
        "hostregexp" when _mayMatchHost is not null => MatchEach(rule.Name, rule.Arguments.Where(_mayMatchHost)),
        "host" or "hostheader" or "hostsni" or "hostregexp" or "path" or "pathprefix" => MatchEach(rule.Name, rule.Arguments),
        _ => [AsCondition(rule)],
    };

    private List<RouteSpec> Multiply(List<RouteSpec> left, List<RouteSpec> right)
    {
        _isTooLarge |= (long)left.Count * right.Count > RouteValidator.MaxRoutes;
        return _isTooLarge ? [] : [.. left.SelectMany(_ => right, Combine)];
    }

    private RouteSpec Combine(RouteSpec left, RouteSpec right)
    {
        List<string> conditions = [left.Condition, right.Condition];
        if (left.Host != RouteSpec.AnyHost && right.Host != RouteSpec.AnyHost)
        {
            conditions.Add(AsCondition(RuleNode.Call("Host", right.Host), "two hosts joined by &&").Condition);
        }

        if (left.Path.Length > 0 && right.Path.Length > 0)
        {
            string matcher = right.Match == PathMatch.Exact ? "Path" : "PathPrefix";
            conditions.Add(AsCondition(RuleNode.Call(matcher, right.Path), "two paths joined by &&").Condition);
        }

        string condition = string.Join(" && ", conditions.Where(static part => part.Length > 0));
        _isTooLarge |= condition.Length > RouteValidator.MaxText;
        return (left.Path.Length > 0 ? left : right) with
        {
            Host = left.Host == RouteSpec.AnyHost ? right.Host : left.Host,
            Condition = condition,
        };
    }

    private List<RouteSpec> MatchEach(string matcher, IEnumerable<string> values) => [.. values.Select(value => Match(matcher, value))];

    private RouteSpec Match(string matcher, string value)
    {
        RouteSpec? route = matcher.ToLowerInvariant() switch
        {
            "host" or "hostheader" when value != RouteSpec.AnyHost =>
                new() { Host = value.ToLowerInvariant().TrimEnd('.') },
            "hostsni" => new() { Host = value.ToLowerInvariant() },
            "hostregexp" when MeansAnyHost(value) => Everything,
            _ when value.Contains('{', StringComparison.Ordinal) => null,
            "pathprefix" => value == "/" ? Everything : Everything with { Path = value, Match = PathMatch.Text },
            "path" => Everything with { Path = value, Match = PathMatch.Exact },
            _ => null,
        };
        if (route is not null && RouteValidator.Validate(route) is null)
        {
            return route;
        }

        RuleNode call = RuleNode.Call(matcher, value);
        if (_syntax == RuleSyntax.V3 && RuleUpgrade.IsTemplate(value))
        {
            Warning ??= $"Traefik 3 reads the braces in {call} as text: use a regular expression, or set ruleSyntax=v2";
        }

        return AsCondition(call);
    }

    private bool MeansAnyHost(string pattern) => pattern is ['{', .. var variable, '}']
        ? _syntax != RuleSyntax.V3 && AnyHosts.Contains(variable.Split(':', 2)[^1])
        : _syntax != RuleSyntax.V2 && AnyHosts.Contains(pattern);

    /// <param name="name">What to call the part if it is not understood; null for its text.</param>
    private RouteSpec AsCondition(RuleNode part, string? name = null)
    {
        if (_syntax is { } syntax && part.IsWritable)
        {
            string condition = RuleUpgrade.Apply(part, syntax).ToString();
            if (RouteCondition.IsValid(condition))
            {
                return Everything with { Condition = condition };
            }
        }

        string version = _syntax is RuleSyntax.V2 or RuleSyntax.V3 ? $" in rule syntax {_syntax}".ToLowerInvariant() : "";
        Unknown ??= name ?? part + version;
        return Everything;
    }
}

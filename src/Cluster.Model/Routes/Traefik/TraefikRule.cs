namespace Cluster.Model.Routes.Traefik;

/// <summary>
/// Reads a router's rule as a list of alternatives, each a host and a path. A part that is not understood counts as
/// true, so the result matches at least all that the rule does, and <see cref="Unknown"/> names that part.
/// </summary>
internal sealed class TraefikRule
{
    private static readonly RouteSpec Everything = new() { Host = RouteSpec.AnyHost };

    /// <summary>The usual ways to write "any host" in Traefik 2 and 3, after the name of a variable.</summary>
    private static readonly string[] AnyHosts = [".+", ".*", "^.+$", "^.*$", "[a-z-.]+"];

    private readonly TraefikScanner _scanner;
    private readonly Func<string, bool>? _mayMatchHost;

    /// <param name="mayMatchHost">For a reading that concerns one host: whether a pattern of <c>HostRegexp</c> may match it.</param>
    public TraefikRule(string text, Func<string, bool>? mayMatchHost = null)
    {
        _scanner = new(text);
        _mayMatchHost = mayMatchHost;
        Alternatives = Either(0);
        if (_scanner.IsComplete) return;
        (Unknown, Alternatives) = ($"rule '{text}'", [Everything]);
    }

    public List<RouteSpec> Alternatives { get; }

    public string? Unknown { get; private set; }

    private List<RouteSpec> Either(int depth)
    {
        List<RouteSpec> result = Both(depth);
        while (_scanner.Take("||")) result.AddRange(Both(depth));
        return result;
    }

    private List<RouteSpec> Both(int depth)
    {
        List<RouteSpec> result = One(depth);
        while (_scanner.Take("&&"))
        {
            List<RouteSpec> right = One(depth);
            result = [.. result.SelectMany(_ => right, Combine).Take(RouteValidator.MaxRoutes + 1)];
            _scanner.Require(result.Count <= RouteValidator.MaxRoutes);
        }

        return result;
    }

    private RouteSpec Combine(RouteSpec left, RouteSpec right)
    {
        if (left.Host != RouteSpec.AnyHost && right.Host != RouteSpec.AnyHost) Unknown ??= "two hosts joined by &&";
        if (left.Path.Length > 0 && right.Path.Length > 0) Unknown ??= "two paths joined by &&";
        return (left.Path.Length > 0 ? left : right) with { Host =
            left.Host == RouteSpec.AnyHost ? right.Host : left.Host };
    }

    private List<RouteSpec> One(int depth)
    {
        _scanner.Require(depth <= TraefikScanner.MaxDepth);
        if (_scanner.IsMalformed) return [];
        if (_scanner.Take("!"))
        {
            One(depth + 1);
            return [NotUnderstood("'!' in a rule")];
        }

        if (_scanner.Take("("))
        {
            List<RouteSpec> inner = Either(depth + 1);
            _scanner.Require(_scanner.Take(")"));
            return inner;
        }

        (string matcher, List<string> values) = _scanner.TakeCall();
        if (_mayMatchHost is not null && matcher.Equals("hostregexp", StringComparison.OrdinalIgnoreCase))
            values.RemoveAll(pattern => !_mayMatchHost(pattern));
        return [.. values.Select(value => Match(matcher, value))];
    }

    private RouteSpec Match(string matcher, string value)
    {
        RouteSpec? route = matcher.ToLowerInvariant() switch
        {
            "host" or "hostheader" when value != RouteSpec.AnyHost =>
                new() { Host = value.ToLowerInvariant().TrimEnd('.') },
            "hostsni" => new() { Host = value.ToLowerInvariant() },
            "hostregexp" when AnyHosts.Contains(value is ['{', .. var inner, '}'] ? inner.Split(':', 2)[^1] : value) =>
                Everything,
            _ when value.Contains('{', StringComparison.Ordinal) => null,
            "pathprefix" => value == "/" ? Everything : Everything with { Path = value, Match = PathMatch.Text },
            "path" => Everything with { Path = value, Match = PathMatch.Exact },
            _ => null,
        };
        return route is not null && RouteValidator.Validate(route) is null
            ? route
            : NotUnderstood($"{matcher}(`{value}`)");
    }

    private RouteSpec NotUnderstood(string part)
    {
        Unknown ??= part;
        return Everything;
    }
}

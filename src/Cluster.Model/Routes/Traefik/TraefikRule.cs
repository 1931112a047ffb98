namespace Cluster.Model.Routes.Traefik;

/// <summary>
/// Reads a router's rule as a list of alternatives, each a host and a path. A part that is not understood counts as
/// true, so the result matches at least all that the rule does, and <see cref="Unknown"/> names that part.
/// </summary>
internal sealed class TraefikRule
{
    private const int MaxDepth = 16;

    private static readonly RouteSpec Everything = new() { Host = RouteSpec.AnyHost };

    /// <summary>The usual ways to write "any host" in Traefik 2 and 3, after the name of a variable.</summary>
    private static readonly string[] AnyHosts = [".+", ".*", "^.+$", "^.*$", "[a-z-.]+"];

    private readonly string _text;
    private int _at;
    private bool _isMalformed;

    public TraefikRule(string text)
    {
        _text = text;
        Alternatives = Either(0);
        if (!_isMalformed && _text.AsSpan(_at).IsWhiteSpace()) return;
        (Unknown, Alternatives) = ($"rule '{text}'", [Everything]);
    }

    public List<RouteSpec> Alternatives { get; }

    public string? Unknown { get; private set; }

    private List<RouteSpec> Either(int depth)
    {
        List<RouteSpec> result = Both(depth);
        while (Take("||")) result.AddRange(Both(depth));
        return result;
    }

    private List<RouteSpec> Both(int depth)
    {
        List<RouteSpec> result = One(depth);
        while (Take("&&"))
        {
            List<RouteSpec> right = One(depth);
            result = [.. result.SelectMany(_ => right, Combine).Take(RouteValidator.MaxRoutes + 1)];
            _isMalformed |= result.Count > RouteValidator.MaxRoutes;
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
        _isMalformed |= depth > MaxDepth;
        if (_isMalformed) return [];
        if (Take("!"))
        {
            One(depth + 1);
            return [NotUnderstood("'!' in a rule")];
        }

        if (Take("("))
        {
            List<RouteSpec> inner = Either(depth + 1);
            _isMalformed |= !Take(")");
            return inner;
        }

        int start = _at;
        while (_at < _text.Length && char.IsAsciiLetter(_text[_at])) _at++;
        string matcher = _text[start.._at];
        List<RouteSpec> result = [];
        _isMalformed |= !Take("(");
        do result.Add(Match(matcher, Quoted()));
        while (Take(","));
        _isMalformed |= !Take(")");
        return result;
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

    private string Quoted()
    {
        int end = Take("`") || Take("\"") ? _text.IndexOf(_text[_at - 1], _at) : -1;
        _isMalformed |= end < 0;
        if (end < 0) return "";
        string value = _text[_at..end];
        _at = end + 1;
        return value;
    }

    private bool Take(string token)
    {
        while (_at < _text.Length && char.IsWhiteSpace(_text[_at])) _at++;
        if (!_text.AsSpan(_at).StartsWith(token, StringComparison.Ordinal)) return false;
        _at += token.Length;
        return true;
    }
}

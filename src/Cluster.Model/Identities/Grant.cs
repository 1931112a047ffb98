using System.Globalization;
using System.IO.Enumeration;
using Cluster.Model.Validation;

namespace Cluster.Model.Identities;

public enum GrantKind
{
    Secret,
    Config,
    Volume,
    Network,

    /// <summary>Running an image, or building on it.</summary>
    Image,

    /// <summary>Giving an image this name: building, tagging, loading and removing it.</summary>
    Build,
    Registry,

    /// <summary>A host name in a route.</summary>
    Hostname,

    /// <summary>A published port, or a range of them.</summary>
    Port,

    /// <summary>A path of the nodes. It contains the grants of the paths below it.</summary>
    Bind,

    /// <summary>Everything that reaches the host, including all bind mounts. It has no pattern.</summary>
    Host,

    /// <summary>The highest priority of a service. Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
    Priority,

    /// <summary>
    /// Connections to the nodes' own ports and to link-local addresses, which a personal team has anyway. It has no
    /// pattern, and is stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    NodeAccess,
}

/// <summary>Access to something outside the stacks of a scope, written <c>KIND:PATTERN</c> or <c>host</c>.</summary>
public sealed record Grant(GrantKind Kind, string Pattern)
{
    private const int MaxPatternLength = 255;

    /// <summary>In the order of <see cref="GrantKind"/>.</summary>
    private static readonly string[] KindNames =
    [
        "secret",
        "config",
        "volume",
        "network",
        "image",
        "build",
        "registry",
        "hostname",
        "port",
        "bind",
        "host",
        "priority",
        "node-access",
    ];

    public static string NameOf(GrantKind kind) => KindNames[(int)kind];

    /// <summary>Returns a valid grant in its normal form.</summary>
    public static Result<Grant> Parse(string text)
    {
        if (Split(text) is not { } grant)
        {
            return ClusterError.Invalid(
                $"grant: '{text}' is not a grant; you can use secret:NAME, config:NAME, volume:NAME, network:NAME, "
                    + "image:NAME, build:NAME, registry:HOST, hostname:NAME, port:PORT[-PORT], priority:NUMBER, "
                    + "node-access, bind:PATH and host"
            );
        }

        grant = grant.Kind switch
        {
            GrantKind.Hostname => grant with { Pattern = grant.Pattern.ToLowerInvariant() },
            GrantKind.Bind when grant.Pattern.TrimEnd('/') is { Length: > 0 } path => grant with { Pattern = path },
            _ => grant,
        };
        return grant.Validate() is { } error ? error : grant;
    }

    /// <summary>Reverses <see cref="ToString"/> without validation. Returns null if the kind is unknown.</summary>
    public static Grant? Split(string text)
    {
        string[] parts = text.Split(':', 2);
        int kind = Array.IndexOf(KindNames, parts[0]);
        return kind < 0 ? null : new Grant((GrantKind)kind, parts.Length == 2 ? parts[1] : "");
    }

    /// <summary>Returns null if the grant is valid.</summary>
    public ClusterError? Validate()
    {
        string? problem = Kind switch
        {
            GrantKind.Host => Pattern.Length == 0 ? null : "'host' takes no pattern; 'bind:PATH' grants one path",
            GrantKind.NodeAccess => Pattern.Length == 0 ? null : "'node-access' takes no pattern",
            GrantKind.Port => PortsOf(Pattern) is null ? "you can use a port, a range such as 8000-8100, or '*'" : null,
            GrantKind.Priority => PriorityOf(Pattern) is null ? "you can use a whole number above 0" : null,
            _ when Pattern.Length is 0 or > MaxPatternLength =>
                $"it needs a pattern of 1 to {MaxPatternLength} characters",
            _ when !Pattern.All(IsPatternCharacter) =>
                "you can use letters, digits, '-_.:/@+', and '*' for any characters",
            GrantKind.Bind when !TextRules.IsAbsolutePath(Pattern) => "the path must be absolute, without '.' and '..'",
            _ => null,
        };
        return problem is null ? null : ClusterError.Invalid($"grant: '{this}' is not valid: {problem}");
    }

    /// <param name="kind">The kind of the object.</param>
    /// <param name="name">Its name, path or port. Another grant's pattern is allowed if all its matches are.</param>
    public bool Allows(GrantKind kind, string name)
    {
        if (Kind == GrantKind.Host)
        {
            return kind is GrantKind.Host or GrantKind.Bind or GrantKind.NodeAccess;
        }

        if (kind != Kind)
        {
            return false;
        }

        return kind switch
        {
            GrantKind.NodeAccess => true,
            GrantKind.Port => AllowsPorts(name),
            GrantKind.Priority => PriorityOf(name) <= PriorityOf(Pattern),
            GrantKind.Bind => AllowsPath(name),
            GrantKind.Hostname => Matches(Pattern, name.ToLowerInvariant()),
            _ => Matches(Pattern, name),
        };
    }

    public override string ToString() => Pattern.Length == 0 ? NameOf(Kind) : $"{NameOf(Kind)}:{Pattern}";

    /// <summary>Valid patterns have neither '?' nor a backslash, so only '*' is special. Nothing matches an empty name.</summary>
    internal static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private bool AllowsPath(string path) =>
        TextRules.IsAbsolutePath(path) && (Matches(Pattern, path) || Matches($"{Pattern.TrimEnd('/')}/*", path));

    private bool AllowsPorts(string ports) =>
        PortsOf(Pattern) is { } granted
        && PortsOf(ports) is { } wanted
        && granted.First <= wanted.First
        && wanted.Last <= granted.Last;

    private static bool IsPatternCharacter(char c) =>
        char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or ':' or '/' or '@' or '+' or '*';

    private static (int First, int Last)? PortsOf(string text)
    {
        if (text == "*")
        {
            return (1, ushort.MaxValue);
        }

        string[] ends = text.Split('-', 2);
        if (PortOf(ends[0]) is not { } first || PortOf(ends[^1]) is not { } last)
        {
            return null;
        }

        return first <= last ? (first, last) : null;
    }

    private static int? PriorityOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int priority) && priority > 0
            ? priority
            : null;

    private static int? PortOf(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? port
            : null;
}

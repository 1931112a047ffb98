using System.Globalization;

namespace Cluster.Traefik.Steps;

/// <summary>
/// Reads the options of one middleware, by their names after its type. It records the first problem, and which options
/// nobody has read. Without the extended translation it hides the options that only that one has, so they stay unread.
/// </summary>
internal sealed class MiddlewareOptions
{
    private static readonly Dictionary<string, string> BasicOptions = new(StringComparer.Ordinal)
    {
        ["addprefix"] = "prefix",
        ["basicauth"] = "realm removeheader users",
        ["buffering"] = "maxrequestbodybytes",
        ["chain"] = "middlewares",
        ["headers"] =
            "browserxssfilter contentsecuritypolicy contenttypenosniff custombrowserxssvalue customframeoptionsvalue "
            + "customrequestheaders customresponseheaders forcestsheader framedeny permissionspolicy referrerpolicy "
            + "sslredirect ssltemporaryredirect stsincludesubdomains stspreload stsseconds",
        ["ipallowlist"] = "sourcerange",
        ["ipwhitelist"] = "sourcerange",
        ["redirectregex"] = "permanent regex replacement",
        ["redirectscheme"] = "permanent port scheme",
        ["stripprefix"] = "forceslash prefixes",
    };

    private readonly TraefikObject _middleware;
    private readonly HashSet<string> _read = new(StringComparer.OrdinalIgnoreCase);

    public MiddlewareOptions(TraefikObject middleware, bool isExtended)
    {
        _middleware = middleware;
        IsExtended = isExtended;
        Type = TypeOf(middleware.Values.Keys.FirstOrDefault(""));
        if (middleware.Values.Keys.Any(key => TypeOf(key) != Type))
        {
            Problem = $"middleware {middleware.Name} has several types, which Traefik rejects";
        }
    }

    public bool IsExtended { get; }

    /// <summary>In lower case.</summary>
    public string Type { get; }

    /// <summary>Whether the chosen translation leaves out the whole type.</summary>
    public bool IsHidden => !IsExtended && !BasicOptions.ContainsKey(Type);

    public string? Problem { get; private set; }

    /// <summary>Whole keys, with the type.</summary>
    public IEnumerable<string> Unread => _middleware.Values.Keys.Where(key => !_read.Contains(key));

    /// <param name="option">Empty for the middleware itself.</param>
    /// <param name="problem">Continues a sentence that begins with the option.</param>
    public void Refuse(string option, string problem) =>
        Problem ??= $"{KeyOf(option)} of middleware {_middleware.Name} {problem}";

    /// <summary>Marks options that need no translation as read.</summary>
    public void Accept(params string[] options) => _read.UnionWith(options.Where(IsVisible).Select(KeyOf));

    public string? Text(string option)
    {
        Accept(option);
        return IsVisible(option) ? _middleware[KeyOf(option)] : null;
    }

    public string Required(string option)
    {
        string value = Text(option) ?? "";
        if (value.Length == 0)
        {
            Refuse(option, "is missing");
        }

        return value;
    }

    public bool Switch(string option)
    {
        string? value = Text(option);
        bool isOn = TraefikLabels.IsTrue(value);
        bool isOff = value?.ToLowerInvariant() is null or "false" or "f" or "0";
        if (IsExtended && !isOn && !isOff)
        {
            Refuse(option, $"is '{value}', and must be true or false");
        }

        return isOn;
    }

    /// <summary>Returns null if the option is absent or invalid.</summary>
    public long? Number(string option)
    {
        string? value = Text(option);
        if (long.TryParse(value, CultureInfo.InvariantCulture, out long number))
        {
            return number;
        }

        if (IsExtended && value is not null)
        {
            Refuse(option, $"is '{value}', and must be a whole number");
        }

        _read.Remove(KeyOf(option));
        return null;
    }

    /// <summary>Reads a list with commas, and from a file the items <c>option[0]</c>, <c>option[1]</c> and so on.</summary>
    public ValueList<string> List(string option)
    {
        // In labels, Traefik accepts indexes on a list of texts, and drops their values.
        if (!_middleware.Name.EndsWith("@file", StringComparison.Ordinal))
        {
            return [.. TraefikLabels.ListOf(Text(option))];
        }

        IEnumerable<string> indexed = NamesAfter(option + "[")
            .Where(static rest => rest is [.. var index, ']'] && index.All(char.IsAsciiDigit))
            .OrderBy(static rest => rest.Length)
            .Select(rest => Text($"{option}[{rest}") ?? "");
        return [.. TraefikLabels.ListOf(Text(option)), .. indexed.Where(static item => item.Length > 0)];
    }

    /// <summary>Returns the rest of each option's name that has the prefix, without reading those options.</summary>
    public IEnumerable<string> NamesAfter(string prefix)
    {
        string start = KeyOf(prefix);
        return _middleware
            .Values.Keys.Where(key => key.StartsWith(start, StringComparison.OrdinalIgnoreCase))
            .Select(key => key[start.Length..]);
    }

    public GoPattern? Pattern(string option, string value)
    {
        GoPattern? pattern = GoPattern.Parse(value);
        if (pattern is null)
        {
            Refuse(option, $"is not a supported regular expression of Go: {value}");
        }

        return pattern;
    }

    public ValueList<string> Patterns(string option) =>
        [.. List(option).Select(value => Pattern(option, value)?.Text ?? "")];

    private static string TypeOf(string key) => key.Split('.')[0].ToLowerInvariant();

    private string KeyOf(string option) => option.Length == 0 ? Type : $"{Type}.{option}";

    private bool IsVisible(string option) =>
        IsExtended || BasicOptions.GetValueOrDefault(Type, "").Split(' ').Contains(option.Split('.')[0]);
}

using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>A request for both proxies.</summary>
/// <param name="Url">Has a published port.</param>
/// <param name="Kind">Tells it from the other requests for its URL.</param>
internal sealed record Probe(Uri Url, string Kind)
{
    /// <summary>The identity that a client without a login claims.</summary>
    public const string ClaimedUser = "mallory";

    public string Method { get; init; } = "GET";

    public (string Name, string Value)[] Headers { get; init; } = [];

    /// <summary>Null means an address that the sample does not name.</summary>
    public IPAddress? Client { get; init; }

    public Probe With(string kind, params (string, string)[] headers) =>
        this with
        {
            Kind = kind,
            Headers = [.. Headers, .. headers],
        };
}

/// <summary>Derives requests from a sample's text and from the rules that Traefik reports, never from the product's routes.</summary>
internal sealed class ProbePlan(Sample sample, List<ReportedRouter> routers, IEnumerable<int> ports)
{
    private const int MaxVariants = 3;

    /// <summary>Replacements that turn a common regular expression into a text that it matches.</summary>
    private static readonly (string Pattern, string Text)[] Simplifications =
    [
        (@"\{[a-zA-Z]\w*:(.*?)\}", "($1)"),
        (@"\{[a-zA-Z]\w*\}", "x"),
        (@"\(\?i\)|\?:|\?P?<\w+>", ""),
        (@"(\\d|\[0-9\])[*+]?", "1"),
        (@"(\\w|\[.*?\])[*+]?|\.[*+]|^\*", "x"),
        (@"\|[^)]*", ""),
        (@"[\\^$()?*+]", ""),
    ];

    /// <summary>Labels and files also have the rules of routers that Traefik has not loaded.</summary>
    private readonly string[] _rules =
    [
        .. routers
            .Where(static router => !router.Name.EndsWith("@internal", StringComparison.Ordinal))
            .Select(static router => router.Rule ?? "")
            .Union(Sample.Find(sample.Text, @"^[^#\n]*\brule *[=:] *(.*)")),
    ];

    private readonly IPAddress[] _clients =
    [
        .. Sample
            .Find(sample.Text, @"(?:sourcerange|trustedips|ClientIP)\W+((?:\d+\.){3}\d+(?:/\d+)?)")
            .Select(AddressIn)
            .Take(MaxVariants),
    ];

    private readonly string[] _users = [.. sample.Users.DefaultIfEmpty("ann").Take(MaxVariants)];
    private readonly string _origin = Sample
        .Find(sample.Text, @"AllowOriginList\W+(https?://[\w.:-]+)")
        .FirstOrDefault("https://origin.test");

    public IEnumerable<Probe> Create() =>
        _rules.Append("").SelectMany(ForRule).DistinctBy(static probe => (probe.Url, probe.Kind));

    private static IPAddress AddressIn(string subnet)
    {
        byte[] bytes = IPAddress.Parse(subnet.Split('/')[0]).GetAddressBytes();
        bytes[3] = Math.Max(bytes[3], (byte)1);
        return new(bytes);
    }

    private static string[] SchemesOf(int port) =>
        port switch
        {
            80 => ["http"],
            443 => ["https"],
            _ => ["http", "https"],
        };

    private static string ExampleOf(string pattern) =>
        Simplifications.Aggregate(pattern, static (text, step) => Regex.Replace(text, step.Pattern, step.Text));

    /// <summary>Returns examples for the arguments of each use of a matcher.</summary>
    private static IEnumerable<string[]> CallsOf(string rule, string matcher) =>
        Sample
            .Find(rule, $@"\b{matcher}\w*\(((?:\s*(?:`[^`]*`|""[^""]*"")\s*,?)+)\)")
            .Select(static arguments => Sample.Find(arguments, "[`\"](.*?)[`\"]").Select(ExampleOf).ToArray());

    private static IEnumerable<string> ValuesOf(string rule, string matcher) =>
        CallsOf(rule, matcher).SelectMany(static values => values);

    private IEnumerable<Probe> ForRule(string rule)
    {
        string[] hosts = [.. ValuesOf(rule, "Host")];
        if (hosts.Length == 0 || rule.Contains("HostRegexp", StringComparison.OrdinalIgnoreCase))
        {
            hosts = [.. _rules.SelectMany(static other => ValuesOf(other, "Host")).Distinct(), "unknown.test"];
        }

        string[] paths = [.. ValuesOf(rule, "Path").DefaultIfEmpty("/")];
        IEnumerable<string> nearby = paths.SelectMany(static path =>
            new[] { path.TrimEnd('/') + "/a%20b/?c=d", path + "x", path.TrimEnd('/') }
        );
        return UrlsOf(hosts, paths)
            .SelectMany(url => Variants(url).Concat(MeetingConditions(url, rule)))
            .Concat(
                UrlsOf(hosts, [.. nearby, .. MiddlewarePaths()])
                    .SelectMany(url => new[] { Anonymous(url), LoggedIn(url, _users[0]) })
            );
    }

    private IEnumerable<string> MiddlewarePaths() =>
        Sample
            .Find(sample.Text, @"\b(?:regex|prefixes) *[=:][\s\[""'-]*([^\s,""']+)")
            .Select(static pattern => Regex.Replace(ExampleOf(pattern), "^https?://[^/]*", ""));

    private IEnumerable<Uri> UrlsOf(string[] hosts, string[] paths) =>
        from host in hosts
        where Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4
        from port in ports.Union([80, 443]).Order()
        from scheme in SchemesOf(port)
        from path in paths
        select new Uri($"{scheme}://{host}:{port}/{path.TrimStart('/')}");

    private static Probe Anonymous(Uri url) =>
        new(url, "anonymous")
        {
            Headers = [.. StandIns.IdentityHeaders.Select(static name => (name, Probe.ClaimedUser))],
        };

    private static Probe LoggedIn(Uri url, string user, string password = Sample.Password)
    {
        string credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"));
        return Anonymous(url)
            .With($"as {user}:{password}", ("Authorization", $"Basic {credentials}"), ("Cookie", StandIns.Session));
    }

    private IEnumerable<Probe> Variants(Uri url)
    {
        Probe admitted = LoggedIn(url, _users[0]);
        Probe relayed = admitted.With(
            "relayed",
            ("X-Forwarded-For", _clients.FirstOrDefault()?.ToString() ?? "192.0.2.9")
        );
        Probe preflight = Anonymous(url)
            .With("preflight", ("Origin", _origin), ("Access-Control-Request-Method", "PUT"));
        return
        [
            Anonymous(url),
            LoggedIn(url, _users[0], "wrong"),
            .. _users.Select(user => LoggedIn(url, user)),
            relayed,
            .. _clients.Select(client => relayed with { Kind = $"from {client}", Client = client }),
            preflight with
            {
                Method = "OPTIONS",
            },
            admitted.With("cross-origin", ("Origin", _origin)),
            admitted.With("foreign origin", ("Origin", "https://foreign.test")),
            admitted.With("gzip", ("Accept-Encoding", "gzip")),
            admitted.With("missing page", (StandIns.StatusHeader, "404")),
            admitted.With("failing task", (StandIns.StatusHeader, "500")),
            admitted with
            {
                Kind = "upload",
                Method = "POST",
            },
        ];
    }

    /// <summary>Returns requests with the method, headers and query that a rule names.</summary>
    private IEnumerable<Probe> MeetingConditions(Uri url, string rule)
    {
        string query = string.Join('&', CallsOf(rule, "Query").Select(static pair => string.Join('=', pair)));
        (string, string)[] headers = [.. CallsOf(rule, "Header").Select(static pair => (pair[0], pair[^1]))];
        string method = ValuesOf(rule, "Method").FirstOrDefault("GET");
        if ((query, headers, method) is ("", [], "GET"))
        {
            return [];
        }

        url = new UriBuilder(url) { Query = query }.Uri;
        Probe[] probes = [Anonymous(url), LoggedIn(url, _users[0])];
        return probes.Select(probe => probe.With($"{probe.Kind} for {rule}", headers) with { Method = method });
    }
}

using System.Globalization;
using Cluster.Model.Parsing;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>Reads and writes a route as <c>--route</c> takes it: <c>HOST[/PATH][,option=value…]</c>.</summary>
public static class RouteSyntax
{
    public const string DefaultCookie = "cluster_task";

    private const string Tcp = "tcp:";

    public static readonly IReadOnlyList<string> Options =
    [
        "port", "tls", "scheme", "exact", "strip", "prefix", "redirect", "redirect-from", "permanent", "request-header",
        "response-header", "timeout", "max-body", "auth", "allow", "deny", "sticky", "cert", "key", "proxy-protocol",
        "cert-domain", "address", "server", "server-unverified", "if", .. MiddlewareSyntax.Options,
    ];

    public static Result<RouteSpec> Parse(string text)
    {
        string[] parts = text.Split(',', 2);
        if (parts.Length == 1) return Parse(text, []);
        Result<IReadOnlyList<(string Key, string? Value)>> options = KeyValueFields.Parse(parts[1]);
        return options.Error is { } error ? error : Parse(parts[0], options.Value);
    }

    /// <param name="address">The host with its path, or <c>tcp:PORT</c>.</param>
    /// <param name="options">The value is null for an option that stands alone.</param>
    public static Result<RouteSpec> Parse(string address, IReadOnlyList<(string Key, string? Value)> options)
    {
        Result<RouteSpec> route = Read(address, options);
        if (route.Error is { } error) return error with { Message = $"route '{address}': {error.Message}" };
        return RouteValidator.Validate(route.Value) is { } invalid ? invalid : route;
    }

    /// <summary>Returns the name of a route: what comes before its options.</summary>
    public static string AddressOf(RouteSpec route) => route.TcpPort > 0
        ? Tcp + Number(route.TcpPort)
        : route.Host + route.Path + (route.Match == PathMatch.Text ? "*" : "");

    /// <summary>Returns the text that <see cref="Parse(string)"/> reads as the same route.</summary>
    public static string Format(RouteSpec route) => NeedsSteps(route)
        ? Join(route, OptionsOf(route with { Middlewares = [] }).Concat(StepSyntax.Write(route.Middlewares)))
        : FormatWithoutSteps(route);

    /// <summary>Shows every setting, but not where one middleware ends.</summary>
    internal static string FormatWithoutSteps(RouteSpec route) => Join(route, OptionsOf(route));

    /// <summary>Whether plain options cannot give the route's middlewares, or not in their order.</summary>
    internal static bool NeedsSteps(RouteSpec route)
    {
        if (route.Middlewares.IsEmpty) return false;
        Result<RouteSpec> plain = Read(AddressOf(route), [.. OptionsOf(route)]);
        return !plain.IsOk || !plain.Value.Middlewares.SequenceEqual(route.Middlewares.Select(AsWritten));

        static RouteMiddleware AsWritten(RouteMiddleware step) =>
            step is UpstreamMiddleware caller ? caller with { Upstream = new() { Address = caller.Upstream.Address } } : step;
    }

    private static Result<RouteSpec> Read(string address, IReadOnlyList<(string Key, string? Value)> options)
    {
        Result<RouteSpec> route = ParseAddress(address.Trim());
        foreach ((string key, string? value) in options)
        {
            if (route.IsOk) route = With(route.Value, key, value);
        }

        return route.IsOk ? MiddlewareSyntax.Read(route.Value, options) : route;
    }

    private static string Join(RouteSpec route, IEnumerable<(string Key, string? Value)> options) => string.Join(',', options
        .Select(static option => option.Value is null ? option.Key : $"{option.Key}={option.Value}")
        .Select(static field => field.AsSpan().ContainsAny(',', '"')
            ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : field)
        .Prepend(AddressOf(route)));

    private static IEnumerable<(string Key, string? Value)> OptionsOf(RouteSpec route)
    {
        if (route.Match == PathMatch.Exact) yield return ("exact", null);
        if (route.Port > 0) yield return ("port", Number(route.Port));
        if (route.Tls != RouteTls.Optional || route.IsOptionalTlsStated) yield return ("tls", route.Tls.ToString().ToLowerInvariant());
        if (route.Scheme != RouteScheme.Http) yield return ("scheme", route.Scheme.ToString().ToLowerInvariant());
        foreach (string strip in route.Strip) yield return ("strip", strip == route.Path ? null : strip);
        if (route.Prefix.Length > 0) yield return ("prefix", route.Prefix);
        if (route.RedirectFrom.Length > 0) yield return ("redirect-from", route.RedirectFrom);
        if (route.Redirect.Length > 0) yield return ("redirect", route.Redirect);
        if (route.IsPermanent) yield return ("permanent", null);
        foreach (string header in route.RequestHeaders) yield return ("request-header", header);
        foreach (string header in route.ResponseHeaders) yield return ("response-header", header);
        if (route.Timeout > TimeSpan.Zero) yield return ("timeout", GoDuration.Format(route.Timeout));
        if (route.MaxBodyBytes > 0) yield return ("max-body", Number(route.MaxBodyBytes));
        foreach (string user in route.Users) yield return ("auth", user);
        if (route.Address is { } address) yield return ("address", address.Text);
        foreach (string subnet in route.Allow) yield return ("allow", subnet);
        foreach (string subnet in route.Deny) yield return ("deny", subnet);
        if (route.StickyCookie is { Length: > 0 } cookie)
            yield return ("sticky", cookie == DefaultCookie ? null : cookie);
        if (route.Certificate.Length > 0) yield return ("cert", route.Certificate);
        if (route.Key.Length > 0) yield return ("key", route.Key);
        if (route.SendsProxyHeader) yield return ("proxy-protocol", null);
        foreach (string domain in route.CertificateDomains) yield return ("cert-domain", domain);
        foreach (string server in route.Servers?.Hosts ?? []) yield return ("server", server);
        if (route.Servers is { SkipsVerification: true }) yield return ("server-unverified", null);
        if (route.Condition.Length > 0) yield return ("if", route.Condition);
        foreach ((string, string?) option in MiddlewareSyntax.Write(route.Middlewares)) yield return option;
    }

    private static Result<RouteSpec> ParseAddress(string address)
    {
        if (address.Contains("://", StringComparison.Ordinal))
            return ClusterError.Invalid("write the host without a scheme, such as example.org/api, or tcp:5432");
        if (address.StartsWith(Tcp, StringComparison.Ordinal))
            return Then(Port(address[Tcp.Length..]), static port => new RouteSpec { TcpPort = port });
        int slash = address.IndexOf('/', StringComparison.Ordinal);
        string host = (slash < 0 ? address : address[..slash]).ToLowerInvariant().TrimEnd('.');
        string path = slash < 0 ? "" : address[slash..];
        if (path is "/" or "/*") path = "";
        return path.EndsWith('*')
            ? new RouteSpec { Host = host, Path = path[..^1], Match = PathMatch.Text }
            : new RouteSpec { Host = host, Path = path };
    }

    private static Result<RouteSpec> With(RouteSpec route, string key, string? value) => (key, value) switch
    {
        ("exact", _) => Then(KeyValueFields.Boolean(key, value), isOn =>
            isOn ? route with { Match = PathMatch.Exact, Path = route.Path.Length == 0 ? "/" : route.Path } : route),
        ("permanent", _) => Then(KeyValueFields.Boolean(key, value), isOn => route with { IsPermanent = isOn }),
        ("proxy-protocol", _) =>
            Then(KeyValueFields.Boolean(key, value), isOn => route with { SendsProxyHeader = isOn }),
        ("server-unverified", _) => Then(KeyValueFields.Boolean(key, value), isOn =>
            isOn ? route with { Servers = new(route.Servers?.Hosts ?? [], SkipsVerification: true) } : route),
        ("strip" or "sticky", "false") => route,
        ("strip", null or "true") when route.Path.Length == 0 => ClusterError.Invalid("there is no path to strip"),
        ("strip" or "sticky", "") => ClusterError.Invalid($"{key} has an empty value"),
        ("strip", _) => route with { Strip = [.. route.Strip, value is null or "true" ? route.Path : value] },
        ("sticky", _) => route with { StickyCookie = value is null or "true" ? DefaultCookie : value },
        _ when MiddlewareSyntax.Options.Contains(key, StringComparer.Ordinal) || StepSyntax.IsStep(key) => route,
        (_, null or "") when Options.Contains(key, StringComparer.Ordinal) =>
            ClusterError.Invalid($"{key} needs a value: write {key}=…"),
        ("port", { } text) => Then(Port(text), port => route with { Port = port }),
        ("tls", { } text) => Then(Choice<RouteTls>(key, text), tls => route with { Tls = tls, IsOptionalTlsStated = tls == RouteTls.Optional }),
        ("scheme", { } text) => Then(Choice<RouteScheme>(key, text), scheme => route with { Scheme = scheme }),
        ("prefix", { } text) => route with { Prefix = text },
        ("redirect", { } text) => route with { Redirect = text },
        ("redirect-from", { } text) => route with { RedirectFrom = text },
        ("request-header", { } text) => route with { RequestHeaders = [.. route.RequestHeaders, text] },
        ("response-header", { } text) => route with { ResponseHeaders = [.. route.ResponseHeaders, text] },
        ("timeout", { } text) => Then(GoDuration.Parse(text), timeout => route with { Timeout = timeout }),
        ("max-body", { } text) => Then(ByteSize.Parse(text), bytes => route with { MaxBodyBytes = bytes }),
        ("auth", { } text) => route with { Users = [.. route.Users, text] },
        ("address", _) when route.Address is not null => ClusterError.Invalid("it has two addresses: give the route once for each"),
        ("address", { } text) => Then(Addresses.ListenAddress.Parse(text), address => route with { Address = address }),
        ("allow", { } text) => route with { Allow = [.. route.Allow, text] },
        ("deny", { } text) => route with { Deny = [.. route.Deny, text] },
        ("cert", { } text) => route with { Certificate = text },
        ("cert-domain", { } text) => route with { CertificateDomains = [.. route.CertificateDomains, text.ToLowerInvariant()] },
        ("key", { } text) => route with { Key = text },
        ("server", { } text) =>
            route with { Servers = new([.. route.Servers?.Hosts ?? [], text], route.Servers is { SkipsVerification: true }) },
        ("if", { } text) when route.Condition.Length == 0 => route with { Condition = text },
        ("if", _) => ClusterError.Invalid("if can be given only once: join the rules with &&"),
        _ when StepSyntax.IsOption(key) => ClusterError.Invalid($"{key} is an option of a step: write step1.{key}"),
        _ => ClusterError.Invalid($"unknown option '{key}': "
            + (NearestName.Of(key, Options) is { } near ? $"did you mean {near}?"
            : $"use {string.Join(", ", Options)}")),
    };

    private static Result<RouteSpec> Then<T>(Result<T> value, Func<T, RouteSpec> apply) =>
        value.Error is { } error ? error : apply(value.Value);

    private static Result<int> Port(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? port
            : ClusterError.Invalid($"'{text}' is not a port from 1 to 65535");

    private static Result<T> Choice<T>(string key, string text) where T : struct, Enum =>
        Enum.GetNames<T>().Contains(text, StringComparer.OrdinalIgnoreCase)
            ? Enum.Parse<T>(text, ignoreCase: true)
            : ClusterError.Invalid(
                $"unknown value {key}={text}: use {string.Join(", ", Enum.GetNames<T>()).ToLowerInvariant()}");

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}

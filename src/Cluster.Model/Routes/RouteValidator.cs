using System.Buffers;
using System.Net;
using System.Text.RegularExpressions;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>Checks routes by themselves. Conflicts with other services are the managers' matter.</summary>
public static class RouteValidator
{
    public const int MaxRoutes = 100;

    internal const int MaxItems = 100, MaxText = 4096;

    private static readonly SearchValues<char> NotInPaths = SearchValues.Create(" ?#%,*\"\\");

    /// <summary>These headers frame a message, so the proxy alone sets them.</summary>
    private static readonly string[] Framing = ["Connection", "Content-Length", "Transfer-Encoding", "Upgrade"];

    public static ClusterError? Validate(ServiceSpec spec)
    {
        if (spec.Routes.IsEmpty) return null;
        if (spec.Routes.Count > MaxRoutes)
            return ClusterError.Invalid($"{spec.Routes.Count} routes are too many (at most {MaxRoutes})");
        if (spec.Network != NetworkMode.Bridge)
            return ClusterError.Invalid("a service on the host's network, or without a network, cannot have routes");
        for (int i = 0; i < spec.Routes.Count; i++)
        {
            RouteSpec route = spec.Routes[i];
            if (Validate(route) is { } error) return error;
            if (route.Priority != 0 || route.IsClosed || route.MergesSlashes)
            {
                return Refuse(route, "priority, closed and merges_slashes are set by the cluster alone. "
                    + "If the route has options that your 'cluster' program does not know, upgrade that program");
            }

            if (Servers(route.Servers) is { } problem) return Refuse(route, problem);
            if (Unwritable(route) is { } unwritable) return unwritable;
            if (spec.Routes.Take(i).Any(route.ConflictsWith)) return Refuse(route, "it is given twice");
        }

        return null;
    }

    public static ClusterError? Validate(RouteSpec route) =>
        (Address(route) ?? (route.IsStream ? Stream(route) : Http(route)) ?? Lists(route) ?? Steps(route)) is { } problem
            ? Refuse(route, problem)
            : null;

    /// <summary>Reads a subnet, or one address as a subnet. Host bits are ignored.</summary>
    public static IPNetwork? ParseSubnet(string text)
    {
        string[] parts = text.Split('/');
        if (parts.Length > 2 || !IPAddress.TryParse(parts[0], out IPAddress? address)
            || !(text.Contains(':', StringComparison.Ordinal) || parts[0].Count('.') == 3)) return null;
        byte[] bytes = address.GetAddressBytes();
        byte bits = (byte)(8 * bytes.Length);
        if (parts.Length == 2 && (!byte.TryParse(parts[1], out bits) || bits > 8 * bytes.Length)) return null;
        for (int bit = bits; bit < 8 * bytes.Length; bit++) bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return new IPNetwork(new IPAddress(bytes), bits);
    }

    /// <summary>
    /// Compiles <see cref="RouteSpec.RedirectFrom"/>. Clients choose the input, so a match has a time limit.
    /// </summary>
    /// <exception cref="ArgumentException">The expression is malformed.</exception>
    public static Regex Compile(string pattern) =>
        new(pattern, RegexOptions.CultureInvariant, TimeSpan.FromMilliseconds(100));

    public static bool IsHost(string host) => host == RouteSpec.AnyHost
        || (host.Length <= 253 && (host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host).Split('.')
            .All(IsLabel));

    internal static bool IsName(string text) => text.Length is > 0 and <= MaxText && text.All(IsToken);

    /// <summary>The text of a route is what users inspect and export, so it must say everything.</summary>
    private static ClusterError? Unwritable(RouteSpec route)
    {
        if (route.Middlewares.IsEmpty) return null;
        Result<RouteSpec> written = RouteSyntax.Parse(RouteSyntax.Format(route));
        if (written.Error is { } error) return error;
        return written.Value.Middlewares == route.Middlewares
            ? null
            : Refuse(route, "its middlewares must be those that --route can give");
    }

    private static string? Servers(ExternalServers? servers) => servers switch
    {
        null => null,
        { Hosts.IsEmpty: true } => "server-unverified needs server",
        _ => OptionChecks.Each("server", servers.Hosts, IsExternalHost, "the name or address of a host outside the cluster, without a port"),
    };

    private static bool IsExternalHost(string host) =>
        Uri.TryCreate($"http://{host}", UriKind.Absolute, out Uri? url)
        && ServerUrls.HostOf(url) == host && ServerUrls.MayBeExternal(host) && !ServerUrls.IsLocal(url);

    private static string? Steps(RouteSpec route) => route.Middlewares.Count > MaxItems
        ? $"a route has at most {MaxItems} middlewares"
        : route.Middlewares.Select(static middleware => middleware.FindProblem()).FirstOrDefault(static problem => problem is not null);

    private static bool IsWildcard(string host) => host is ['*', '.', ..] && IsHost(host);

    private static bool IsLabel(string label) => label is { Length: > 0 and <= 63 } and not (['-', ..] or [.., '-'])
        && label.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '_');

    private static ClusterError Refuse(RouteSpec route, string problem) =>
        ClusterError.Invalid($"route '{RouteSyntax.AddressOf(route)}': {problem}");

    private static string? Address(RouteSpec route) => route switch
    {
        { Port: < 0 or > ushort.MaxValue } or { TcpPort: < 0 or > ushort.MaxValue } => "a port is from 1 to 65535",
        _ when !Enum.IsDefined(route.Tls) || !Enum.IsDefined(route.Scheme) || !Enum.IsDefined(route.Match) =>
            "tls, scheme or match has a value that this version does not support",
        { TcpPort: RouteSpec.HttpPort or RouteSpec.HttpsPort } => "ports 80 and 443 are for HTTP routes",
        { TcpPort: > 0 } => route is { Host: "", Tls: RouteTls.Optional } ? null : "a TCP route has no host and no tls",
        _ when !IsHost(route.Host) =>
            "the host must be a name such as shop.example.org, *.example.org or *, without a port; "
            + "write international names as xn--…",
        _ => null,
    };

    private static string? Stream(RouteSpec route) => route == new RouteSpec
    {
        Host = route.Host, TcpPort = route.TcpPort, Port = route.Port, Tls = route.Tls, Allow = route.Allow,
        Deny = route.Deny, Address = route.Address, SendsProxyHeader = route.SendsProxyHeader,
    }
        ? null
        : "the proxy does not read these connections, so they have no path, and only port, allow, deny, address and "
            + "proxy-protocol apply";

    private static string? Http(RouteSpec route) => route switch
    {
        { SendsProxyHeader: true } => "proxy-protocol is for tcp: and tls=passthrough; HTTP has X-Forwarded-For",
        _ when route.Strip.Append(route.Path).Append(route.Prefix)
            .FirstOrDefault(static path => !IsPath(path)) is { } path =>
            $"path '{path}' must begin with '/', and has no spaces, '//', '..' or any of ?#%,*\"\\",
        { Path: "", Match: not PathMatch.Segments } => "there is no path to match",
        _ when route.Timeout < TimeSpan.Zero || route.Timeout > TimeSpan.FromDays(7) => "the timeout is at most 168h",
        { MaxBodyBytes: < 0 } => "max-body cannot be negative",
        _ when !route.StickyCookie.All(IsToken) => $"'{route.StickyCookie}' is not a name for a cookie",
        { Key.Length: > 0, Certificate: "" } => "key needs cert",
        { Certificate.Length: > 0, Tls: RouteTls.Off } => "cert cannot be used with tls=off",
        { CertificateDomains.IsEmpty: false } and ({ Tls: RouteTls.Off } or { Certificate.Length: > 0 }) =>
            "cert-domain cannot be used with cert or tls=off",
        _ => Redirect(route)
            ?? OptionChecks.Each("cert-domain", route.CertificateDomains, IsWildcard, "a wildcard such as *.example.org"),
    };

    private static string? Redirect(RouteSpec route)
    {
        if (route.Redirect.Length == 0)
            return route.IsPermanent || route.RedirectFrom.Length > 0
                ? "permanent and redirect-from need redirect"
                : null;
        return FindRedirectProblem(route.RedirectFrom, route.Redirect);
    }

    internal static string? FindRedirectProblem(string from, string to)
    {
        if (!IsText(to) || !IsText(from)) return "a redirect has only printable ASCII characters";
        if (from.Length > 0) return OptionChecks.Patterns("redirect-from", [from]);
        bool isUrl = Uri.TryCreate(to, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https";
        return isUrl || to == RouteSpec.ToHttps ? null : $"redirect={to} is not a URL such as https://www.example.org";
    }

    internal static string? Lists(RouteSpec route)
    {
        ValueList<string>[] lists =
            [route.Strip, route.RequestHeaders, route.ResponseHeaders, route.Users, route.Allow, route.Deny];
        if (lists.Any(static list => list.Count > MaxItems)) return $"an option can be given at most {MaxItems} times";
        if (route.Address?.Validate() is { } unfit) return unfit.Message;
        if (route.Allow.Concat(route.Deny).FirstOrDefault(static text => ParseSubnet(text) is null) is { } subnet)
            return $"'{subnet}' is not an address or a subnet such as 10.0.0.0/8";
        if (route.RequestHeaders.Concat(route.ResponseHeaders)
            .FirstOrDefault(static text => !IsHeader(text)) is { } header)
            return $"header '{header}' must be Name:value without control characters, and none of {string.Join(", ", Framing)}";
        return route.Users.All(IsUser)
            ? null
            : "auth must be USER:HASH, as 'htpasswd -nB USER' prints it (bcrypt, apr1 or SHA-1); in a Compose file "
                + "write $ as $$";
    }

    private static bool IsPath(string path) => path.Length == 0 || (path[0] == '/' && IsText(path)
        && !path.AsSpan().ContainsAny(NotInPaths) && !path.Contains("//", StringComparison.Ordinal)
        && !path.Split('/').Any(static segment => segment is "." or ".."));

    internal static bool IsText(string text) =>
        text.Length <= MaxText && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private static bool IsToken(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.';

    private static bool IsHeader(string text) => text.Length <= MaxText && !text.Any(char.IsControl)
        && text.Split(':', 2) is [{ Length: > 0 } name, _]
        && name.All(IsToken) && !Framing.Contains(name, StringComparer.OrdinalIgnoreCase);

    private static bool IsUser(string text) =>
        text.Length <= MaxText && text.Split(':', 2) is [{ Length: > 0 }, var hash]
        && (hash.Split('$') is ["", "2a" or "2b" or "2y", ['0' or '1', >= '0' and <= '9'], { Length: 53 }]
            or ["", "apr1", { Length: <= 8 }, { Length: 22 }]
            || (hash.Length == 33 && hash.StartsWith("{SHA}", StringComparison.Ordinal)));
}

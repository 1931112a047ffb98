using System.Globalization;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Traefik.Steps;

/// <summary>Translates the middlewares that redirect a request or change its path.</summary>
internal static class UrlTranslation
{
    /// <summary>Matches a URL up to its path, and captures the host.</summary>
    private const string Origin = @"^https?://(\[[^\]]*\]|[^:/]*)[^/]*";

    public static RouteMiddleware[] ToHttps(RouteTls tls, bool isPermanent) =>
        tls == RouteTls.Off ? [new Redirect { To = RouteSpec.ToHttps, IsPermanent = isPermanent }] : [];

    public static RouteMiddleware[] RedirectScheme(MiddlewareOptions options, RouteTls tls)
    {
        string scheme = options.Required("scheme");
        string? port = options.Text("port");
        bool isPermanent = options.Switch("permanent");
        bool hasDefaultPort = (scheme, port) is (_, null) or ("https", "443") or ("http", "80");
        hasDefaultPort |= options.IsExtended && port is "";
        if (scheme == "https" && hasDefaultPort)
        {
            return ToHttps(tls, isPermanent);
        }

        if (!options.IsExtended)
        {
            options.Refuse(hasDefaultPort ? "scheme" : "port", "is not supported");
        }
        else if (!Uri.CheckSchemeName(scheme))
        {
            options.Refuse("scheme", $"is '{scheme}', and must be a scheme such as https");
        }
        else if (!hasDefaultPort && !ushort.TryParse(port, CultureInfo.InvariantCulture, out _))
        {
            options.Refuse("port", $"is '{port}', and must be a port number");
        }

        string suffix = hasDefaultPort ? "" : $":{port}";
        return
        [
            new Redirect
            {
                From = Origin,
                To = scheme + "://${1}" + suffix,
                IsPermanent = isPermanent,
            },
        ];
    }

    public static RouteMiddleware[] RedirectRegex(MiddlewareOptions options)
    {
        Redirect redirect = new()
        {
            From = options.Text("regex") ?? options.Required("regex"),
            To = options.Text("replacement") ?? "",
            IsPermanent = options.Switch("permanent"),
        };
        if (options.IsExtended)
        {
            return options.Pattern("regex", options.Required("regex")) is { } pattern
                ? [redirect with { From = pattern.Text, To = pattern.ReplacementOf(options.Required("replacement")) }]
                : [];
        }

        if (!TraefikPatterns.IsPortable(redirect.From))
        {
            options.Refuse("regex", "is not supported");
        }

        return [redirect];
    }

    public static RouteMiddleware[] StripPrefix(MiddlewareOptions options)
    {
        options.Accept("forceslash");
        bool hasPrefixes = options.NamesAfter("prefixes").Any();
        return hasPrefixes ? [new PathRewrite { Kind = PathRewriteKind.Strip, From = options.List("prefixes") }] : [];
    }

    public static RouteMiddleware[] StripPrefixRegex(MiddlewareOptions options) =>
        [new PathRewrite { Kind = PathRewriteKind.StripPattern, From = options.Patterns("regex") }];

    public static RouteMiddleware[] AddPrefix(MiddlewareOptions options)
    {
        string? prefix = options.IsExtended ? options.Required("prefix") : options.Text("prefix");
        return [new PathRewrite { Kind = PathRewriteKind.Prefix, To = prefix ?? "" }];
    }

    public static RouteMiddleware[] ReplacePath(MiddlewareOptions options) =>
        Replace("^.+", (options.Text("path") ?? "").Replace("$", "$$", StringComparison.Ordinal));

    public static RouteMiddleware[] ReplacePathRegex(MiddlewareOptions options)
    {
        string replacement = options.Text("replacement") ?? "";
        return options.Pattern("regex", options.Required("regex")) is { } pattern
            ? Replace(pattern.Text, pattern.ReplacementOf(replacement))
            : [];
    }

    private static RouteMiddleware[] Replace(string pattern, string replacement) =>
        [
            new PathRewrite
            {
                Kind = PathRewriteKind.Replace,
                From = [pattern],
                To = replacement,
            },
        ];
}

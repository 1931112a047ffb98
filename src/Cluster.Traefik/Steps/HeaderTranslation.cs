using Cluster.Model.Routes.Middlewares;

namespace Cluster.Traefik.Steps;

/// <summary>Translates one <c>headers</c> middleware for one port of a router.</summary>
internal sealed class HeaderTranslation(
    MiddlewareOptions options,
    RouteTls tls,
    RouterFacts router,
    TraefikVersion version
)
{
    /// <summary>Traefik 3 accepts the options that it has removed, and ignores them.</summary>
    private bool HasRemovedOptions => !options.IsExtended || !version.IsThird;

    private bool IsDevelopment => options.Switch("isdevelopment");

    public IEnumerable<RouteMiddleware> Translate()
    {
        CheckHosts();
        if (ReadCors() is { } cors)
        {
            yield return cors;
        }

        // The last line for a header wins. In Traefik that is the custom one.
        string[] custom = [.. Custom("customresponseheaders.")];
        IEnumerable<string?> response = options.IsExtended
            ? [.. ContentPolicies(), .. BrowserPolicies(), .. custom]
            : [.. ContentPolicies(), .. custom, .. BrowserPolicies()];
        HeaderChanges changes = new()
        {
            Request = [.. Custom("customrequestheaders.")],
            Response = [.. response.OfType<string>()],
        };
        if (changes != new HeaderChanges())
        {
            yield return changes;
        }

        foreach (RouteMiddleware redirect in ReadRedirect())
        {
            yield return redirect;
        }
    }

    private void CheckHosts()
    {
        ValueList<string> allowed = options.List("allowedhosts");
        if (IsDevelopment || allowed.IsEmpty)
        {
            return;
        }

        if (!router.Rule.Alternatives.TrueForAll(route => IsListed(route.Host)))
        {
            options.Refuse("allowedhosts", "is supported only if it lists every host of the router's rule");
        }

        bool IsListed(string host) => !host.StartsWith('*') && allowed.Contains(host, StringComparer.OrdinalIgnoreCase);
    }

    private Cors? ReadCors()
    {
        Cors cors = new()
        {
            Origins = options.List("accesscontrolalloworiginlist"),
            OriginPatterns = options.Patterns("accesscontrolalloworiginlistregex"),
            Methods = options.List("accesscontrolallowmethods"),
            Headers = options.List("accesscontrolallowheaders"),
            ExposedHeaders = options.List("accesscontrolexposeheaders"),
            AllowsCredentials = options.Switch("accesscontrolallowcredentials"),
            MaxAge = TimeSpan.FromSeconds(Math.Clamp(options.Number("accesscontrolmaxage") ?? 0, 0, int.MaxValue)),
        };
        return options.Switch("addvaryheader") || cors != new Cors() ? cors : null;
    }

    private RouteMiddleware[] ReadRedirect()
    {
        if (!HasRemovedOptions)
        {
            return [];
        }

        bool isTemporary = options.Switch("ssltemporaryredirect");
        bool redirects = options.Switch("sslredirect") || isTemporary;
        return redirects ? UrlTranslation.ToHttps(tls, isPermanent: !isTemporary) : [];
    }

    /// <summary>Leaves Connection and Upgrade unread, because the proxy sets them for WebSockets itself.</summary>
    private IEnumerable<string> Custom(string prefix) =>
        options
            .NamesAfter(prefix)
            .Where(static name => name.ToLowerInvariant() is not ("connection" or "upgrade"))
            .Select(name => LineOf(name, options.Text(prefix + name)!));

    private string?[] ContentPolicies() =>
        [
            BySwitch("browserxssfilter", "X-XSS-Protection:1; mode=block"),
            ByValue("contentsecuritypolicy", "Content-Security-Policy"),
            ByValue("contentsecuritypolicyreportonly", "Content-Security-Policy-Report-Only"),
            BySwitch("contenttypenosniff", "X-Content-Type-Options:nosniff"),
            ByValue("custombrowserxssvalue", "X-XSS-Protection"),
            CustomFrameOptions(),
        ];

    private string?[] BrowserPolicies() =>
        [
            options.Switch("framedeny") && CustomFrameOptions() is null ? "X-Frame-Options:DENY" : null,
            HasRemovedOptions ? ByValue("featurepolicy", "Feature-Policy") : null,
            ByValue("permissionspolicy", "Permissions-Policy"),
            ByValue("referrerpolicy", "Referrer-Policy"),
            OverHttps(ByValue("publickey", "Public-Key-Pins"), isForced: false),
            OverHttps(TransportSecurity(), options.Switch("forcestsheader")),
        ];

    private string? CustomFrameOptions() => ByValue("customframeoptionsvalue", "X-Frame-Options");

    private string? TransportSecurity()
    {
        string subdomains = options.Switch("stsincludesubdomains") ? "; includeSubDomains" : "";
        string preload = options.Switch("stspreload") ? "; preload" : "";
        bool isOff = options.IsExtended && options.Number("stsseconds") == 0;
        return !isOff && options.Text("stsseconds") is { } seconds
            ? $"Strict-Transport-Security:max-age={seconds}{subdomains}{preload}"
            : null;
    }

    private string? OverHttps(string? line, bool isForced)
    {
        // Where TLS is assumed, both ports must keep one route, so that the guards of HTTP hold for HTTPS too.
        bool mayBeSecure = tls != RouteTls.Off || router.IsTlsAssumed;
        bool isSent = mayBeSecure || isForced || !options.IsExtended;
        return isSent && !IsDevelopment ? line : null;
    }

    private string? BySwitch(string option, string line) => options.Switch(option) ? line : null;

    private string? ByValue(string option, string header) =>
        options.Text(option) switch
        {
            null => null,
            "" when options.IsExtended => null,
            var value => LineOf(header, value),
        };

    /// <summary>Long policies are written on several lines, which Go sends as one.</summary>
    private string LineOf(string header, string value) =>
        $"{header}:{(options.IsExtended ? value.ReplaceLineEndings(" ").Replace('\t', ' ') : value)}";
}

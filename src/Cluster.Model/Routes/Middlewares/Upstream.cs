namespace Cluster.Model.Routes.Middlewares;

/// <summary>Where a middleware sends its own requests, or the config that has its page.</summary>
public sealed record Upstream
{
    /// <summary>A URL, the name of a config, or empty.</summary>
    public string Address { get; init; } = "";

    /// <summary>The Traefik service on whose networks the URL's host is looked up. Empty for the routes of specs.</summary>
    public string Caller { get; init; } = "";

    /// <summary>The full name of the service that the URL's host means. <see cref="UpstreamResolver"/> sets it.</summary>
    public string Service { get; init; } = "";

    public bool IsConfig => Address.Length > 0 && !Address.Contains('/', StringComparison.Ordinal);

    /// <summary>Null unless <see cref="Address"/> is an HTTP or HTTPS URL.</summary>
    public Uri? Url =>
        Uri.TryCreate(Address, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url : null;

    /// <inheritdoc cref="ServerUrls.HostOf"/>
    public string Host => Url is { } url ? ServerUrls.HostOf(url) : "";

    /// <summary>Whether the host is outside the cluster.</summary>
    public bool IsExternal => Service.Length == 0 && ServerUrls.MayBeExternal(Host);

    /// <summary>Whether the URL names a service that <see cref="UpstreamResolver"/> has not found.</summary>
    public bool IsMissing => Service.Length == 0 && !IsExternal;

    internal string? FindUrlProblem(string option)
    {
        bool isPlain = RouteValidator.IsText(Address) && !Address.AsSpan().ContainsAny(" #\\");
        return isPlain && Url is { UserInfo: "", Port: > 0 }
            ? null
            : $"{option} needs a URL such as http://SERVICE:8080/path, without a password, spaces or '#'";
    }

    internal string? FindPageProblem(string option)
    {
        bool isValid = IsConfig ? RouteValidator.IsName(Address) : FindUrlProblem(option) is null;
        return isValid ? null : $"{option} needs the name of a config, or a URL such as http://SERVICE:8080/page.html";
    }
}

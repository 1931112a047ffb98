using System.Collections.Frozen;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Headers;
using Microsoft.Net.Http.Headers;

namespace Cluster.Proxy.Cache;

/// <summary>Decides which requests share responses, and for how long (RFC 9111). Pure.</summary>
internal static class CachePolicy
{
    private static readonly TimeSpan MaxLifetime = Model.Routes.Middlewares.Caching.MaxLifetime;

    /// <summary>Credentials, and conditions that only the task can evaluate.</summary>
    private static readonly string[] Bypassing =
    [
        "Authorization",
        "Cookie",
        "Proxy-Authorization",
        "Range",
        "If-Match",
        "If-Unmodified-Since",
    ];

    /// <summary>
    /// Requests that differ only in these share a response, unless its Vary names one. Any other header may be a
    /// credential, as X-Api-Key is.
    /// </summary>
    private static readonly FrozenSet<string> Anonymous = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Accept",
        "Accept-Encoding",
        "Accept-Language",
        "Cache-Control",
        "CDN-Loop",
        "CF-Connecting-IP",
        "CF-IPCountry",
        "CF-Ray",
        "Connection",
        "DNT",
        "Forwarded",
        "If-Modified-Since",
        "If-None-Match",
        "Pragma",
        "Priority",
        "Referer",
        "TE",
        "Traceparent",
        "Tracestate",
        "Upgrade-Insecure-Requests",
        "User-Agent",
        "Via",
        "X-Amz-Cf-Id",
        "X-Amzn-Trace-Id",
        "X-Cloud-Trace-Context",
        "X-Forwarded-For",
        "X-Real-Ip",
        "X-Request-Id"
    );

    /// <summary>Those of <see cref="Anonymous"/> that say where a client is. An application may admit visitors by them.</summary>
    private static readonly string[] ClientAddress =
    [
        "X-Real-Ip",
        "X-Forwarded-For",
        "Forwarded",
        "CF-Connecting-IP",
        "CF-IPCountry",
    ];

    /// <summary>Whether the request may get a stored response, and leave one.</summary>
    public static bool MayUseCache(ProxiedRequest request)
    {
        HttpRequest http = request.Http.Request;
        if (!HttpMethods.IsGet(http.Method) || request.HasBody || request.IsUpgrade)
        {
            return false;
        }

        return !Array.Exists(Bypassing, http.Headers.ContainsKey)
            && http.GetTypedHeaders().CacheControl?.NoStore != true;
    }

    /// <summary>Returns a digest that is equal for the requests of one URL that may share a response.</summary>
    public static string VariantOf(IHeaderDictionary request, string[] vary)
    {
        IEnumerable<string> lines = request
            .Where(header => !IsAnonymous(header.Key) || vary.Contains(header.Key, StringComparer.OrdinalIgnoreCase))
            .Select(static header => $"{header.Key.ToLowerInvariant()}:{string.Join('\r', header.Value.ToArray())}")
            .Order(StringComparer.Ordinal);
        return Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))));
    }

    /// <summary>Returns the request headers that the response depends on, or may depend on without saying so.</summary>
    public static string[] VaryOf(IHeaderDictionary response)
    {
        string[] names = response.GetCommaSeparatedValues("Vary");
        if (response.ContentEncoding.Count > 0)
        {
            names = [.. names, "Accept-Encoding"];
        }

        return IsForAllVisitors(response) ? names : [.. names, .. ClientAddress];
    }

    public static bool ForbidsStoring(IHeaderDictionary response)
    {
        if (response.SetCookie.Count > 0 || VaryOf(response).Contains("*", StringComparer.Ordinal))
        {
            return true;
        }

        CacheControlHeaderValue? control = new ResponseHeaders(response).CacheControl;
        bool isOnlyPragma =
            !HasMaxAge(control)
            && response.GetCommaSeparatedValues("Pragma").Contains("no-cache", StringComparer.OrdinalIgnoreCase);
        if (isOnlyPragma || SharedCacheHeaders.LimitOf(response) == TimeSpan.Zero)
        {
            return true;
        }

        bool isMalformed = control is null && response.CacheControl.Count > 0;
        return isMalformed || control is { NoStore: true } or { NoCache: true } or { Private: true };
    }

    /// <summary>Returns the age until which a response is fresh, which is at most zero if it must not be stored.</summary>
    public static TimeSpan LifetimeOf(HttpResponse response, TimeSpan fallback, DateTimeOffset now)
    {
        if (
            response.StatusCode is not (200 or 203 or 301 or 308 or 404 or 410)
            || ResponseStreams.IsEventStream(response)
        )
        {
            return TimeSpan.Zero;
        }

        if (ForbidsStoring(response.Headers))
        {
            return TimeSpan.Zero;
        }

        ResponseHeaders headers = response.GetTypedHeaders();
        CacheControlHeaderValue? control = headers.CacheControl;
        if (response.Headers.Expires.Count > 0)
        {
            // A malformed date, such as 0, lies in the past.
            fallback = (headers.Expires - (headers.Date ?? now)).GetValueOrDefault();
        }

        TimeSpan lifetime = control?.SharedMaxAge ?? control?.MaxAge ?? fallback;
        TimeSpan limit = SharedCacheHeaders.LimitOf(response.Headers);
        return lifetime < limit ? lifetime : limit;
    }

    /// <summary>Returns how long other caches have kept a response.</summary>
    public static TimeSpan AgeOf(HttpResponse response)
    {
        if (response.Headers.Age.Count == 0)
        {
            return TimeSpan.Zero;
        }

        return uint.TryParse(response.Headers.Age, CultureInfo.InvariantCulture, out uint seconds)
            ? TimeSpan.FromSeconds(seconds)
            : MaxLifetime;
    }

    public static bool IsFreshFor(HttpRequest request, TimeSpan age, TimeSpan lifetime)
    {
        CacheControlHeaderValue? control = request.GetTypedHeaders().CacheControl;
        if (control?.NoCache == true || request.Headers.Pragma == "no-cache" || age >= control?.MaxAge)
        {
            return false;
        }

        return age + (control?.MinFresh ?? TimeSpan.Zero) < lifetime;
    }

    /// <summary>Whether the client says that it has this response already.</summary>
    public static bool IsKnownTo(HttpRequest request, IHeaderDictionary stored)
    {
        RequestHeaders conditions = request.GetTypedHeaders();
        ResponseHeaders response = new(stored);
        return request.Headers.IfNoneMatch.Count > 0
            ? conditions.IfNoneMatch.Any(tag => tag.Compare(response.ETag, useStrongComparison: false))
            : conditions.IfModifiedSince >= response.LastModified;
    }

    /// <summary>A route's own lifetime says how long a page stays the same, but not who may see it.</summary>
    private static bool IsForAllVisitors(IHeaderDictionary response)
    {
        CacheControlHeaderValue? control = new ResponseHeaders(response).CacheControl;
        bool hasLifetime = HasMaxAge(control) || response.Expires.Count > 0;
        return hasLifetime || control is { Public: true };
    }

    private static bool HasMaxAge(CacheControlHeaderValue? control) =>
        (control?.SharedMaxAge ?? control?.MaxAge) is not null;

    private static bool IsAnonymous(string header) =>
        Anonymous.Contains(header)
        || header.StartsWith("Sec-Fetch-", StringComparison.OrdinalIgnoreCase)
        || header.StartsWith("Sec-CH-", StringComparison.OrdinalIgnoreCase);
}

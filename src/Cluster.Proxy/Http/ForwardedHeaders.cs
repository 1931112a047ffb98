using System.Collections.Frozen;
using Cluster.Proxy.Edge;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Http;

/// <summary>Sets the headers that tell a task where a request came from.</summary>
internal static class ForwardedHeaders
{
    /// <summary>Programs that were written to run behind Traefik rely on it to drop these.</summary>
    private static readonly FrozenSet<string> OnlyFromProxies = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "X-Forwarded-Method",
        "X-Forwarded-Prefix",
        "X-Forwarded-Scheme",
        "X-Forwarded-Server",
        "X-Forwarded-Tls-Client-Cert",
        "X-Forwarded-Tls-Client-Cert-Info",
        "X-Forwarded-Uri",
        "X-Scheme"
    );

    public static void Apply(ProxiedRequest request, in RequestOrigin origin)
    {
        HttpRequest http = request.Http.Request;
        IHeaderDictionary headers = http.Headers;
        string address = origin.Client.ToString();
        string scheme = origin.IsHttps ? "https" : "http";
        string defaultPort = origin.IsHttps ? "443" : "80";
        request.Client = origin.Client;
        http.Scheme = scheme;
        RemoveUntrusted(headers, origin.IsForwarded);

        // Only the client: programs disagree about which end of a list to read.
        headers["X-Forwarded-For"] = address;
        headers["X-Real-Ip"] = address;
        headers["X-Forwarded-Proto"] = scheme;
        headers["X-Forwarded-Host"] = origin.Host is { } host ? host : headers.Host;
        headers["X-Forwarded-Port"] = origin.Port ?? defaultPort;
    }

    public static void RemoveUntrusted(IHeaderDictionary headers, bool isFromProxy)
    {
        List<string>? untrusted = null;
        foreach ((string name, _) in headers)
        {
            // The first letter rules out nearly all headers.
            if (name is ['X' or 'x' or 'F' or 'f', ..] && IsUntrusted(name, isFromProxy))
            {
                (untrusted ??= []).Add(name);
            }
        }

        if (untrusted is null)
        {
            return;
        }

        foreach (string name in untrusted)
        {
            headers.Remove(name);
        }
    }

    private static bool IsUntrusted(string name, bool isFromProxy)
    {
        // CGI and its heirs take X_Forwarded_For for the proxy's header.
        if (name.Contains('_', StringComparison.Ordinal))
        {
            string imitated = name.Replace('_', '-').ToUpperInvariant();
            return imitated is "X-REAL-IP" or "X-SCHEME"
                || imitated.StartsWith("X-FORWARDED-", StringComparison.Ordinal);
        }

        // Most balancers pass a client's Forwarded header on unchanged.
        return name.Equals("Forwarded", StringComparison.OrdinalIgnoreCase)
            || (!isFromProxy && OnlyFromProxies.Contains(name));
    }
}

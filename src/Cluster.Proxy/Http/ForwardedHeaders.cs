using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Http;

/// <summary>Sets the headers that tell a task where a request came from.</summary>
internal static class ForwardedHeaders
{
    public static void Apply(ProxiedRequest request)
    {
        HttpRequest http = request.Http.Request;
        IHeaderDictionary headers = http.Headers;
        string address = request.Client.ToString();
        headers.Remove("Forwarded");
        headers.Remove("X-Forwarded-Prefix");
        RequestSyntax.RemoveImitations(headers);
        headers["X-Forwarded-For"] = address;
        headers["X-Real-Ip"] = address;
        headers["X-Forwarded-Proto"] = http.Scheme;
        headers["X-Forwarded-Host"] = headers.Host;
        headers["X-Forwarded-Port"] = http.IsHttps ? "443" : "80";
    }
}

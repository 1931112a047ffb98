using Cluster.Proxy.Http;
using Cluster.Traefik.Rules;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Routing;

/// <summary>Shows a request to the conditions of routes, with one reading of its path.</summary>
internal sealed class RuleRequest(ProxiedRequest request, string path) : IRuleRequest
{
    public string Host => field ??= request.Host.TrimEnd('.').ToString().ToLowerInvariant();

    public string Path => path;

    public string Method => IsHttp2WebSocket ? HttpMethods.Get : request.Http.Request.Method;

    public IPAddress Client => request.Peer;

    /// <summary>The task gets such a request as a GET with Upgrade, so that is what rules must judge.</summary>
    private bool IsHttp2WebSocket => HttpMethods.IsConnect(request.Http.Request.Method);

    public IEnumerable<string> HeaderValues(string name) =>
        name.ToUpperInvariant() switch
        {
            "HOST" => [], // Go keeps it apart from the headers
            "CONNECTION" when IsHttp2WebSocket => ["Upgrade"],
            "UPGRADE" when IsHttp2WebSocket => ["websocket"],
            _ => request.Http.Request.Headers[name].OfType<string>(),
        };

    /// <summary>Unlike ASP.NET Core, Traefik minds the case of names, and takes ';' for a separator.</summary>
    public IEnumerable<string> QueryValues(string name)
    {
        string query = request.Http.Request.QueryString.Value is ['?', .. var rest] ? rest : "";
        return query
            .Split('&', ';')
            .Select(static pair => pair.Split('=', 2))
            .Where(pair => WebUtility.UrlDecode(pair[0]) == name)
            .Select(static pair => pair is [_, var value] ? WebUtility.UrlDecode(value) : "");
    }
}

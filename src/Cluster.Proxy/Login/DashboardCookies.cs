using Cluster.Model.Login;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Login;

/// <summary>
/// Keeps the dashboard's cookies from services. A browser sends a cookie to every port of a host, so that of
/// https://m1:2379 also reaches a route on port 443 of m1.
/// </summary>
internal static class DashboardCookies
{
    public static void RemoveFrom(IHeaderDictionary headers)
    {
        string cookies = headers.Cookie.ToString();
        if (!IsMentioned(cookies))
        {
            return;
        }

        IEnumerable<string> others = headers
            .Cookie.SelectMany(static line => (line ?? "").Split(';', StringSplitOptions.TrimEntries))
            .Where(static cookie => !IsMentioned(cookie));
        string kept = string.Join("; ", others);
        headers.Cookie = kept.Length == 0 ? null : kept;
    }

    private static bool IsMentioned(string text) =>
        text.Contains(DashboardRoute.CookiePrefix, StringComparison.Ordinal);
}

using System.Net;
using System.Text;

namespace Cluster.Dashboard;

/// <summary>
/// The page for a client that the cluster does not recognize. It explains why, and how to get access.
/// </summary>
public static class AccessDeniedPage
{
    private const string File = "unauthenticated.html";

    /// <param name="exchange">The browser's request and its response.</param>
    /// <param name="path">The path below the dashboard's address.</param>
    /// <param name="reason">The reason, as a sentence.</param>
    /// <param name="ct">Cancelled when the server stops or the browser disconnects.</param>
    public static Task AnswerAsync(PageExchange exchange, string path, string reason, CancellationToken ct)
    {
        if (exchange.Method != "GET") return exchange.RefuseAsync(HttpStatusCode.Unauthorized, reason, ct);
        if (path is "style.css" or "icon.svg" && PageFile.Find(path) is { } dress)
            return exchange.SendAsync(HttpStatusCode.OK, dress.Type, dress.Content, ct);
        PageFile page = PageFile.Find(File)!;
        string text = Encoding.UTF8.GetString(page.Content).Replace("{reason}", WebUtility.HtmlEncode(reason), StringComparison.Ordinal);
        return exchange.SendAsync(HttpStatusCode.Unauthorized, page.Type, Encoding.UTF8.GetBytes(text), ct);
    }
}

using System.Net;
using System.Text;

namespace Cluster.Dashboard;

/// <summary>What somebody sees whom the cluster does not know: why, and how that changes.</summary>
public static class StrangerPage
{
    private const string File = "stranger.html";

    /// <param name="exchange">With the browser.</param>
    /// <param name="path">Below the page's address.</param>
    /// <param name="reason">A sentence.</param>
    /// <param name="ct">The server ends, or the browser has gone.</param>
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

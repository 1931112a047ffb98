using System.Net;
using System.Text;

namespace Cluster.Dashboard.Login;

/// <summary>The page on which users choose a provider or use a login link, and the files that it needs.</summary>
public static class LoginPage
{
    /// <param name="exchange">The browser's request and its response.</param>
    /// <param name="status">The response's status.</param>
    /// <param name="reason">Why the user must log in, or why a login failed. May be empty.</param>
    /// <param name="ct">Cancelled when the server stops or the browser disconnects.</param>
    public static Task SendAsync(PageExchange exchange, HttpStatusCode status, string reason, CancellationToken ct)
    {
        PageFile page = PageFile.Find("login.html")!;
        string text = Encoding
            .UTF8.GetString(page.Content)
            .Replace("{reason}", WebUtility.HtmlEncode(reason), StringComparison.Ordinal);
        return exchange.SendAsync(status, page.Type, Encoding.UTF8.GetBytes(text), ct);
    }

    /// <summary>Returns false, and sends nothing, unless the request is for one of the page's files.</summary>
    public static async Task<bool> TrySendFileAsync(PageExchange exchange, string path, CancellationToken ct)
    {
        bool isDictionary = path == "de.js" || path.StartsWith("de-", StringComparison.Ordinal);
        bool isNeeded = isDictionary || path is "login.js" or "language.js" or "dom.js" or "style.css" or "icon.svg";
        if (exchange.Method != "GET" || !isNeeded || PageFile.Find(path) is not { } file)
        {
            return false;
        }

        await exchange.SendAsync(HttpStatusCode.OK, file.Type, file.Content, ct);
        return true;
    }
}

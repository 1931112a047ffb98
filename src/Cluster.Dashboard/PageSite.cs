using System.Net;
using System.Text;
using System.Text.Json;
using Cluster.Model.Certificates;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// Routes the dashboard's requests: the page's files, streams that follow the cluster, and actions. Each request has
/// its own connection, so that a request after a failure finds another manager.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="connect">Connects to the cluster with the viewer's permissions.</param>
/// <param name="describe">Returns the message for an error, or null if the error is a bug.</param>
/// <param name="viewer">The viewing user. Null means root.</param>
public sealed class PageSite(TimeProvider time, Func<ClusterConnection> connect, Func<Exception, string?> describe, UserIdentity? viewer)
{
    private const int MaxBodyBytes = 1 << 20, MaxCommandBytes = 4 << 10;

    /// <summary>Otherwise a duplicate property would be detected only when it is accessed.</summary>
    private static readonly JsonDocumentOptions Strictly = new() { AllowDuplicateProperties = false };

    /// <summary>Runs the commands behind the actions on volumes.</summary>
    public required Volumes.CommandRunner RunCommand { get; init; }

    /// <summary>Whether the request is a change that may take long, and so must not keep others waiting.</summary>
    public static bool IsLongChange(string path) => path == "volume-command";

    /// <summary>Responds even after an error, so that the page can show it.</summary>
    /// <param name="exchange">The browser's request and its response.</param>
    /// <param name="origin">The page's origin, such as <c>https://m1:2379</c>.</param>
    /// <param name="path">The path below the dashboard's address.</param>
    /// <param name="ct">Cancelled when the server stops or the browser disconnects.</param>
    public async Task AnswerAsync(PageExchange exchange, string origin, string path, CancellationToken ct)
    {
        try
        {
            await (PageOrigin.WhyRefused(exchange, origin, path) is { } error
                ? exchange.RefuseAsync(HttpStatusCode.Forbidden, error, ct)
                : ChooseAsync(exchange, path, ct));
        }
        catch (Exception e) when (ct.IsCancellationRequested || e is OperationCanceledException or BrowserGoneException)
        {
            // The browser is no longer waiting for the response.
        }
    }

    private Task ChooseAsync(PageExchange exchange, string path, CancellationToken ct) => (exchange.Method, path) switch
    {
        ("GET", "live") => FollowAsync(
            exchange,
            (daemon, events, ending) =>
                new LiveFeed(daemon, events, viewer, exchange.Query("tasks") == "columns").RunAsync(ending),
            ct, isPacked: true),

        // The editor parses large files before it calls a manager, and its exports contain the passwords of routes.
        (_, "check" or "deploy" or "export") when viewer is { Role: UserRole.Reader } => exchange.RefuseAsync(
            HttpStatusCode.Forbidden, $"{viewer.Name} has read-only access: the editor requires the operator role", ct),
        ("POST", "volume-command") when viewer is { Role: UserRole.Reader } => exchange.RefuseAsync(
            HttpStatusCode.Forbidden, $"{viewer.Name} has read-only access: actions on volumes require the operator role", ct),
        ("POST", "volume-command") =>
            FollowAsync(exchange, (_, events, ending) => RunVolumeCommandAsync(exchange, events, ending), ct),
        ("GET", "route-logs") => FollowAsync(
            exchange, (daemon, events, ending) => RouteLogs.RouteLogFeed.RunAsync(daemon, events, exchange, ending), ct),
        ("GET", "logs") => FollowAsync(
            exchange, (daemon, events, ending) => new LogFeed(daemon, events, exchange).RunAsync(ending), ct),
        ("GET", _) when PageQueries.Find(path) is { } ask =>
            TellAsync(exchange, daemon => ask(daemon, exchange.Query("of") ?? "", ct), ct),
        ("GET", "history") => TellAsync(exchange, async daemon => await ChangeFeed.ReadAsync(daemon, ct), ct),
        ("GET", "form") => TellAsync(exchange, async daemon => await ServiceForm.ReadAsync(daemon, exchange.Query("service") ?? "", ct), ct),
        ("GET", _) when InsightJson.Find(path) is { } read =>
            TellAsync(exchange, daemon => read(daemon, exchange.Query, ct), ct),
        ("GET", "shell") =>
            FollowAsync(exchange, (daemon, events, ending) => PageShell.RunAsync(daemon, events, viewer, ending), ct),
        ("POST", "shell") => PageShell.TakeInputAsync(exchange, viewer, ct),
        ("GET", _) when PageFile.Find(path) is { } file => exchange.SendFileAsync(file, ct),
        ("POST", _) when PageActions.Find(path) is { } act =>
            TellAsync(exchange, async daemon => await act(daemon, await ReadAsync(exchange, MaxBodyBytes, ct), ct), ct),
        _ => exchange.RefuseAsync(HttpStatusCode.NotFound, "not found: reload the page", ct),
    };

    /// <summary>A browser does not expose why a stream was rejected, so errors are sent as events too.</summary>
    private async Task FollowAsync(
        PageExchange exchange, Func<ClusterConnection, EventStream, CancellationToken, Task> follow,
        CancellationToken ct, bool isPacked = false)
    {
        using GzipChunks? gzip = isPacked ? new() : null;
        EventStream events = exchange.OpenEvents(time, gzip);
        try
        {
            using ClusterConnection daemon = connect();
            try
            {
                await events.RunAsync(ending => follow(daemon, events, ending), ct);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
            {
                throw daemon.Explain(e);
            }
        }
        catch (Exception e) when (IsForPage(e, ct) && (e is PageError ? e.Message : describe(e)) is { } error)
        {
            await events.SendAsync("trouble", new JsonObject { ["error"] = error }, ct);
        }
    }

    private async Task TellAsync(PageExchange exchange, Func<ClusterConnection, Task<JsonNode>> ask, CancellationToken ct)
    {
        (HttpStatusCode status, JsonNode answer) = (HttpStatusCode.OK, new JsonObject());
        try
        {
            using ClusterConnection daemon = connect();
            answer = await ask(daemon);
        }
        catch (Exception e) when (IsForPage(e, ct) && (e is PageError ? e.Message : describe(e)) is { } error)
        {
            status = e is RpcException { StatusCode: StatusCode.PermissionDenied } ? HttpStatusCode.Forbidden : HttpStatusCode.Conflict;
            answer = new JsonObject { ["error"] = error, ["field"] = (e as PageError)?.Field };
        }

        await exchange.SendAsync(status, PageFile.Json, Encoding.UTF8.GetBytes(JsonText.Compact(answer)), ct);
    }

    private async Task RunVolumeCommandAsync(PageExchange exchange, EventStream events, CancellationToken ct)
    {
        string[] arguments = Volumes.VolumeCommandLine.Of(await ReadAsync(exchange, MaxCommandBytes, ct));
        await Volumes.CommandFeed.RunAsync(RunCommand, arguments, events, ct);
    }

    private static async Task<JsonObject> ReadAsync(PageExchange exchange, int maxBytes, CancellationToken ct)
    {
        byte[] body = new byte[maxBytes];
        int length = await exchange.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, ct);
        if (length == body.Length)
        {
            string limit = maxBytes == MaxBodyBytes ? "1 MiB" : $"{maxBytes} bytes";
            throw new PageError($"the request exceeds {limit}: keep large data in the image or a volume");
        }

        try
        {
            return JsonNode.Parse(body.AsSpan(0, length), documentOptions: Strictly) as JsonObject
                ?? throw new PageError("the page did not send a JSON object: reload it");
        }
        catch (JsonException e)
        {
            throw new PageError($"the page sent invalid JSON ({e.Message}): reload it");
        }
    }

    private static bool IsForPage(Exception e, CancellationToken ct) => e is not OperationCanceledException && !ct.IsCancellationRequested;
}

/// <summary>The page sent an invalid request.</summary>
/// <param name="message">What was rejected, why, and what to do.</param>
/// <param name="field">The form field at which the page shows the error. Null if it concerns no single field.</param>
internal sealed class PageError(string message, string? field = null) : Exception(message)
{
    public string? Field { get; } = field;
}

/// <summary>A static file of the page (<c>Page/</c>), embedded in the program.</summary>
internal sealed record PageFile(string Type, byte[] Content)
{
    public const string Json = "application/json; charset=utf-8";

    private const string First = "index.html";

    /// <summary>Returns null if the page has no such file.</summary>
    public static PageFile? Find(string path)
    {
        string name = path.Length == 0 ? First : path;
        using Stream? file = typeof(PageFile).Assembly.GetManifestResourceStream("page/" + name);
        if (file is null) return null;
        byte[] content = new byte[file.Length];
        file.ReadExactly(content);
        return new PageFile(TypeOf(name), content);
    }

    private static string TypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        _ => "image/svg+xml",
    };
}

/// <summary>
/// Protects against cross-site request forgery. Another site can make a browser send a request here with its client
/// certificate, but cannot read the response. It may only link to the page, because other requests cause work. A change
/// requires what such a site cannot supply: this origin, and a content type that needs a CORS preflight.
/// </summary>
public static class PageOrigin
{
    public const string ContentType = "application/json";

    /// <param name="exchange">The request.</param>
    /// <param name="own">The page's origin, such as <c>https://m1:2379</c>.</param>
    /// <param name="path">The path below the dashboard's address.</param>
    /// <returns>The reason for rejection. Null if the request comes from the page, or from following a link.</returns>
    public static string? WhyRefused(PageExchange exchange, string own, string path)
    {
        if (exchange.Header("Origin") is { } origin && origin != own) return $"requests from {origin} are not allowed: open {own} directly";
        bool isRead = exchange.Method == "GET";
        bool isOwn = exchange.Header("Sec-Fetch-Site") switch
        {
            null or "same-origin" => true,
            "none" => isRead, // the user has typed the address
            _ => isRead && path is "" or "index.html",
        };
        if (!isOwn) return $"requests from other pages are not allowed: open {own} directly";
        if (isRead) return null;
        return exchange.Header("Content-Type")?.Split(';')[0].Trim() == ContentType ? null : $"changes must be sent as {ContentType}";
    }
}

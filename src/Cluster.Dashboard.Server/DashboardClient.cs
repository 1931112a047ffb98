using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Api.Calls;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Dashboard.Login;
using Cluster.Dashboard.Server.Login;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Dashboard.Server;

/// <summary>
/// The client of one TLS connection, for as long as it is open. A request is made by the user of its session cookie, or
/// else by that of the connection's certificate. Unauthenticated clients can only log in, or read how to get access.
/// </summary>
/// <param name="certificate">The certificate whose key the client proved in the handshake, not yet validated. Null if it
/// presented none.</param>
/// <param name="remote">The client's address.</param>
/// <param name="book">Counts the connections per certificate.</param>
/// <param name="options">The server's options.</param>
internal sealed class DashboardClient(X509Certificate2? certificate, IPEndPoint remote, ClientConnectionLimit book, DashboardOptions options)
    : IDisposable
{
    private const string SessionEnded = "Your session has ended.";

    private readonly DashboardUser? _certified = DashboardUser.Of(certificate, remote, options);
    private readonly Lock _lock = new();

    /// <summary>A change request's body is held in memory, so each connection gets one at a time.</summary>
    private readonly SemaphoreSlim _changes = new(1, 1);

    /// <summary>The certificate against whose limit this connection counts.</summary>
    private string? _counted;

    /// <summary>The latest cookie, so that its signature is verified only once.</summary>
    private volatile Session? _session;

    public async Task AnswerAsync(HttpContext http, CancellationToken ct)
    {
        KestrelExchange exchange = new(http);
        string path = (http.Request.Path.Value ?? "").TrimStart('/');
        if (LoginRequest.Handles(path))
        {
            using LoginRequest login = new(http, remote, options);
            await login.AnswerAsync(path, ct);
            return;
        }

        string? cookie = http.Request.Cookies[SessionCookie.Name];
        if (UserOf(cookie) is { } user && await user.FindDenialAsync(ct) is null)
        {
            await ServeAsync(http, exchange, path, user, ct);
            return;
        }

        string? denial = _certified is null ? null : await _certified.FindDenialAsync(ct);
        if (_certified is not null && denial is null) await ServeAsync(http, exchange, path, _certified, ct);
        else await DenyAsync(http, exchange, path, denial, ct);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_counted is not null) book.Leave(_counted);
        }

        _changes.Dispose();
    }

    private DashboardUser? UserOf(string? cookie)
    {
        if (cookie is null) return null;
        if (_session is { } known && known.Cookie == cookie) return known.User;
        using X509Certificate2? proved = SessionCookie.Read(cookie);
        Session session = new(cookie, DashboardUser.Of(proved, remote, options));
        _session = session;
        return session.User;
    }

    private bool TryCount(DashboardUser user)
    {
        lock (_lock)
        {
            if (_counted is null && book.TryEnter(user.Thumbprint)) _counted = user.Thumbprint;
            return _counted is not null;
        }
    }

    private async Task ServeAsync(HttpContext http, KestrelExchange exchange, string path, DashboardUser user, CancellationToken ct)
    {
        if (!TryCount(user))
        {
            RequestClose(http);
            string reason = string.Create(
                CultureInfo.InvariantCulture, $"{ClientConnectionLimit.MaxEach} connections are open with your certificate: close some pages.");
            await AccessDeniedPage.AnswerAsync(exchange, path, reason, ct);
            return;
        }

        UnauthenticatedConnection.Recognise(http);
        string origin = $"https://{http.Request.Host.Value}";
        if (path == "session" && PageOrigin.WhyRefused(exchange, origin, path) is null)
        {
            await AnswerSessionAsync(http, exchange, user, ct);
            return;
        }

        bool isChange = exchange.Method == "POST" && !PageSite.IsLongChange(path);
        if (isChange) await _changes.WaitAsync(ct);
        try
        {
            await user.Site.AnswerAsync(exchange, origin, path, ct);
        }
        finally
        {
            if (isChange) _changes.Release();
        }
    }

    /// <summary>A GET tells whether the user can log out, and a POST does so.</summary>
    private async Task AnswerSessionAsync(HttpContext http, KestrelExchange exchange, DashboardUser user, CancellationToken ct)
    {
        bool hasSession = user != _certified;
        if (exchange.Method == "POST" && hasSession)
        {
            using DelegatedConnection node = user.Connect();
            try
            {
                await node.CallAsync(() => node.Logins.LogOutAsync(new LogOutRequest(), node.Soon(ct)));
            }
            catch (RpcException e)
            {
                await exchange.RefuseAsync(HttpStatusCode.Conflict, RpcErrorText.Of(e), ct);
                return;
            }

            LoginRequest.ForgetSession(http);
            hasSession = false;
        }

        await exchange.SendJsonAsync(new JsonObject { ["hasSession"] = hasSession }, ct);
    }

    /// <param name="http">The request.</param>
    /// <param name="exchange">Its response.</param>
    /// <param name="path">The path below the dashboard's address.</param>
    /// <param name="denial">Why the cluster rejects the connection's certificate. Null if there is none.</param>
    /// <param name="ct">Cancelled when the browser disconnects.</param>
    private async Task DenyAsync(HttpContext http, KestrelExchange exchange, string path, string? denial, CancellationToken ct)
    {
        if (await LoginPage.TrySendFileAsync(exchange, path, ct)) return;
        bool hadSession = http.Request.Cookies.ContainsKey(SessionCookie.Name);
        string? rejection = denial is null ? null : $"The cluster rejects your browser's certificate: {denial}.";
        using LoginRequest login = new(http, remote, options);

        // The dashboard's route takes no client certificates.
        bool isRouted = options.Address is not IPEndPoint;
        if (isRouted || hadSession || await login.HasProvidersAsync(ct))
        {
            string reason = rejection ?? (hadSession ? SessionEnded : "");
            await (exchange.Method == "GET" && path is "" or "index.html"
                ? LoginPage.SendAsync(exchange, HttpStatusCode.Unauthorized, reason, ct)
                : exchange.RefuseAsync(HttpStatusCode.Unauthorized, $"{reason} Reload the page to log in.".TrimStart(), ct));
            return;
        }

        RequestClose(http);
        await AccessDeniedPage.AnswerAsync(exchange, path, rejection ?? "Your browser sent no user certificate of this cluster.", ct);
    }

    /// <summary>Frees the connection's place for others.</summary>
    private static void RequestClose(HttpContext http) => http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

    private sealed record Session(string Cookie, DashboardUser? User);
}

/// <summary>A connection to the public API over the node's own socket, on behalf of a remote user.</summary>
/// <param name="socket">The node's socket.</param>
/// <param name="caller">The <see cref="Rpc.Server.DelegatedIdentity"/> headers that identify the user on every
/// call.</param>
/// <param name="time">The clock.</param>
/// <param name="ids">The source of request ids.</param>
internal sealed class DelegatedConnection(string socket, Metadata caller, TimeProvider time, IIdSource ids) : ClusterConnection(time, ids)
{
    private readonly RpcChannel _channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(socket), DefaultMetadata = caller });

    protected override ChannelBase Channel => _channel;

    protected override void Close() => _channel.Dispose();
}

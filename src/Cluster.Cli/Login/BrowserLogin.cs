using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Text;
using Cluster.Api.V1;
using Cluster.Cli.Dashboard;
using Cluster.Model.Login;

namespace Cluster.Cli.Login;

/// <summary>
/// Logs in with a browser on this machine, which the provider redirects to a loopback port (RFC 8252). A manager
/// redeems the code, so the client secret never leaves the managers.
/// </summary>
internal sealed class BrowserLogin(CliContext context, ClusterConnection manager)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <param name="request">Has everything but the proof.</param>
    /// <param name="port">The loopback port for the redirect.</param>
    /// <param name="ct">Cancelled by Ctrl-C.</param>
    public async Task<LogInResponse> RunAsync(LogInRequest request, int port, CancellationToken ct)
    {
        using PageServer server = PageServer.Open(port, context.Time);
        string redirect = $"http://localhost:{server.Port}/{LoginUrls.CallbackPathOf(request.Provider)}";
        BeginLoginRequest start = new() { Provider = request.Provider, RedirectUri = redirect };
        BeginLoginResponse begun = await manager.CallAsync(() =>
            manager.Logins.BeginLoginAsync(start, manager.Soon(ct))
        );
        await context.Error.WriteLineAsync(
            $"Log in with a browser on this machine (without one, use --device):\n{begun.Url}"
        );
        TryOpenBrowser(begun.Url);

        SocketExchange redirected = await WaitForRedirectAsync(server, begun.State, ct);
        if (redirected.Query("error") is { } error)
        {
            throw new CliException($"the provider refused the login: {redirected.Query("error_description") ?? error}");
        }

        request.Code = new AuthorizationCode
        {
            Code = redirected.Query("code") ?? "",
            CodeVerifier = begun.CodeVerifier,
            RedirectUri = redirect,
            Issuer = redirected.Query("iss") ?? "",
        };
        return await manager.CallAsync(() => manager.Logins.LogInAsync(request, manager.Soon(ct)));
    }

    private async Task<SocketExchange> WaitForRedirectAsync(PageServer server, string state, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        SocketExchange? redirected = null;
        await server.RunAsync(RespondAsync, ending.Token);
        ct.ThrowIfCancellationRequested();
        return redirected
            ?? throw new CliException($"the browser did not return within {Timeout.TotalMinutes} minutes: try again");

        async Task RespondAsync(SocketExchange exchange, CancellationToken token)
        {
            // Any page in the browser can send requests here. Only the provider knows the state.
            if (exchange.Query("state") != state)
            {
                await exchange.RefuseAsync(
                    HttpStatusCode.NotFound,
                    "this is not the login that 'cluster' began",
                    token
                );
                return;
            }

            redirected = exchange;
            byte[] text = Encoding.UTF8.GetBytes("You can close this tab. The terminal shows the result.\n");
            try
            {
                await exchange.SendAsync(HttpStatusCode.OK, "text/plain; charset=utf-8", text, token);
            }
            finally
            {
                await ending.CancelAsync();
            }
        }
    }

    private void TryOpenBrowser(string url)
    {
        // The systems' openers also run programs and open files.
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? page) || page.Scheme is not ("https" or "http"))
        {
            return;
        }

        try
        {
            using Process? browser = OpenerOf(page.AbsoluteUri) is { } opener ? Process.Start(opener) : null;
        }
        catch (Win32Exception)
        {
            // The user opens the printed URL.
        }
    }

    /// <summary>Returns null without a desktop, where a text browser would take over the terminal.</summary>
    private ProcessStartInfo? OpenerOf(string url)
    {
        if (context.Environment("BROWSER") is { Length: > 0 } program)
        {
            return new ProcessStartInfo(program, [url]);
        }

        bool hasDisplay = (context.Environment("DISPLAY") ?? context.Environment("WAYLAND_DISPLAY")) is not null;
        return hasDisplay || !OperatingSystem.IsLinux() ? new ProcessStartInfo(url) { UseShellExecute = true } : null;
    }
}

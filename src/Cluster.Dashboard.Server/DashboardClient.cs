using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Rpc.Server;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Dashboard.Server;

/// <summary>
/// Who is at the other end of a TLS connection, for as long as it is open. Whatever the page asks for is called with their certificate, so that the
/// cluster judges each call as theirs; others get nothing but a page that says how to get one.
/// </summary>
internal sealed class Visitor : IDisposable
{
    private readonly PageSite? _site;
    private readonly Func<PersonalConnection>? _connect;
    private readonly string _refusal = "Your browser has shown no certificate of a person of this cluster.";
    private readonly Action? _leave;

    /// <summary>What is sent to change something is held in memory: of each connection's one at a time.</summary>
    private readonly SemaphoreSlim _changes = new(1, 1);

    /// <param name="certificate">That the handshake has proved to be theirs, whatever it is worth; null: they have shown none.</param>
    /// <param name="remote">Where they are.</param>
    /// <param name="book">Knows how many connections they have.</param>
    /// <param name="options">Of the server.</param>
    public Visitor(X509Certificate2? certificate, IPEndPoint remote, GuestBook book, DashboardOptions options)
    {
        if (certificate is null || certificate.RawDataMemory.Length > VouchedPeer.MaxCertificateBytes) return;
        if (UserIdentity.TryRead(certificate) is not { } person) return;
        string thumbprint = certificate.Thumbprint;
        if (!book.TryEnter(thumbprint))
        {
            _refusal = string.Create(CultureInfo.InvariantCulture,
                $"{GuestBook.MaxEach} connections are open with your certificate: close some pages.");
            return;
        }

        _leave = () => book.Leave(thumbprint);
        Metadata caller = VouchedPeer.ToHeaders(certificate, remote);
        _connect = () => new PersonalConnection(options.NodeSocketPath, caller, options.TimeProvider, options.Ids);
        _site = new PageSite(options.TimeProvider, _connect, static e => e is RpcException failure ? RpcErrorText.Of(failure) : null, person);
    }

    public async Task AnswerAsync(HttpContext http, CancellationToken ct)
    {
        KestrelExchange exchange = new(http);
        string path = (http.Request.Path.Value ?? "").TrimStart('/');
        if (await WhyStrangerAsync(ct) is { } reason)
        {
            http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose(); // others want to come in
            await StrangerPage.AnswerAsync(exchange, path, reason, ct);
            return;
        }

        Stranger.Recognise(http);
        bool isChange = exchange.Method == "POST";
        if (isChange) await _changes.WaitAsync(ct);
        try
        {
            await _site!.AnswerAsync(exchange, $"https://{http.Request.Host.Value}", path, ct);
        }
        finally
        {
            if (isChange) _changes.Release();
        }
    }

    public void Dispose()
    {
        _leave?.Invoke();
        _changes.Dispose();
    }

    /// <summary>Null: the cluster knows them, or cannot say now, and the page tells why.</summary>
    private async Task<string?> WhyStrangerAsync(CancellationToken ct)
    {
        if (_connect is null) return _refusal;
        using PersonalConnection node = _connect();
        try
        {
            await node.Managers.DescribeManagerAsync(new DescribeManagerRequest(), node.Soon(ct));
            return null;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
        {
            return $"The cluster does not take your browser's certificate: {e.Status.Detail}.";
        }
        catch (RpcException)
        {
            return null;
        }
    }
}

using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Calls;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Dashboard.Server;

/// <summary>
/// The client of one TLS connection, for as long as it is open. Every call for the page carries the client's
/// certificate, so that the cluster authorizes it as that user. Unauthenticated clients get only a page that explains
/// how to obtain a certificate.
/// </summary>
internal sealed class DashboardClient : IDisposable
{
    private readonly PageSite? _site;
    private readonly Func<DelegatedConnection>? _connect;
    private readonly string _refusal = "Your browser sent no user certificate of this cluster.";
    private readonly Action? _leave;

    /// <summary>A change request's body is held in memory, so each connection gets one at a time.</summary>
    private readonly SemaphoreSlim _changes = new(1, 1);

    /// <param name="certificate">The certificate whose key the client proved in the handshake, not yet validated. Null
    /// if it presented none.</param>
    /// <param name="remote">The client's address.</param>
    /// <param name="book">Counts the connections per certificate.</param>
    /// <param name="options">The server's options.</param>
    public DashboardClient(X509Certificate2? certificate, IPEndPoint remote, ClientConnectionLimit book, DashboardOptions options)
    {
        if (certificate is null || certificate.RawDataMemory.Length > DelegatedIdentity.MaxCertificateBytes) return;
        if (UserIdentity.TryRead(certificate) is not { } person) return;
        string thumbprint = certificate.Thumbprint;
        if (!book.TryEnter(thumbprint))
        {
            _refusal = string.Create(CultureInfo.InvariantCulture,
                $"{ClientConnectionLimit.MaxEach} connections are open with your certificate: close some pages.");
            return;
        }

        _leave = () => book.Leave(thumbprint);
        Metadata caller = DelegatedIdentity.ToHeaders(certificate, remote);
        _connect = () => new DelegatedConnection(options.NodeSocketPath, caller, options.TimeProvider, options.Ids);
        _site = new PageSite(options.TimeProvider, _connect, static e => e is RpcException failure ? RpcErrorText.Of(failure) : null, person);
    }

    public async Task AnswerAsync(HttpContext http, CancellationToken ct)
    {
        KestrelExchange exchange = new(http);
        string path = (http.Request.Path.Value ?? "").TrimStart('/');
        if (await FindDenialAsync(ct) is { } reason)
        {
            http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose(); // others want to come in
            await AccessDeniedPage.AnswerAsync(exchange, path, reason, ct);
            return;
        }

        UnauthenticatedConnection.Recognise(http);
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

    /// <summary>
    /// Returns why the client is denied. Null if the cluster accepts it, or cannot answer now; the page then shows that
    /// error.
    /// </summary>
    private async Task<string?> FindDenialAsync(CancellationToken ct)
    {
        if (_connect is null) return _refusal;
        using DelegatedConnection node = _connect();
        try
        {
            await node.Managers.DescribeManagerAsync(new DescribeManagerRequest(), node.Soon(ct));
            return null;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
        {
            return $"The cluster rejects your browser's certificate: {e.Status.Detail}.";
        }
        catch (RpcException)
        {
            return null;
        }
    }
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

using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Cluster.Rpc.Server;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.DockerApi.Tls;

/// <summary>
/// The user at the other end of a TLS connection, for as long as it is open. Calls on the user's behalf carry their
/// certificate on a dedicated channel, so that the cluster authorizes each call as theirs. Nothing is served until the
/// cluster has granted them read access.
/// </summary>
internal sealed class DockerTlsClient : IDisposable
{
    private readonly NodeConnection? _node;
    private readonly Router? _router;
    private readonly (int Status, string Reason) _refusal;
    private readonly Action? _leave;

    /// <param name="certificate">The certificate whose possession the handshake proved, not yet validated. Null if the
    /// client presented none.</param>
    /// <param name="remote">The client's address.</param>
    /// <param name="book">Tracks how many connections the client has.</param>
    /// <param name="connect">Connects to the node, with the metadata to send on each call.</param>
    /// <param name="routes">Builds all routes on such a connection.</param>
    public DockerTlsClient(
        X509Certificate2? certificate, IPEndPoint remote, ClientConnectionLimit book, Func<Grpc.Core.Metadata, NodeConnection> connect,
        Func<NodeConnection, Router> routes)
    {
        _refusal = (401, Check(certificate));
        if (_refusal.Reason.Length > 0) return;
        string thumbprint = certificate!.Thumbprint;
        if (!book.TryEnter(thumbprint))
        {
            _refusal = (429, $"{ClientConnectionLimit.MaxEach} connections are open with this certificate: close some, or use another certificate");
            return;
        }

        _leave = () => book.Leave(thumbprint);
        _node = connect(DelegatedIdentity.ToHeaders(certificate, remote));
        _router = routes(_node);
    }

    /// <summary>
    /// Returns the request's TLS client, or null for root on the socket. Every TLS connection has its client before it
    /// is read.
    /// </summary>
    public static DockerTlsClient? Of(HttpContext http) =>
        http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items.TryGetValue(typeof(DockerTlsClient), out object? client)
            ? (DockerTlsClient)client! : null;

    /// <summary>
    /// Returns the connection and routes for an authenticated user. Each request checks that the user still has access.
    /// </summary>
    public async Task<(NodeConnection Node, Router Router)> AdmitAsync(CancellationToken ct)
    {
        if (_node is null || _router is null) throw new ApiException(_refusal.Status, _refusal.Reason);
        await _node.StatusAsync(ct);
        return (_node, _router);
    }

    public void Dispose()
    {
        _node?.Dispose();
        _leave?.Invoke();
    }

    /// <summary>Checks only the certificate's contents. The cluster verifies its chain.</summary>
    private static string Check(X509Certificate2? certificate)
    {
        const string Advice = "'cluster cert issue' on a manager creates a user certificate, for docker's --tlscert and --tlskey";
        if (certificate is null) return $"no certificate was presented: {Advice}";
        return certificate.RawDataMemory.Length > DelegatedIdentity.MaxCertificateBytes || UserIdentity.TryRead(certificate) is null
            ? $"the certificate that was presented is not a user certificate of this cluster: {Advice}"
            : "";
    }
}

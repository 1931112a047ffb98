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
/// Who is at the other end of a TLS connection, for as long as it is open. Whatever is called for them is called with their certificate, on a channel
/// of their own, so that the cluster judges each call as theirs; nothing is answered before it has let them look.
/// </summary>
internal sealed class Guest : IDisposable
{
    private readonly NodeConnection? _node;
    private readonly Router? _router;
    private readonly (int Status, string Reason) _refusal;
    private readonly Action? _leave;

    /// <param name="certificate">That the handshake has proved to be theirs, whatever it is worth; null: they have shown none.</param>
    /// <param name="remote">Where they are.</param>
    /// <param name="book">Knows how many connections they have.</param>
    /// <param name="connect">To the node, with what is sent with each call.</param>
    /// <param name="routes">All paths, on such a connection.</param>
    public Guest(
        X509Certificate2? certificate, IPEndPoint remote, GuestBook book, Func<Grpc.Core.Metadata, NodeConnection> connect,
        Func<NodeConnection, Router> routes)
    {
        _refusal = (401, Check(certificate));
        if (_refusal.Reason.Length > 0) return;
        string thumbprint = certificate!.Thumbprint;
        if (!book.TryEnter(thumbprint))
        {
            _refusal = (429, $"{GuestBook.MaxEach} connections are open with this certificate: close some, or use another certificate");
            return;
        }

        _leave = () => book.Leave(thumbprint);
        _node = connect(VouchedPeer.ToHeaders(certificate, remote));
        _router = routes(_node);
    }

    /// <summary>Whose request it is; null: root's, by the socket. Every TLS connection has its guest before it is read.</summary>
    public static Guest? Of(HttpContext http) =>
        http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items.TryGetValue(typeof(Guest), out object? guest) ? (Guest)guest! : null;

    /// <summary>What answers them, when they are somebody here; whether they still are is asked with each request.</summary>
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

    /// <summary>Only what the certificate says; who vouches for it is the cluster's matter.</summary>
    private static string Check(X509Certificate2? certificate)
    {
        const string Advice = "'cluster cert issue' makes a person's on a manager, for docker's --tlscert and --tlskey";
        if (certificate is null) return $"no certificate was presented: {Advice}";
        return certificate.RawDataMemory.Length > VouchedPeer.MaxCertificateBytes || UserIdentity.TryRead(certificate) is null
            ? $"the certificate that was presented is no person's of this cluster: {Advice}"
            : "";
    }
}

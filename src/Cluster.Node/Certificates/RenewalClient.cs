using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Node.Keys;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Node.Certificates;

/// <summary>
/// Requests this node's next certificate from the managers, for the role that the cluster now assigns to it. The key
/// pair is reused, so that a lost response does not lock the node out.
/// </summary>
internal sealed class RenewalClient(TimeProvider timeProvider)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);

    /// <param name="keys">This node's keys.</param>
    /// <param name="credentials">The credentials for the call.</param>
    /// <param name="connected">A manager that answered recently; it is tried first.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<Result<IssuedIdentity>> RenewAsync(NodeKeys keys, NodeCredentials credentials, string? connected, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(keys.PrivateKeyPkcs8.AsSpan(), out _);
        IssueNodeCertificateRequest request = new() { CsrDer = ByteString.CopyFrom(CertificateRequests.Create(key)) };
        List<string> failures = [];
        foreach (string manager in keys.Managers.OrderBy(manager => manager != connected))
        {
            try
            {
                await using RpcChannel channel = new(new RpcChannelOptions { Address = RpcAddress.Parse(manager), Tls = credentials.ClientTls });
                IssueNodeCertificateResponse answer = await new CertificateAuthority.CertificateAuthorityClient(channel)
                    .IssueNodeCertificateAsync(request, deadline: timeProvider.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: ct);
                Result<IssuedIdentity> issued = IssuedIdentity.Read(answer, credentials.Trust.Roots, key, timeProvider);
                return issued.IsOk && (issued.Value.Identity.NodeId != keys.NodeId || issued.Value.Identity.ClusterId != keys.ClusterId)
                    ? ClusterError.FailedPrecondition($"{manager} renewed the certificate of another node")
                    : issued;
            }
            catch (RpcException e) when (e.StatusCode is not StatusCode.Cancelled || !ct.IsCancellationRequested)
            {
                failures.Add(e.At(manager));
            }
        }

        return ClusterError.FailedPrecondition($"no manager renewed the certificate ({string.Join("; ", failures)})");
    }
}

internal static class CertificateRequests
{
    /// <summary>Creates a PKCS#10 request for the key pair. The subject is empty, because the CA decides it.</summary>
    public static byte[] Create(ECDsa key) =>
        new CertificateRequest(new X500DistinguishedName(""), key, HashAlgorithmName.SHA256).CreateSigningRequest();
}

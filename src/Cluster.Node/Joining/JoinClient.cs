using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Model.Certificates;
using Cluster.Model.Tokens;
using Cluster.Node.Certificates;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using NodeAvailability = Cluster.Api.V1.NodeAvailability;
using NodeDescription = Cluster.Api.V1.NodeDescription;

namespace Cluster.Node.Joining;

/// <summary>
/// Obtains a certificate from a cluster that this node knows only by a join token. It fetches the root certificate
/// unverified, compares its digest with the token's, and sends the secret and the request only over a connection
/// verified against that root.
/// </summary>
internal sealed class JoinClient(TimeProvider timeProvider)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Tries the managers in turn. A rejection by the cluster is final; managers that do not answer are skipped.
    /// </summary>
    public async Task<Result<IssuedIdentity>> JoinAsync(
        JoinToken token, IReadOnlyList<string> managers, ECDsa key, JoinDetails details, CancellationToken ct)
    {
        List<string> failures = [];
        bool isAnyUnreachable = false;
        foreach (string manager in managers)
        {
            try
            {
                return await JoinThroughAsync(token, RpcAddress.Parse(manager), key, details, ct);
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
            {
                failures.Add(e.At(manager));
                isAnyUnreachable |= e.Status.DebugException?.GetBaseException() is not UntrustedManagerException;
            }
            catch (RpcException e) when (e.StatusCode is not StatusCode.Cancelled)
            {
                return new ClusterError(
                    e.StatusCode == StatusCode.PermissionDenied ? ErrorKind.PermissionDenied : ErrorKind.FailedPrecondition,
                    $"{manager} refused the join: {e.Status.Detail}");
            }
        }

        if (failures.Count > 0 && !isAnyUnreachable) return ClusterError.FailedPrecondition(string.Join("; ", failures));
        return ClusterError.FailedPrecondition(
            $"no manager responded ({string.Join("; ", failures)}): check the address and that port {ClusterPorts.Managers}/tcp is open");
    }

    private async Task<Result<IssuedIdentity>> JoinThroughAsync(
        JoinToken token, RpcAddress address, ECDsa key, JoinDetails details, CancellationToken ct)
    {
        GetRootCertificateResponse fetched = await FetchRootAsync(address, ct);
        byte[] rootDer = fetched.CertificateDer.ToByteArray();
        if (!token.MatchesRoot(rootDer))
        {
            // The former roots are unverified, but are used only for a better error message.
            bool isFormer = fetched.FormerCertificateDer.Any(former => token.MatchesRoot(former.Span));
            return new ClusterError(ErrorKind.PermissionDenied, isFormer
                ? JoinToken.OfFormerRoot
                : $"the cluster at {address} does not match the token (its root certificate has a different digest): "
                    + "check token and address");
        }

        using X509Certificate2 root = X509CertificateLoader.LoadCertificate(rootDer);
        await using RpcChannel channel = new(new RpcChannelOptions
        {
            Address = address,
            Tls = new RpcClientTls { ValidateServer = (_, certificate, chain, _) => RequireIssuedBy(root, certificate as X509Certificate2, chain) },
        });
        CertificateAuthority.CertificateAuthorityClient client = new(channel);
        IssueNodeCertificateResponse answer = await client.IssueNodeCertificateAsync(
            new IssueNodeCertificateRequest
            {
                CsrDer = ByteString.CopyFrom(CertificateRequests.Create(key)),
                Token = token.Reveal(),
                Availability = details.Availability,
                Description = details.Description,
            },
            deadline: Deadline(),
            cancellationToken: ct);
        return IssuedIdentity.Read(answer, new TrustedRoots(root), key, timeProvider);
    }

    private async Task<GetRootCertificateResponse> FetchRootAsync(RpcAddress address, CancellationToken ct)
    {
        await using RpcChannel channel = new(new RpcChannelOptions
        {
            Address = address,
            Tls = new RpcClientTls { ValidateServer = static (_, _, _, _) => true },
        });
        CertificateAuthority.CertificateAuthorityClient client = new(channel);
        return await client.GetRootCertificateAsync(new GetRootCertificateRequest(), deadline: Deadline(), cancellationToken: ct);
    }

    /// <summary>The cluster id is not known yet, so only the chain can be checked.</summary>
    private bool RequireIssuedBy(X509Certificate2 root, X509Certificate2? certificate, X509Chain? chain)
    {
        CertificateIdentity? identity = certificate is null ? null : CertificateIdentity.TryRead(certificate);
        return new ClusterTrust(root, identity?.ClusterId ?? default, timeProvider).RequireManager(certificate, chain);
    }

    private DateTime Deadline() => timeProvider.GetUtcNow().UtcDateTime + CallTimeout;
}

internal sealed record JoinDetails(NodeAvailability Availability, NodeDescription Description);

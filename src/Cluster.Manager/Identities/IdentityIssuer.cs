using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Identities;
using Cluster.Control.Membership;
using Cluster.Manager.Api;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Store;
using Google.Protobuf;

namespace Cluster.Manager.Identities;

/// <summary>
/// Issues user certificates of any origin, on any manager. A certificate is returned only after its record is
/// committed, together with its entry in the audit trail: a login that succeeds needs no other entry. Logins of a
/// revoked name are refused. Thread-safe.
/// </summary>
internal sealed class IdentityIssuer(ManagerEventLoop control, CertificateSigner signer, IdentityWriter writer)
{
    /// <exception cref="Grpc.Core.RpcException">The request is refused, or the cluster has no leader.</exception>
    public Task<IssuedIdentity> IssueAsync(IdentityRequest request, CancellationToken ct) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(ct);
            ClusterRecord cluster = view.Cluster
                ?? throw Replies.Refused(ErrorKind.FailedPrecondition, "the cluster is not initialized yet");
            if (Check(view, request) is { } error)
            {
                throw error.ToRpcException();
            }

            UserIdentity user = new(cluster.Id, request.Name, request.Role) { IsScoped = request.Scope is not null };
            ImmutableArray<byte> issued = (
                await signer.SignAsync(cluster, request.Signing, user, request.End, ct)
            ).OrThrow();
            IdentityRecord record = RecordOf(request, issued, cluster);
            CheckEnd(record.ExpiresAt, request.LatestEnd);
            if (IdentityRules.AreRecorded(view))
            {
                await (request.StoreAsync?.Invoke(record) ?? writer.StoreAsync(record, request.Address, ct));
            }

            return new IssuedIdentity(record, ResponseOf(view, cluster, issued));
        });

    private static ClusterError? Check(StoreSnapshot view, IdentityRequest request)
    {
        AccessScope? own = request.Scope == AccessScope.Nothing && !request.Teams.IsEmpty ? null : request.Scope;
        ClusterError? invalid = UserIdentity.CheckAnyName(request.Name)
            ?? own?.Validate()
            ?? Control.Teams.TeamRights.CheckAssignment(view, own, request.Teams);
        if (invalid is not null)
        {
            return invalid;
        }

        if (request is { Scope: not null, Role: UserRole.Administrator })
        {
            return ClusterError.Invalid(
                "role: an administrator cannot be limited to stacks, because it can issue other identities; "
                    + "you can use reader and operator"
            );
        }

        if (request.Scope is not null && !IdentityRules.AreRecorded(view))
        {
            return FeatureLevels.TooLow("identities cannot be limited to stacks");
        }

        if (request.Origin == IdentityOrigin.CertIssue)
        {
            return null;
        }

        return IdentityRules.AreRecorded(view)
            ? IdentityRules.CheckLogin(view, request.Name, request.Subject)
            : FeatureLevels.TooLow("nobody can log in");
    }

    private static IdentityRecord RecordOf(IdentityRequest request, ImmutableArray<byte> issued, ClusterRecord cluster)
    {
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(issued.AsSpan());
        return new IdentityRecord
        {
            Id = IdentityId.Of(certificate),
            Name = request.Name,
            Role = request.Role,
            Scope = request.Scope,
            Teams = request.Teams,
            Origin = request.Origin,
            Subject = request.Subject,
            IssuedBy = request.IssuedBy,
            IssuerId = request.IssuerId,
            RootDigest = IdentityRules.DigestOf(RootChain.Issuing(cluster).CertificateDer),
            ExpiresAt = ClusterTime.FromUtc(certificate.NotAfter.ToUniversalTime()),
        };
    }

    /// <summary>Checks the expiry of the certificate as issued, since an external CA may choose the lifetime itself.</summary>
    private static void CheckEnd(ClusterTime expiresAt, DateTimeOffset latest)
    {
        DateTimeOffset end = expiresAt.ToUtc();
        if (end > latest)
        {
            throw Replies.Refused(
                ErrorKind.PermissionDenied,
                $"lifetime_ticks: the certificate would be valid until {end:u}, but it cannot outlive your own, "
                    + $"which expires at {latest:u}: ask for a shorter lifetime, or issue it as root on a manager"
            );
        }
    }

    private static V1.IssueUserCertificateResponse ResponseOf(
        StoreSnapshot view,
        ClusterRecord cluster,
        ImmutableArray<byte> issued
    ) =>
        new()
        {
            CertificateDer = issued.ToProto(),
            RootCertificateDer = cluster.Root.CertificateDer.ToProto(),
            NextRootCertificateDer = cluster.Rotation is { } rotation
                ? rotation.Target.CertificateDer.ToProto()
                : ByteString.Empty,
            Managers = { ManagerAddresses.Of(view) },
        };
}

/// <summary>What <see cref="IdentityIssuer"/> is asked to issue.</summary>
internal sealed record IdentityRequest
{
    public required SigningRequest Signing { get; init; }

    public required string Name { get; init; }

    public required UserRole Role { get; init; }

    /// <summary>What it gets apart from the rights of its teams. Null for the whole cluster.</summary>
    public AccessScope? Scope { get; init; }

    public ValueList<string> Teams { get; init; } = [];

    public required IdentityOrigin Origin { get; init; }

    /// <summary>See <see cref="IdentityRecord.Subject"/>. It must name the provider, too.</summary>
    public string Subject { get; init; } = "";

    /// <summary>The actor of the administrator who grants the access, or the name of the login provider.</summary>
    public required string IssuedBy { get; init; }

    /// <summary>That administrator's certificate, if any. Nothing is issued once it is revoked.</summary>
    public IdentityId IssuerId { get; init; }

    /// <summary>The expiry. An external CA may choose another.</summary>
    public required DateTimeOffset End { get; init; }

    /// <summary>The expiry of the issuer's own certificate, which the new one must not outlive.</summary>
    public DateTimeOffset LatestEnd { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>The client's address, for the audit trail.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Commits the record in place of the usual writer, for a login that uses up its proof in the same change.</summary>
    public Func<IdentityRecord, Task>? StoreAsync { get; init; }
}

/// <param name="Record">The record, without the metadata that the store adds.</param>
/// <param name="Response">The certificate, with the roots and the managers that its holder needs.</param>
internal sealed record IssuedIdentity(IdentityRecord Record, V1.IssueUserCertificateResponse Response);

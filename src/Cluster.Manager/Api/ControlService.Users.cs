using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Membership;
using Cluster.Manager.Authorization;
using Cluster.Manager.CertificateAuthority;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    private static readonly TimeSpan ShortestUserLifetime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestUserLifetime = TimeSpan.FromDays(3650);

    public override Task<IssueUserCertificateResponse> IssueUserCertificate(IssueUserCertificateRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            ClusterRecord cluster = ClusterOf(view);
            SigningRequest signing = SigningRequest.Read(request.CsrDer.Span).OrThrow();
            if (UserIdentity.CheckName(request.Name) is { } unfit) throw unfit.ToRpcException();
            Model.Certificates.UserRole role = request.Role switch
            {
                V1.UserRole.Reader => Model.Certificates.UserRole.Reader,
                V1.UserRole.Operator => Model.Certificates.UserRole.Operator,
                V1.UserRole.Administrator => Model.Certificates.UserRole.Administrator,
                _ => throw Replies.Refused(ErrorKind.Invalid, "role: reader, operator or administrator is required"),
            };
            TimeSpan lifetime = request.LifetimeTicks == 0 ? cluster.Spec.CertificateExpiry : new TimeSpan(request.LifetimeTicks);
            if (lifetime < ShortestUserLifetime || lifetime > LongestUserLifetime)
            {
                throw Replies.Refused(
                    ErrorKind.Invalid,
                    $"lifetime_ticks: {lifetime}; you can use {ShortestUserLifetime.TotalMinutes:0} minute to "
                        + $"{LongestUserLifetime.TotalDays:0} days");
            }

            Caller caller = authorizer.CallerOf(context);
            DateTimeOffset latest = caller.User is null ? DateTimeOffset.MaxValue : caller.CertificateEnd;
            DateTimeOffset end = timeProvider.GetUtcNow() + lifetime;
            if (request.LifetimeTicks == 0 && end > latest) end = latest;
            UserIdentity identity = new(cluster.Id, request.Name, role);
            ImmutableArray<byte> issued = (await signer.SignAsync(cluster, signing, identity, end, context.CancellationToken)).OrThrow();
            CheckEnd(issued, latest);
            IssueUserCertificateResponse response = new()
            {
                CertificateDer = issued.ToProto(),
                RootCertificateDer = cluster.Root.CertificateDer.ToProto(),
                NextRootCertificateDer = cluster.Rotation is { } rotation ? rotation.Target.CertificateDer.ToProto() : ByteString.Empty,
            };
            response.Managers.Add(ManagerAddresses.Of(view));
            return response;
        });

    /// <summary>
    /// Checks the expiry of the certificate as issued, since an external CA may choose the lifetime itself.
    /// </summary>
    private static void CheckEnd(ImmutableArray<byte> issuedDer, DateTimeOffset latest)
    {
        using X509Certificate2 issued = X509CertificateLoader.LoadCertificate(issuedDer.AsSpan());
        DateTimeOffset end = issued.NotAfter.ToUniversalTime();
        if (end <= latest) return;
        throw Replies.Refused(
            ErrorKind.PermissionDenied,
            $"lifetime_ticks: the certificate would be valid until {end:u}, but it cannot outlive your own, which expires at {latest:u}: "
            + "ask for a shorter lifetime, or issue it as root on a manager");
    }
}

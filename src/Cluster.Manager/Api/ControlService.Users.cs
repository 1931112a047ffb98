using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.Identities;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Store;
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
            bool isScoped = request.Stacks.Count > 0 || request.Grants.Count > 0;
            AccessScope? ofMember = request.Teams.Count > 0 ? AccessScope.Nothing : null;
            IdentityRequest identity = new()
            {
                Signing = signing,
                Name = request.Name,
                Role = role,
                Scope = isScoped ? AccessScope.Parse(request.Stacks, request.Grants).OrThrow() : ofMember,
                Teams = [.. request.Teams.Distinct(StringComparer.Ordinal)],
                Origin = IdentityOrigin.CertIssue,
                IssuedBy = caller.Actor,
                IssuerId = caller.Identity,
                End = end,
                LatestEnd = latest,
                Address = caller.Address,
            };
            return (await issuer.IssueAsync(identity, context.CancellationToken)).Response;
        });
}

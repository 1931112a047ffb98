using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Control.Identities;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Identities;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;
using RevokeTarget = Cluster.Api.V1.RevokeIdentitiesRequest.TargetOneofCase;
using UpdateTarget = Cluster.Api.V1.UpdateIdentitiesRequest.TargetOneofCase;

namespace Cluster.Manager.Identities;

/// <summary>The API that lists, changes and revokes identities.</summary>
internal sealed partial class IdentitiesService(
    ManagerEventLoop control,
    Authorizer authorizer,
    IdentityWriter writer,
    TimeProvider timeProvider
) : V1.Identities.IdentitiesBase
{
    private const int MaxListed = 1_000;
    private const int MaxPointedOut = 100;

    private ClusterTime Now => ClusterTime.FromUtc(timeProvider.GetUtcNow());

    public override Task<V1.ListIdentitiesResponse> ListIdentities(
        V1.ListIdentitiesRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            bool isFirstPage = request.AfterIdentityId.Length == 0;
            IdentityId after = isFirstPage
                ? default
                : new(ControlService.ReadId(request.AfterIdentityId, "after_identity_id"));
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            ClusterTime now = Now;
            ValueList<string> roots = IdentityRules.TrustedRootDigests(view);
            IEnumerable<IdentityRecord> records = view
                .Identities.SkipWhile(record => record.Id.CompareTo(after) <= 0)
                .Where(record => now <= (request.WithExpired ? record.KeptUntil : record.ExpiresAt));
            ListPage<IdentityRecord, V1.ListedIdentity> page = ListPage.Of(records, 0, MaxListed, Describe);
            return new V1.ListIdentitiesResponse
            {
                Identities = { page.Items },
                NextAfterIdentityId = page.HasMore ? page.Items[^1].Identity.Id : "",
                RevokedNames = { view.RevokedNames.Where(_ => isFirstPage).Select(static name => name.ToProto()) },
                IsRecorded = IdentityRules.AreRecorded(view),
                AcceptsUnrecorded = view.GetRevokedName(RevokedName.Everybody) is null,
            };

            V1.ListedIdentity Describe(IdentityRecord record) =>
                new()
                {
                    Identity = Show(view, record),
                    State = IdentityCodec.Encode(IdentityRules.StatusOf(view, record, now, roots)),
                    Revocation = IdentityRules.RevocationOf(view, record.Name, record)?.ToProto(),
                    IssuerRevoked = IdentityRules.IsIssuerRevoked(view, record),
                };
        });

    public override Task<V1.GetOwnIdentityResponse> GetOwnIdentity(
        V1.GetOwnIdentityRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            Caller caller = authorizer.CallerOf(context);
            IdentityRecord? record = view.GetIdentity(caller.Identity) ?? UnrecordedOf(caller);
            return new V1.GetOwnIdentityResponse
            {
                Actor = AuditCommands.NameOf(view, caller.Actor),
                Identity = record is null ? null : Show(view, record),
            };
        });

    public override Task<V1.RevokeIdentitiesResponse> RevokeIdentities(
        V1.RevokeIdentitiesRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            Func<WorkingTransaction, Result<bool>> command = request.TargetCase switch
            {
                RevokeTarget.Name => transaction =>
                    RevocationCommands.RevokeName(transaction, request.Name, request.Force),
                RevokeTarget.IdentityId => transaction => RevocationCommands.RevokeOne(transaction, request.IdentityId),
                RevokeTarget.All when request.All => RevocationCommands.RevokeAll,
                _ => throw Replies.Refused(ErrorKind.Invalid, "target: name, identity_id or all is required"),
            };
            StoreSnapshot before = control.Committed.Current;
            await SubmitAsync(context, request.RequestId, RevocationCommands.RevokeRequest, command);
            return Compare(before, control.Committed.Current, request.Name);
        });

    public override Task<V1.UnblockLoginsResponse> UnblockLogins(
        V1.UnblockLoginsRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            await SubmitAsync(context, request.RequestId, RevocationCommands.UnblockRequest, transaction =>
                RevocationCommands.UnblockLogins(transaction, request.Name)
            );
            return new V1.UnblockLoginsResponse();
        });

    public override Task<V1.UpdateIdentitiesResponse> UpdateIdentities(
        V1.UpdateIdentitiesRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            ScopeUpdate update = UpdateOf(request.Add, request.Remove);
            Func<WorkingTransaction, Result<bool>> command = request.TargetCase switch
            {
                UpdateTarget.Name => transaction => update.ApplyToName(transaction, request.Name),
                UpdateTarget.IdentityId => transaction => update.ApplyToOne(transaction, request.IdentityId),
                _ => throw Replies.Refused(ErrorKind.Invalid, "target: name or identity_id is required"),
            };
            await SubmitAsync(context, request.RequestId, ScopeUpdate.Request, command);
            return new V1.UpdateIdentitiesResponse();
        });

    public override Task<V1.RecordIdentityResponse> RecordIdentity(
        V1.RecordIdentityRequest request,
        ServerCallContext context
    ) => writer.CommitAsync(request, context.CancellationToken);

    private static ScopeUpdate UpdateOf(V1.IdentityScope? added, V1.IdentityScope? removed) =>
        new()
        {
            AddedStacks = [.. added?.Stacks ?? []],
            AddedGrants = [.. added?.Grants ?? []],
            RemovedStacks = [.. removed?.Stacks ?? []],
            RemovedGrants = [.. removed?.Grants ?? []],
        };

    private static V1.StoredIdentity Show(StoreView view, IdentityRecord record) =>
        (record with { Scope = Control.Teams.TeamRights.ScopeOf(view, record) }).ToProto();

    private static IdentityRecord? UnrecordedOf(Caller caller)
    {
        if (caller.User is null || caller.Identity.IsNone)
        {
            return null;
        }

        return new IdentityRecord
        {
            Id = caller.Identity,
            Name = caller.User,
            Role = caller.Role,
            Origin = IdentityOrigin.Unrecorded,
            ExpiresAt = ClusterTime.FromUtc(caller.CertificateEnd),
        };
    }

    /// <summary>Describes the effect of a revocation.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="after">The state after it.</param>
    /// <param name="name">The revoked name, or empty.</param>
    private V1.RevokeIdentitiesResponse Compare(StoreSnapshot before, StoreSnapshot after, string name)
    {
        ClusterTime now = Now;
        IEnumerable<IdentityRecord> issued = IdentityRules
            .Valid(after, after.Identities, now)
            .Where(record => IdentityRules.IsIssuerRevoked(after, record))
            .Where(record => IdentityRules.IssuerOf(record) == name || !IdentityRules.IsIssuerRevoked(before, record));
        return new V1.RevokeIdentitiesResponse
        {
            Revoked = IdentityRules
                .Valid(before, before.Identities, now)
                .Count(record =>
                    IdentityRules.RevocationOf(after, record.Name, after.GetIdentity(record.Id) ?? record) is not null
                ),
            IssuedByRevoked = { issued.Take(MaxPointedOut).Select(record => Show(after, record)) },
        };
    }

    private async Task SubmitAsync(
        ServerCallContext context,
        string requestId,
        RequestKind<bool> kind,
        Func<WorkingTransaction, Result<bool>> command
    )
    {
        RequestId id = ControlService.ReadRequestId(requestId);
        string actor = authorizer.CallerOf(context).Actor;
        (await control.SubmitAsync(actor, id, kind, command, context.CancellationToken)).OrThrow();
    }
}

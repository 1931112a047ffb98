using Cluster.Model.Certificates;
using Cluster.Model.Identities;

namespace Cluster.Api.Codec;

/// <summary>Encodes the records of user certificates, their scopes and their revocations.</summary>
public static class IdentityCodec
{
    public static V1.StoredIdentity ToProto(this IdentityRecord model) =>
        new()
        {
            Id = model.Id.ToString(),
            Meta = model.Meta.ToProto(),
            Name = model.Name,
            Role = Encode(model.Role),
            Scope = model.Scope?.ToProto(),
            Teams = { model.Teams },
            Origin = Encode(model.Origin),
            Subject = model.Subject,
            IssuedBy = model.IssuedBy,
            IssuerId = model.IssuerId.ToString(),
            RootDigest = model.RootDigest,
            ExpiresAtTicks = model.ExpiresAt.Ticks,
            Revocation = model.Revocation?.ToProto(),
        };

    public static IdentityRecord ToModel(this V1.StoredIdentity proto) =>
        new()
        {
            Id = FieldReader.RequiredId<IdentityId>(proto.Id, "id"),
            Meta = proto.Meta?.ToModel() ?? default,
            Name = proto.Name,
            Role = Decode(proto.Role),
            Scope = proto.Scope?.ToModel(),
            Teams = FieldReader.Texts(proto.Teams),
            Origin = Decode(proto.Origin),
            Subject = proto.Subject,
            IssuedBy = proto.IssuedBy,
            IssuerId = FieldReader.OptionalId<IdentityId>(proto.IssuerId, "issuer_id"),
            RootDigest = proto.RootDigest,
            ExpiresAt = FieldReader.Time(proto.ExpiresAtTicks, "expires_at_ticks"),
            Revocation = proto.Revocation?.ToModel(),
        };

    public static V1.IdentityScope ToProto(this AccessScope model) =>
        new() { Stacks = { model.Stacks }, Grants = { model.Grants.Select(static grant => grant.ToString()) } };

    /// <summary>Does not validate the patterns: <see cref="AccessScope.Parse"/> reads what a user has sent.</summary>
    public static AccessScope ToModel(this V1.IdentityScope proto) =>
        new()
        {
            Stacks = FieldReader.Texts(proto.Stacks),
            Grants = FieldReader.List(proto.Grants, "grants", static text =>
                Grant.Split(text) ?? throw new CodecException("", "is not a grant that this version knows")
            ),
        };

    public static V1.StoredRevokedName ToProto(this RevokedName model) =>
        new()
        {
            Name = model.Name,
            Version = model.Version,
            Revocation = model.Revocation.ToProto(),
            BlocksLogins = model.BlocksLogins,
            Subjects = { model.Subjects },
        };

    public static RevokedName ToModel(this V1.StoredRevokedName proto) =>
        new()
        {
            Name = proto.Name,
            Version = proto.Version,
            Revocation = FieldReader.Required(proto.Revocation, "revocation", static one => one.ToModel()),
            BlocksLogins = proto.BlocksLogins,
            Subjects = FieldReader.Texts(proto.Subjects),
        };

    public static V1.IdentityRevocation ToProto(this Revocation model) =>
        new() { AtTicks = model.At.Ticks, By = model.By };

    public static Revocation ToModel(this V1.IdentityRevocation proto) =>
        new(FieldReader.Time(proto.AtTicks, "at_ticks"), proto.By);

    public static V1.IdentityState Encode(IdentityStatus status) =>
        status switch
        {
            IdentityStatus.Valid => V1.IdentityState.Valid,
            IdentityStatus.Expired => V1.IdentityState.Expired,
            IdentityStatus.Revoked => V1.IdentityState.Revoked,
            _ => V1.IdentityState.CaRotated,
        };

    public static IdentityStatus Decode(V1.IdentityState state) =>
        state switch
        {
            V1.IdentityState.Valid => IdentityStatus.Valid,
            V1.IdentityState.Expired => IdentityStatus.Expired,
            V1.IdentityState.Revoked => IdentityStatus.Revoked,
            V1.IdentityState.CaRotated => IdentityStatus.CaRotated,
            _ => throw new CodecException("state", "is not a state of an identity that this version knows"),
        };

    public static V1.UserRole Encode(UserRole role) =>
        role switch
        {
            UserRole.Administrator => V1.UserRole.Administrator,
            UserRole.Operator => V1.UserRole.Operator,
            _ => V1.UserRole.Reader,
        };

    public static UserRole Decode(V1.UserRole role) =>
        role switch
        {
            V1.UserRole.Reader => UserRole.Reader,
            V1.UserRole.Operator => UserRole.Operator,
            V1.UserRole.Administrator => UserRole.Administrator,
            _ => throw new CodecException("role", "reader, operator or administrator is required"),
        };

    private static V1.IdentitySource Encode(IdentityOrigin origin) =>
        origin switch
        {
            IdentityOrigin.CertIssue => V1.IdentitySource.CertIssue,
            IdentityOrigin.Oidc => V1.IdentitySource.Oidc,
            IdentityOrigin.CiToken => V1.IdentitySource.CiToken,
            IdentityOrigin.Link => V1.IdentitySource.Link,
            _ => V1.IdentitySource.Unrecorded,
        };

    private static IdentityOrigin Decode(V1.IdentitySource origin) =>
        origin switch
        {
            V1.IdentitySource.CertIssue => IdentityOrigin.CertIssue,
            V1.IdentitySource.Unrecorded => IdentityOrigin.Unrecorded,
            V1.IdentitySource.Oidc => IdentityOrigin.Oidc,
            V1.IdentitySource.CiToken => IdentityOrigin.CiToken,
            V1.IdentitySource.Link => IdentityOrigin.Link,
            _ => throw new CodecException("origin", "is not an origin of identities that this version knows"),
        };
}

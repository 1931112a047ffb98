using Cluster.Model.Certificates;

namespace Cluster.Model.Identities;

/// <summary>The words by which lists and the audit trail describe identities.</summary>
public static class IdentityText
{
    /// <summary>Describes rights as an administrator gave them.</summary>
    public static string Of(AccessScope own, ValueList<string> teams) =>
        string.Join(
            ", ",
            teams.Select(static team => $"team:{team}").Append($"{own}").Where(static part => part.Length > 0)
        );

    public static string Of(UserRole role) =>
        role switch
        {
            UserRole.Administrator => "administrator",
            UserRole.Operator => "operator",
            _ => "reader",
        };

    public static string Of(IdentityOrigin origin) =>
        origin switch
        {
            IdentityOrigin.CertIssue => "cert issue",
            IdentityOrigin.Oidc => "OIDC",
            IdentityOrigin.CiToken => "CI token",
            IdentityOrigin.Link => "link",
            _ => "unrecorded",
        };

    public static string Of(IdentityStatus status) =>
        status switch
        {
            IdentityStatus.Valid => "valid",
            IdentityStatus.Expired => "expired",
            IdentityStatus.Revoked => "revoked",
            _ => "CA rotated",
        };
}

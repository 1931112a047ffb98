using Cluster.Api.V1;
using Cluster.Model.Audit;
using Cluster.Model.Identities;

namespace Cluster.Dashboard;

/// <summary>The queries and actions of the page Identities. The managers serve them to administrators only.</summary>
internal static class IdentitiesPage
{
    private const int MaxAuditEntries = 500;

    public static async Task<JsonNode> ListAsync(ClusterConnection daemon, string of, CancellationToken ct)
    {
        ListIdentitiesResponse list = await daemon.ListIdentitiesAsync(withExpired: false, ct);
        return new JsonObject
        {
            ["identities"] = new JsonArray([.. list.Identities.Select(Describe)]),
            ["blocked"] = new JsonArray([
                .. list.RevokedNames.Where(static name => name.BlocksLogins).Select(Describe),
            ]),
            ["acceptsUnrecorded"] = list.AcceptsUnrecorded,
        };
    }

    /// <summary>Returns the newest entries of the audit trail, newest first.</summary>
    /// <param name="daemon">The connection.</param>
    /// <param name="of">A kind of entry, a colon, and a user name. Each may be empty, for all.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<JsonNode> ReadAuditAsync(ClusterConnection daemon, string of, CancellationToken ct)
    {
        string[] parts = of.Split(':', 2);
        ListAuditEventsRequest request = new() { Tail = MaxAuditEntries };
        if (parts[0].Length > 0)
        {
            AuditKind kind = AuditText.KindOf(parts[0])
                ?? throw new PageError("the page asked for an unknown kind of entry: reload it");
            request.Kinds.Add(AuditCodec.Encode(kind));
        }

        if (parts is [_, { Length: > 0 } user])
        {
            request.Users.Add(user);
        }

        List<AuditEntry> entries = await daemon.ListAuditAsync(request, ct);
        return new JsonObject
        {
            ["entries"] = new JsonArray([.. entries.Select(Describe).Reverse()]),
            ["hasMore"] = entries.Count >= MaxAuditEntries,
        };
    }

    /// <summary>Revokes the certificate with the given id, or else all of the given name.</summary>
    public static async Task<JsonNode> RevokeAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        RevokeIdentitiesRequest request = given.ContainsKey("id")
            ? new() { IdentityId = PageActions.Get(given, "id") }
            : new() { Name = PageActions.Get(given, "name") };
        await daemon.RevokeAsync(request, ct);
        return new JsonObject();
    }

    public static async Task<JsonNode> UnblockAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        await daemon.UnblockLoginsAsync(PageActions.Get(given, "name"), ct);
        return new JsonObject();
    }

    private static JsonObject Describe(ListedIdentity listed)
    {
        IdentityRecord record = listed.Identity.ToModel();
        return new JsonObject
        {
            ["id"] = record.Id.ToString(),
            ["name"] = record.Name,
            ["role"] = IdentityText.Of(record.Role),
            ["scope"] = record.Scope?.ToString(),
            ["origin"] = IdentityText.Of(record.Origin),
            ["issuer"] = record.IssuedBy,
            ["isIssuerRevoked"] = listed.IssuerRevoked,
            ["expiresAt"] = ObjectJson.Milliseconds(record.ExpiresAt),
            ["status"] = IdentityText.Of(IdentityCodec.Decode(listed.State)),
        };
    }

    private static JsonObject Describe(StoredRevokedName revoked) =>
        new()
        {
            ["name"] = revoked.Name,
            ["at"] = ObjectJson.Milliseconds(revoked.Revocation.AtTicks),
            ["by"] = revoked.Revocation.By,
        };

    private static JsonObject Describe(AuditEntry entry) =>
        new()
        {
            ["id"] = entry.Id.ToString(),
            ["at"] = ObjectJson.Milliseconds(entry.At),
            ["by"] = entry.Actor,
            ["address"] = entry.Address,
            ["kind"] = AuditText.Of(entry.Kind),
            ["action"] = entry.Action,
            ["target"] = entry.Target,
            ["detail"] = entry.Detail,
            ["count"] = entry.Count,
        };
}

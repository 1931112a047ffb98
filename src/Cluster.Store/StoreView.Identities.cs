using Cluster.Model.Audit;
using Cluster.Model.Identities;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for identities and the audit trail.</summary>
public abstract partial class StoreView
{
    private static readonly IdentityId LastIdentity = new(UInt128.MaxValue);
    private static readonly AuditEntryId LastAuditEntry = new(UInt128.MaxValue);

    public IEnumerable<IdentityRecord> Identities => Rows(IdentityRows.Kind).All;

    /// <summary>The one that expires first comes first.</summary>
    public IEnumerable<IdentityRecord> IdentitiesByExpiry => Index(IdentityRows.ByExpiry).All;

    /// <summary>In the order of <see cref="IdentityRecord.KeptUntil"/>.</summary>
    public IEnumerable<IdentityRecord> IdentitiesByKeptUntil => Index(IdentityRows.ByKeptUntil).All;

    public IEnumerable<RevokedName> RevokedNames => Rows(RevokedNameRows.Kind).All;

    /// <summary>In the order of their names.</summary>
    public IEnumerable<TeamRecord> Teams => Rows(TeamRows.Kind).All;

    /// <summary>The teams that administrators have created.</summary>
    public IEnumerable<TeamRecord> SharedTeams =>
        Index(TeamRows.ByPersonal).All.TakeWhile(static team => !team.IsPersonal);

    /// <summary>Oldest first.</summary>
    public IEnumerable<AuditEntry> AuditEntries => Index(AuditRows.ByTime).All;

    public IdentityRecord? GetIdentity(IdentityId id) => Rows(IdentityRows.Kind).Get(id);

    /// <summary>Returns the identities of a name that expire at or after a time, in the order of their expiry.</summary>
    public IEnumerable<IdentityRecord> IdentitiesOf(string name, ClusterTime expiringFrom = default) =>
        Index(IdentityRows.ByName)
            .Range(new(new(name), new(expiringFrom, default)), new(new(name), new(ClusterTime.MaxValue, LastIdentity)));

    public RevokedName? GetRevokedName(string name) => Rows(RevokedNameRows.Kind).Get(new RevokedNameKey(name));

    public TeamRecord? GetTeam(string name) => Rows(TeamRows.Kind).Get(new TeamKey(name));

    public IEnumerable<NameOwner> NameOwners => Rows(NameOwnerRows.Kind).All;

    public NameOwner? GetNameOwner(GrantKind kind, string name) =>
        Rows(NameOwnerRows.Kind).Get(OwnedName.Of(kind, name));

    public AuditEntry? GetAuditEntry(AuditEntryId id) => Rows(AuditRows.Kind).Get(id);

    /// <summary>Oldest first.</summary>
    public IEnumerable<AuditEntry> AuditEntriesOf(AuditQuota quota) =>
        Index(AuditRows.ByQuota)
            .Range(new((int)quota, default), new((int)quota, new(ClusterTime.MaxValue, LastAuditEntry)));

    public int CountAuditEntries(AuditQuota quota) => Index(AuditRows.CountByQuota).Of((int)quota);
}

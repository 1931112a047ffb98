using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Audit;

/// <summary>
/// One entry of the audit trail. It has names and no references, so it outlives what it describes. Stored from
/// <see cref="FeatureLevels.Third"/> on.
/// </summary>
public sealed record AuditEntry
{
    /// <summary>The actor of a caller without a valid certificate.</summary>
    public const string Anonymous = "anonymous";

    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(90);

    public required AuditEntryId Id { get; init; }

    public ClusterTime At { get; init; }

    public AuditKind Kind { get; init; }

    /// <summary><c>user:NAME</c>, <c>local:NODE_NAME</c>, <c>node:NODE_NAME</c> or <see cref="Anonymous"/>.</summary>
    public string Actor { get; init; } = "";

    /// <summary>The client's IP address, or empty.</summary>
    public string Address { get; init; } = "";

    /// <summary>Such as <c>service.update</c> or <c>exec</c>.</summary>
    public string Action { get; init; } = "";

    /// <summary>Such as <c>service web</c>.</summary>
    public string Target { get; init; } = "";

    public string Detail { get; init; } = "";

    /// <summary>How often it happened between <see cref="At"/> and <see cref="LastAt"/>.</summary>
    public long Count { get; init; } = 1;

    public ClusterTime LastAt { get; init; }

    /// <summary>Each quota is filled separately, so a flood of one kind cannot push out the others.</summary>
    public AuditQuota Quota =>
        Kind switch
        {
            _ when Actor == Anonymous => AuditQuota.Anonymous,
            AuditKind.Change => AuditQuota.Changes,
            AuditKind.Exec => AuditQuota.Execs,
            AuditKind.Identity => AuditQuota.Identities,
            AuditKind.Login => AuditQuota.Logins,
            _ => AuditQuota.Denials,
        };

    /// <summary>Returns the number of entries that are kept.</summary>
    public static int LimitOf(AuditQuota quota) =>
        quota switch
        {
            AuditQuota.Changes or AuditQuota.Execs => 10_000,
            AuditQuota.Identities or AuditQuota.Logins => 5_000,
            AuditQuota.Denials => 2_000,
            _ => 200,
        };

    /// <summary>Adds the repetitions of an entry with the same id.</summary>
    public AuditEntry Merge(AuditEntry repeated) =>
        this with
        {
            Count = Count + repeated.Count,
            LastAt = repeated.LastAt > LastAt ? repeated.LastAt : LastAt,
        };
}

public enum AuditKind
{
    /// <summary>A change of a service, stack, secret, node or other object.</summary>
    Change,

    /// <summary>Access to a container or to the data of a volume.</summary>
    Exec,

    /// <summary>An identity was issued, changed or revoked.</summary>
    Identity,
    Login,
    Denied,
}

public enum AuditQuota
{
    Changes,
    Execs,
    Identities,
    Logins,
    Denials,
    Anonymous,
}

/// <summary>Identifies an entry of the audit trail. Repetitions that are merged have the same id.</summary>
[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct AuditEntryId(UInt128 Value) : ITypedId<AuditEntryId>
{
    public bool IsNone => Value == UInt128.Zero;

    public static AuditEntryId From(UInt128 value) => new(value);

    public int CompareTo(AuditEntryId other) => Value.CompareTo(other.Value);

    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

namespace Cluster.Model.Objects;

/// <summary>
/// An earlier state of a service or stack, kept for inspection and rollback. The current state is in the object's own
/// record.
/// </summary>
public sealed record Revision
{
    public required RevisionKey Key { get; init; }

    /// <summary>The time at which this revision took effect.</summary>
    public ClusterTime At { get; init; }

    /// <summary>The caller that created this revision, named as in the log.</summary>
    public string By { get; init; } = "";

    /// <summary>See <see cref="RevisionStamp.NodeName"/>.</summary>
    public string NodeName { get; init; } = "";

    /// <summary>The service, or all services of the stack.</summary>
    public required ValueList<ServiceSpec> Services { get; init; }

    /// <summary>The stack's networks.</summary>
    public ValueList<NetworkSpec> Networks { get; init; } = [];

    /// <summary>The stack's secrets and configs.</summary>
    public ValueList<SecretId> Secrets { get; init; } = [];

    /// <summary>
    /// What the requests or a failed dependency had to say against the update to this revision; otherwise empty. Stored
    /// since <see cref="FeatureLevels.Second"/>.
    /// </summary>
    public string Outcome { get; init; } = "";

    /// <summary>See <see cref="StackRecord.Release"/>. Null for a service.</summary>
    public StackRelease? Release { get; init; }

    /// <summary>See <see cref="StackRecord.Declared"/>. Null for a service.</summary>
    public DeclaredObjects? Declared { get; init; }
}

/// <param name="Owner">The id of the service or stack.</param>
/// <param name="Number">The revision number, starting at 1.</param>
public readonly record struct RevisionKey(UInt128 Owner, int Number) : IComparable<RevisionKey>
{
    public int CompareTo(RevisionKey other)
    {
        int order = Owner.CompareTo(other.Owner);
        return order == 0 ? Number.CompareTo(other.Number) : order;
    }
}

/// <summary>The number, time and author of an object's current revision.</summary>
/// <param name="Number">The revision number, starting at 1.</param>
/// <param name="By">The caller, named as in the log.</param>
public sealed record RevisionStamp(int Number, ClusterTime At, string By)
{
    /// <summary>The stamp of objects created before revisions were tracked.</summary>
    public static readonly RevisionStamp None = new(1, default, "");

    /// <summary>The name of the node in <see cref="By"/>, if any. Stored since <see cref="FeatureLevels.Third"/>.</summary>
    public string NodeName { get; init; } = "";
}

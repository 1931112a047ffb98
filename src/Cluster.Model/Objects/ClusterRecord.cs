using System.Collections.Immutable;
using Cluster.Model.Encryption;
using Cluster.Model.Routes;

namespace Cluster.Model.Objects;

/// <summary>The cluster's own record. Exactly one exists.</summary>
public sealed record ClusterRecord
{
    public required ClusterId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public ClusterSpec Spec { get; init; } = new();

    public required RootAuthority Root { get; init; }

    public required JoinSecrets JoinSecrets { get; init; }

    /// <summary>The state that <see cref="ClusterSpec.Autolock"/> requests. Each manager applies it locally.</summary>
    public ClusterLock Lock { get; init; } = ClusterLock.Open;

    /// <summary>Set during a root CA rotation.</summary>
    public RootRotation? Rotation { get; init; }

    /// <summary>
    /// The last few roots, oldest first. Their cross-signatures let a node that missed rotations chain to the current
    /// root.
    /// </summary>
    public ValueList<FormerRoot> FormerRoots { get; init; } = [];

    /// <summary>Incremented at the start and at the end of each rotation.</summary>
    public ulong RootGeneration { get; init; }

    /// <summary>Sorted by name.</summary>
    public ValueList<Registry> Registries { get; init; } = [];

    public RouteSettings Routes { get; init; } = RouteSettings.Default;

    public Login.LoginSettings Logins { get; init; } = Login.LoginSettings.None;

    /// <summary>The keys that decrypt secrets, newest last. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
    public ValueList<SecretIdentity> SecretIdentities { get; init; } = [];

    /// <summary>Follows <see cref="ClusterSpec.EncryptsTraffic"/>, one stage at a time.</summary>
    public EncryptionStage Encryption { get; init; }

    /// <summary>The incarnation in which a user last changed <see cref="ClusterSpec.EncryptsTraffic"/>, or 0.</summary>
    public ulong EncryptionSetIn { get; init; }

    /// <summary>Whether a node must be able to use WireGuard.</summary>
    public bool NeedsWireGuard => Spec.EncryptsTraffic || Encryption != EncryptionStage.Off;

    /// <summary>The level that all managers can read; see <see cref="FeatureLevels"/>.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.First;
}

/// <summary>The secret halves of the join tokens, one for each role. Never printed.</summary>
public sealed record JoinSecrets(UInt128 Worker, UInt128 Manager)
{
    public override string ToString() => "***";
}

/// <summary>
/// The autolock state: whether managers seal their keys with the cluster's unlock key, and that key. Never printed.
/// </summary>
/// <param name="Generation">Increases with every change, so that a lagging manager never reverts. 0 if it was never
/// changed.</param>
/// <param name="UnlockKey">32 bytes, or empty if autolock is off.</param>
public sealed record ClusterLock(ulong Generation, ImmutableArray<byte> UnlockKey)
{
    public static readonly ClusterLock Open = new(0, []);

    public bool IsLocked => !UnlockKey.IsDefaultOrEmpty;

    public bool Equals(ClusterLock? other) =>
        other is not null && Generation == other.Generation && UnlockKey.AsSpan().SequenceEqual(other.UnlockKey.AsSpan());

    public override int GetHashCode() => Generation.GetHashCode();

    public override string ToString() => "***";
}

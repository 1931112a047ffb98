using System.Collections.Immutable;
using Cluster.Control.CertificateAuthority;
using Cluster.Control.Encryption;
using Cluster.Control.Volumes;
using Cluster.Model.Encryption;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>Commands that initialize a cluster and change its cluster-wide settings.</summary>
public static class ClusterCommands
{
    public static readonly RequestKind<ClusterRecord> UpdateRequest = new(
        "cluster.update", cluster => cluster.Id.Value, (view, _) => view.Cluster is { } cluster ? cluster : NoCluster);

    public static readonly RequestKind<ClusterRecord> RotateJoinTokenRequest = UpdateRequest with { Operation = "cluster.rotate-join-token" };

    public static readonly RequestKind<ClusterRecord> RotateUnlockKeyRequest = UpdateRequest with { Operation = "cluster.rotate-unlock-key" };

    internal static ClusterError NoCluster => ClusterError.FailedPrecondition("there is no cluster here yet");

    public static ClusterError NotLocked =>
        ClusterError.FailedPrecondition("there is no unlock key, because autolock is off: 'cluster node update --autolock=true' turns it on");

    /// <summary>
    /// Writes the cluster and its first manager. Repeating it with the same ids changes nothing, so a crash during init
    /// is harmless.
    /// </summary>
    public static Result<ClusterRecord> Init(WorkingTransaction transaction, ClusterInit init)
    {
        if (transaction.Cluster is { } present)
        {
            return present.Id == init.ClusterId && transaction.GetNode(init.NodeId) is not null
                ? present
                : ClusterError.AlreadyExists($"this node is already part of cluster {present.Id}");
        }

        if (ClusterSpecValidator.Validate(init.Spec) is { } error) return error;
        transaction.Put(new ClusterRecord
        {
            Id = init.ClusterId,
            Spec = init.Spec,
            Root = init.Root,
            JoinSecrets = init.JoinSecrets,
            Lock = init.Lock,
            Encryption = init.Spec.EncryptsTraffic ? EncryptionStage.Required : EncryptionStage.Off,
            SecretIdentities = init is { SecretIdentity: { } identity, Manager.FeatureLevel: >= FeatureLevels.Third } ? [identity] : [],
            FeatureLevel = init.Manager.FeatureLevel,
        });
        transaction.Put(new NodeRecord
        {
            Id = init.NodeId,
            Spec = init.NodeSpec with { Role = NodeRole.Manager },
            Description = init.Description,
            Status = new NodeStatus { State = NodeState.Unknown, Message = "no heartbeat yet", Since = transaction.Now },
            Certificate = new NodeCertificate(
                init.PublicKeyDigest, init.CertificateDer, NodeRole.Manager, RootAuthority.DigestOf(init.Root.CertificateDer)),
            Manager = init.Manager,
        });
        return transaction.Cluster!;
    }

    /// <summary>Changes the settings.</summary>
    /// <param name="version">The version of the cluster record on which the new settings are based.</param>
    /// <param name="unlockKey">A random key, which becomes the unlock key when autolock is switched on.</param>
    public static Result<ClusterRecord> Update(WorkingTransaction transaction, ulong version, ClusterSpec spec, ImmutableArray<byte> unlockKey)
    {
        if (transaction.Cluster is not { } cluster) return NoCluster;
        if (cluster.Meta.Version != version) return ServiceCommands.OutOfSequence("cluster", cluster.Id.ToString(), cluster.Meta.Version, version);
        if (ClusterSpecValidator.Validate(spec) is { } error) return error;
        if (spec.Overlays != cluster.Spec.Overlays)
            return ClusterError.FailedPrecondition(
                "overlays: address pools and data path port are set when the cluster is created, and cannot change");
        if (RootRotationCommands.CheckSigner(RootChain.Issuing(cluster), spec) is { } unsigned) return unsigned;
        if (spec == cluster.Spec) return cluster;
        if (spec.AutoRebalance > 0 && cluster.FeatureLevel < FeatureLevels.Second) return RebalanceCommands.TooOld;
        if (spec.VolumeCopies != default && cluster.FeatureLevel < FeatureLevels.Second) return VolumeCommands.TooOld;
        if ((spec.SnapshotInterval != 0 || spec.TrailingLogEntries != 0) && cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("the settings of Raft snapshots cannot be changed");
        if (spec.VolumeFailoverTimeout != TimeSpan.Zero && cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("the volume failover timeout cannot change");
        if (spec.ProblemLimits != default && cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("the thresholds of problems cannot change");
        if (spec.LogRetention != default && cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("the log retention cannot change");
        if (spec.Production && cluster.FeatureLevel < FeatureLevels.Fourth) return FeatureLevels.TooLow("--production cannot be used");
        if (EncryptionChecks.CheckUpdate(transaction, cluster, spec) is { } unable) return unable;
        if (spec.Restore is not null && cluster.Spec.Restore is null)
            return ClusterError.FailedPrecondition("restore: only 'cluster backup restore --from' starts a restore");
        if (spec.Restore is { HasData: true } restore && cluster.Spec.Restore is { HasData: false })
            Backups.RestoredRevisions.Rewrite(transaction, restore);
        ClusterLock present = cluster.Lock;
        if (spec.Autolock != cluster.Spec.Autolock) present = new ClusterLock(present.Generation + 1, spec.Autolock ? unlockKey : []);
        if (spec.EncryptsTraffic != cluster.Spec.EncryptsTraffic) cluster = cluster with { EncryptionSetIn = transaction.Incarnation };
        transaction.Put(cluster with { Spec = spec, Lock = present });
        return transaction.Cluster!;
    }

    /// <summary>
    /// Running managers switch to the new key. A manager that is down is unlocked with the old key and switches
    /// afterwards.
    /// </summary>
    public static Result<ClusterRecord> RotateUnlockKey(WorkingTransaction transaction, ImmutableArray<byte> unlockKey)
    {
        if (transaction.Cluster is not { } cluster) return NoCluster;
        if (!cluster.Lock.IsLocked) return NotLocked;
        transaction.Put(cluster with { Lock = new ClusterLock(cluster.Lock.Generation + 1, unlockKey) });
        return transaction.Cluster!;
    }

    /// <summary>Invalidates the role's previous join token.</summary>
    public static Result<ClusterRecord> RotateJoinToken(WorkingTransaction transaction, NodeRole role, UInt128 secret)
    {
        if (transaction.Cluster is not { } cluster) return NoCluster;
        JoinSecrets secrets = cluster.JoinSecrets;
        transaction.Put(
            cluster with { JoinSecrets = role == NodeRole.Manager ? secrets with { Manager = secret } : secrets with { Worker = secret } });
        return transaction.Cluster!;
    }
}

/// <summary>
/// The data that <c>node init</c> creates for a new cluster: identity, root CA, secrets, and the first manager with its
/// certificate.
/// </summary>
public sealed record ClusterInit
{
    public required ClusterId ClusterId { get; init; }

    public ClusterSpec Spec { get; init; } = new();

    public required RootAuthority Root { get; init; }

    public required JoinSecrets JoinSecrets { get; init; }

    public ClusterLock Lock { get; init; } = ClusterLock.Open;

    /// <summary>The key of encrypted secrets. If null, it is created on first use.</summary>
    public SecretIdentity? SecretIdentity { get; init; }

    public required NodeId NodeId { get; init; }

    /// <summary>SHA-256 of the first manager's SubjectPublicKeyInfo; see <see cref="CertificateAuthority.PublicKeyDigest"/>.</summary>
    public required ImmutableArray<byte> PublicKeyDigest { get; init; }

    public required ImmutableArray<byte> CertificateDer { get; init; }

    public NodeSpec NodeSpec { get; init; } = new();

    public NodeDescription Description { get; init; } = new();

    public required ManagerInfo Manager { get; init; }
}

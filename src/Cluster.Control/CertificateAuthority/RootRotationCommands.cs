using System.Collections.Immutable;
using Cluster.Control.Api;
using Cluster.Model.Validation;

namespace Cluster.Control.CertificateAuthority;

/// <summary>
/// Rotates the cluster's root CA. A command starts the rotation with keys and signatures created outside the
/// transaction. <see cref="RootRotationLoop"/> finishes it from the records alone, on whichever manager leads by then.
/// </summary>
public static class RootRotationCommands
{
    /// <summary>The number of rotations that an offline node can miss and still rejoin.</summary>
    public const int MaxFormerRoots = 3;

    public static readonly RequestKind<ClusterRecord> BeginRequest = ClusterCommands.UpdateRequest with { Operation = "cluster.rotate-root" };

    /// <summary>
    /// Starts a rotation, after which the target root issues certificates. A rotation in progress is abandoned, and its
    /// target is no longer trusted.
    /// </summary>
    /// <param name="presentRootDer">The root that has cross-signed the target.</param>
    /// <param name="change">Other changes to the cluster's settings, applied together with the rotation.</param>
    public static Result<ClusterRecord> Begin(
        WorkingTransaction transaction, ImmutableArray<byte> presentRootDer, RootRotation rotation, Func<ClusterSpec, ClusterSpec> change)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (!cluster.Root.CertificateDer.AsSpan().SequenceEqual(presentRootDer.AsSpan()))
        {
            return new ClusterError(
                ErrorKind.OutOfSequence, "the root CA changed in the meantime: check it ('cluster node ca'), then try again");
        }

        ClusterSpec spec = change(cluster.Spec);
        if (ClusterSpecValidator.Validate(spec) is { } error) return error;
        if (CheckSigner(rotation.Target, spec) is { } unsigned) return unsigned;
        transaction.Put(cluster with { Spec = spec, Rotation = rotation, RootGeneration = cluster.RootGeneration + 1 });
        return transaction.Cluster!;
    }

    /// <summary>Returns null if the root's key is present or an external CA signs for it.</summary>
    public static ClusterError? CheckSigner(RootAuthority root, ClusterSpec spec) =>
        root.HasKey || spec.ExternalAuthorities.Any(authority => authority.SignsFor(root.CertificateDer))
            ? null
            : ClusterError.Invalid("the root's key is missing, and no external CA signs for it: give its key, or an external CA");

    /// <summary>
    /// Makes the target the root. The previous root is no longer trusted; its key and the join tokens that name it are
    /// discarded.
    /// </summary>
    public static ClusterRecord Finish(ClusterRecord cluster)
    {
        if (cluster.Rotation is not { } rotation) return cluster;
        FormerRoot former = new(cluster.Root.CertificateDer, rotation.CrossSignedDer);
        return cluster with
        {
            Root = rotation.Target,
            JoinSecrets = rotation.JoinSecrets,
            FormerRoots = cluster.FormerRoots.Items.Add(former).TakeLast(MaxFormerRoots).ToValueList(),
            Rotation = null,
            RootGeneration = cluster.RootGeneration + 1,
        };
    }

    /// <summary>
    /// Whether the rotation waits for the node: for a worker while it is up, and for a manager always. Managers must
    /// trust each other before anything can be committed, so a manager left behind could not be repaired when it is
    /// needed for a quorum.
    /// </summary>
    public static bool IsAwaited(NodeRecord node) => node.Manager is not null || node.Status.State is NodeState.Ready or NodeState.Disconnected;

    public static bool HasCertificateOf(NodeRecord node, ImmutableArray<byte> rootDigest) =>
        node.Certificate.IssuerDigest.AsSpan().SequenceEqual(rootDigest.AsSpan());
}

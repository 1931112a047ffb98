using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Certificates;

/// <summary>
/// The identity in a node certificate. As in Swarm, the subject carries it: CN is the node id, OU the role, O the
/// cluster id. Reading it does not authenticate the node: <see cref="ClusterTrust"/> verifies the chain.
/// </summary>
public sealed record CertificateIdentity(ClusterId ClusterId, NodeId NodeId, NodeRole Role)
{
    public const string ManagerUnit = "cluster-manager";
    public const string WorkerUnit = "cluster-worker";

    public static string UnitOf(NodeRole role) => role == NodeRole.Manager ? ManagerUnit : WorkerUnit;

    public X500DistinguishedName ToSubject() => CertificateSubject.Of(ClusterId, UnitOf(Role), NodeId.ToString());

    /// <summary>
    /// Returns null if this is not a node certificate: a subject field is missing, duplicated or malformed.
    /// </summary>
    public static CertificateIdentity? TryRead(X509Certificate2 certificate)
    {
        if (CertificateSubject.TryRead(certificate) is not { } subject) return null;
        NodeRole? role = subject.Unit switch { ManagerUnit => NodeRole.Manager, WorkerUnit => NodeRole.Worker, _ => null };
        return role is not null && NodeId.TryParse(subject.Name, out NodeId node) && !node.IsNone
            ? new CertificateIdentity(subject.ClusterId, node, role.Value)
            : null;
    }
}

/// <summary>
/// The identity that the cluster's records assign to a node. A node whose identity differs renews its certificate, and
/// the response tells it the new identity.
/// </summary>
public sealed record DesiredIdentity(NodeRole Role)
{
    /// <summary>The digest of the roots that the node should trust. Empty if the manager does not report it.</summary>
    public ImmutableArray<byte> RootsDigest { get; init; } = [];

    /// <summary>
    /// The Raft member id in the node's record. 0 if there is none; null if the manager does not report it.
    /// </summary>
    public ulong? RaftMemberId { get; init; }

    /// <summary>The cluster's incarnation. 0 if the manager does not report it.</summary>
    public ulong Incarnation { get; init; }
}

using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Volumes;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Control.CertificateAuthority;

/// <summary>
/// Admits nodes and renews their certificates. One key identifies one node: joining again with the same key yields the
/// same node record and name. The role is that of the token whose secret was presented; both secrets are compared in
/// constant time.
/// </summary>
public static class NodeAdmission
{
    public static Result<NodeRecord> Admit(WorkingTransaction transaction, AdmissionRequest request, ICertificateIssuer issuer, IIdSource ids)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (RoleOf(cluster.JoinSecrets, request.TokenSecret) is not { } role)
        {
            return new ClusterError(
                ErrorKind.PermissionDenied, "the join token is invalid or was rotated; get the current one on a manager: cluster node join-token");
        }

        ReadOnlySpan<byte> key = request.SubjectPublicKeyInfoDer.Span;
        ImmutableArray<byte> digest = PublicKeyDigest.Of(key);
        if (transaction.FindNodeByPublicKey(digest.AsSpan()) is { } known)
        {
            NodeRole present = ManagerCommands.RoleOf(known);
            return present == role
                ? Certify(transaction, cluster, known, key, digest, issuer)
                : ClusterError.FailedPrecondition($"this node is already in the cluster as a {Name(present)}; the token is for a {Name(role)}");
        }

        if ((NodeStatusUpdates.Check(request.Description, request.Address) ?? CheckAddress(transaction, request.Address)) is { } unfit) return unfit;
        if (Encryption.EncryptionChecks.CheckAgent(transaction, request.Description) is { } tooOld) return tooOld;
        NodeSpec spec = new() { Name = request.Description.Hostname, Role = role, Availability = request.Availability };
        if (NodeSpecValidator.Validate(spec) is { } error) return error;
        if (NodeNames.HolderOf(transaction, spec.Name) is { } holder) return NodeNames.TakenAtJoin(holder);
        NodeId id = new(ids.Next());
        Result<NodeCertificate> certificate = Issue(cluster, key, digest, id, role, issuer);
        if (certificate.Error is { } stale) return stale;
        VolumeClaims.GiveBack(transaction, spec.Name, id);
        NodeNames.Vacate(transaction, spec.Name);
        transaction.Put(new NodeRecord
        {
            Id = id,
            Spec = spec,
            Description = NodeStatusUpdates.BeforeFirstSession(request.Description),
            Status = new NodeStatus
            {
                State = NodeState.Unknown,
                Message = "joined, no heartbeat yet",
                Address = request.Address,
                Since = transaction.Now,
            },
            Certificate = certificate.Value,
        });
        return transaction.GetNode(id)!;
    }

    /// <summary>
    /// Issues a new certificate to a node that has authenticated with its current one. The key may be new.
    /// </summary>
    /// <param name="subjectPublicKeyInfoDer">The key that the caller has proved to hold.</param>
    /// <param name="isOutdated">Whether the caller's certificate has expired or is from a former root. Then only the
    /// key in the node record identifies the caller, so the key must not change.</param>
    public static Result<NodeRecord> Renew(
        WorkingTransaction transaction, NodeId caller, ReadOnlySpan<byte> subjectPublicKeyInfoDer, ICertificateIssuer issuer, bool isOutdated = false)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (transaction.GetNode(caller) is not { } node) return Removed(caller);
        ImmutableArray<byte> digest = PublicKeyDigest.Of(subjectPublicKeyInfoDer);
        if (isOutdated && !node.Certificate.PublicKeyDigest.AsSpan().SequenceEqual(digest.AsSpan()))
        {
            return new ClusterError(
                ErrorKind.PermissionDenied,
                $"a certificate that has expired, or is from a former root, can be renewed only with the key registered for node {caller}");
        }

        if (transaction.FindNodeByPublicKey(digest.AsSpan()) is { } holder && holder.Id != caller)
        {
            return new ClusterError(ErrorKind.PermissionDenied, $"the key belongs to another node ({holder.Id})");
        }

        return Certify(transaction, cluster, node, subjectPublicKeyInfoDer, digest, issuer);
    }

    /// <summary>The error for a node whose record was deleted, regardless of its certificate.</summary>
    public static ClusterError Removed(NodeId node) => new(
        ErrorKind.PermissionDenied,
        $"node {node} was removed from the cluster; to bring it back: cluster node leave, then cluster node join with a token");

    /// <summary>Tasks never get a node's address, but a node may join with an address that a task has.</summary>
    private static ClusterError? CheckAddress(StoreView view, string text)
    {
        if (!NetworkAddress.TryParse(text, out NetworkAddress address)
            || view.GetAddressClaim(new AttachedAddress(NetworkRecord.IngressId, address)) is not { } claim) return null;
        string service = view.GetTask(new TaskId(claim.Owner)) is { } task ? view.GetService(task.ServiceId)?.Spec.Name ?? "" : "";
        return ClusterError.FailedPrecondition(
            $"this node's address {address} is used by a task of service {service} on network {NetworkRecord.IngressName}, so other nodes could not "
                + $"reach it: 'cluster service update --force {service}' gives the tasks new addresses");
    }

    private static Result<NodeRecord> Certify(
        WorkingTransaction transaction, ClusterRecord cluster, NodeRecord node, ReadOnlySpan<byte> key, ImmutableArray<byte> digest,
        ICertificateIssuer issuer)
    {
        Result<NodeCertificate> certificate = Issue(cluster, key, digest, node.Id, ManagerCommands.RoleOf(node), issuer);
        if (certificate.Error is { } stale) return stale;
        transaction.Put(node with { Certificate = certificate.Value });
        return transaction.GetNode(node.Id)!;
    }

    private static Result<NodeCertificate> Issue(
        ClusterRecord cluster, ReadOnlySpan<byte> key, ImmutableArray<byte> digest, NodeId node, NodeRole role, ICertificateIssuer issuer)
    {
        ImmutableArray<byte> certificate = issuer.Issue(key, node, role, cluster.Id);
        return certificate.IsEmpty
            ? new ClusterError(ErrorKind.OutOfSequence, "the cluster changed while the certificate was being signed: try again")
            : new NodeCertificate(digest, certificate, role, RootAuthority.DigestOf(RootChain.Issuing(cluster).CertificateDer));
    }

    private static NodeRole? RoleOf(JoinSecrets secrets, UInt128 given)
    {
        Span<byte> bytes = stackalloc byte[48];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, given);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[16..], secrets.Worker);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[32..], secrets.Manager);
        bool worker = CryptographicOperations.FixedTimeEquals(bytes[..16], bytes[16..32]);
        bool manager = CryptographicOperations.FixedTimeEquals(bytes[..16], bytes[32..]);
        return given == UInt128.Zero ? null : manager ? NodeRole.Manager : worker ? NodeRole.Worker : null;
    }

    private static string Name(NodeRole role) => role == NodeRole.Manager ? "manager" : "worker";
}

/// <summary>A node's request to join with a token.</summary>
public sealed record AdmissionRequest
{
    /// <summary>The public key in DER. The command's caller has verified that the node holds the private key.</summary>
    public required ReadOnlyMemory<byte> SubjectPublicKeyInfoDer { get; init; }

    /// <summary>The token's secret half.</summary>
    public required UInt128 TokenSecret { get; init; }

    public NodeAvailability Availability { get; init; } = NodeAvailability.Active;

    public NodeDescription Description { get; init; } = new();

    public string Address { get; init; } = "";

    public override string ToString() => $"admission of {Description.Hostname}";
}

/// <summary>
/// Signs node certificates with the cluster's root CA. Manager has the real implementation, and the simulator has one
/// without cryptography. It is called inside a transaction and must do no I/O, so the real one returns a certificate
/// that it signed earlier, in a dry run of the same command on a discarded transaction.
/// </summary>
public interface ICertificateIssuer
{
    /// <param name="subjectPublicKeyInfoDer">The key that the caller has proved to hold.</param>
    /// <returns>The certificate in DER, or empty if none matches because the request has changed meanwhile.</returns>
    ImmutableArray<byte> Issue(ReadOnlySpan<byte> subjectPublicKeyInfoDer, NodeId node, NodeRole role, ClusterId cluster);
}

/// <summary>Computes the digest by which a node record is looked up from its public key.</summary>
public static class PublicKeyDigest
{
    /// <summary>SHA-256 of the SubjectPublicKeyInfo, DER.</summary>
    public static ImmutableArray<byte> Of(ReadOnlySpan<byte> subjectPublicKeyInfoDer) => [.. SHA256.HashData(subjectPublicKeyInfoDer)];
}

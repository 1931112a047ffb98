using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Control.Api;
using Cluster.Control.Identities;
using Cluster.Manager.Audit;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.Identities;
using Cluster.Model.Audit;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Rpc.Server;
using Cluster.Store;
using Cluster.Store.Sequencing;
using Grpc.Core;
using Access = Cluster.Api.V1.Access;

namespace Cluster.Manager.Authorization;

/// <summary>
/// Authorizes every call using the connection's certificate and the committed node record. A removed node is rejected
/// at once, and a demoted one is treated as a worker at once, whatever its certificate says. Safe on any thread.
/// </summary>
/// <param name="trust">The trusted roots.</param>
/// <param name="self">This manager's node.</param>
/// <param name="committed">Returns the committed state.</param>
/// <param name="isCurrent">Whether this manager has caught up with the committed state. Until then, it rejects no
/// caller permanently.</param>
/// <param name="isLeading">Whether this manager leads, and so knows everything that is committed.</param>
internal sealed class Authorizer(ClusterTrust trust, NodeId self, Func<StoreSnapshot> committed, Func<bool> isCurrent, Func<bool> isLeading)
{
    private const string RenewMethod = "/cluster.v1.CertificateAuthority/IssueNodeCertificate";

    /// <summary>
    /// The longest time between a certificate's issue time and the commit of its node record. Other changes may be
    /// committed meanwhile.
    /// </summary>
    private static readonly TimeSpan LongestIssue = TimeSpan.FromSeconds(30);

    // A connection keeps its certificate, so its chain is verified and its key hashed once per set of roots. Records
    // are checked on every call.
    private readonly ConditionalWeakTable<RpcPeer, Proof> _proofs = [];

    /// <summary>Refuses revoked users.</summary>
    public IdentityGate Gate { get; init; } = new(committed);

    /// <summary>Gets the denials.</summary>
    public AuditTrail? Audit { get; init; }

    /// <summary>Waits until this manager knows enough to authorize a user's call, or has found that it cannot.</summary>
    public ValueTask PrepareAsync(string method, RpcPeer peer, CancellationToken ct)
    {
        if (peer.IsLocal || MethodRule.Of(method).Access is Access.Unspecified or Access.Anyone) return ValueTask.CompletedTask;
        return ProofOf(peer) is { User: { } user, Validation: CertificateValidation.Direct } proof
            ? Gate.PrepareAsync(user, proof.UserId, method, ct)
            : ValueTask.CompletedTask;
    }

    public Status Authorize(string method, RpcPeer peer)
    {
        Access access = MethodRule.Of(method).Access;
        if (access == Access.Unspecified) return new Status(StatusCode.Unimplemented, $"{method} is not a method of this cluster");
        if (access == Access.Anyone) return Status.DefaultSuccess;
        if (peer.IsLocal && access is not (Access.Node or Access.Peer)) return Status.DefaultSuccess;
        if (peer.IsLocal) return new Status(StatusCode.Unimplemented, $"{method} is not served on the local socket");

        Proof proof = ProofOf(peer);
        Status result = Authorize(access, method, peer, proof);
        if (result.StatusCode is StatusCode.OK or StatusCode.Unavailable || access == Access.Peer) return result;
        if (!isCurrent() || !isLeading() && MayBeOnItsWay(peer, proof))
        {
            return new Status(
                StatusCode.Unavailable,
                "this manager may be behind the others, and cannot authorize the caller yet: try again, or use another manager");
        }

        if (result.StatusCode is StatusCode.PermissionDenied or StatusCode.Unauthenticated)
        {
            Caller denied = new() { User = proof.User?.Name, NodeId = proof.Identity?.NodeId, Address = Caller.AddressOf(peer) };
            Audit?.Record(denied, AuditKind.Denied, method[(method.LastIndexOf('/') + 1)..], detail: result.Detail);
        }

        return result;
    }

    /// <summary>
    /// Identifies the caller. For methods that are open to anyone, an invalid certificate counts as none.
    /// </summary>
    /// <exception cref="RpcException">The user's certificate was revoked or has expired since the call was authorized.</exception>
    public Caller CallerOf(ServerCallContext context)
    {
        RpcPeer peer = context.GetRpcPeer();
        if (peer.IsLocal) return new Caller { LocalNode = self };
        IPAddress? address = Caller.AddressOf(peer);
        Proof proof = ProofOf(peer);
        if (proof.User is { } user)
        {
            Caller caller = new()
            {
                User = user.Name,
                Role = user.Role,
                Identity = proof.UserId,
                Scope = user.IsScoped ? AccessScope.Nothing : null,
                CertificateEnd = proof.NotAfterUtc,
                Address = address,
            };
            return proof.Validation == CertificateValidation.Direct
                ? WithRecord(caller, context.Method)
                : NoLongerValid(caller, context.Method, $"the certificate is no longer valid for user {user.Name}");
        }

        if (proof.Identity is not { } identity || CheckMember(identity, proof) is not null) return new Caller { Address = address };
        if (!IsUpToDate(identity, proof))
            return context.Method == RenewMethod && (!HasEnded(proof) || proof.Validation == CertificateValidation.Ended)
                ? new Caller { NodeId = identity.NodeId, IsOutdated = true, Address = address }
                : new Caller { Address = address };
        return CheckManager(identity, context.Method) is null && ForwardedCaller.Read(context.RequestHeaders) is { } forwarded
            ? WithRecord(forwarded, context.Method)
            : new Caller { NodeId = identity.NodeId, Address = address };
    }

    /// <summary>Returns the id of a user's certificate, or none for other peers.</summary>
    public IdentityId UserIdOf(RpcPeer peer) => peer.IsLocal ? default : ProofOf(peer).UserId;

    public IEnumerable<string> TeamsOf(RpcPeer peer) => committed().GetIdentity(UserIdOf(peer))?.Teams ?? [];

    /// <summary>Adds a user's scope. For a forwarded call, this is where the leader's newer records count.</summary>
    private Caller WithRecord(Caller caller, string method)
    {
        if (caller.User is null) return caller;
        StoreSnapshot known = committed();
        UserIdentity user = new(default, caller.User, caller.Role) { IsScoped = caller.Scope is not null };
        IdentityRecord? record = known.GetIdentity(caller.Identity);
        return IdentityRules.WhyRefused(known, user, caller.Identity) is { } reason
            ? NoLongerValid(caller, method, reason)
            : caller with { Scope = record is null ? null : Control.Teams.TeamRights.ScopeOf(known, record), Teams = record?.Teams ?? [] };
    }

    /// <summary>A caller without a user has no scope, so the call must not go on as one, unless anyone may make it.</summary>
    private static Caller NoLongerValid(Caller caller, string method, string reason) => MethodRule.Of(method).Access == Access.Anyone
        ? new Caller { Address = caller.Address, IsForwarded = caller.IsForwarded }
        : throw new RpcException(new Status(StatusCode.Unauthenticated, reason));

    /// <summary>
    /// Returns the identity in the certificate, regardless of the node's record, or null if the certificate is invalid.
    /// </summary>
    public CertificateIdentity? IdentityOf(RpcPeer peer) => peer.IsLocal ? null : ProofOf(peer).Identity;

    /// <summary>Whether the certificate belongs to this cluster. Its current rights are checked on each call.</summary>
    public bool IsKnown(RpcPeer peer) => peer.IsLocal || ProofOf(peer) is { Identity: not null } or { User: not null };

    /// <summary>
    /// Returns the identity whose quota a call counts against. Local root and managers, which forward the calls of
    /// others, are not limited.
    /// </summary>
    public string? AccountOf(RpcPeer peer)
    {
        if (peer.IsLocal) return null;
        Proof proof = ProofOf(peer);
        if (proof.User is { } user) return $"user {user.Name}";
        if (proof.Identity is not { } identity) return $"address {(peer.RemoteEndPoint as IPEndPoint)?.Address}";
        return identity.Role == NodeRole.Manager && CheckMember(identity, proof) is null ? null : $"node {identity.NodeId}";
    }

    private Proof ProofOf(RpcPeer peer)
    {
        if (_proofs.TryGetValue(peer, out Proof? known) && ReferenceEquals(known.Roots, trust.Roots) && !HasBecomeValid(peer, known)
            && (known.Validation == CertificateValidation.None || trust.UtcNow <= EndOf(known)))
            return known;
        bool isUntimely = peer.Certificate is { } certificate && !trust.IsValidNow(certificate);
        Proof proof = Prove(peer, known) with { WasUntimely = isUntimely };
        _proofs.AddOrUpdate(peer, proof);
        return proof;
    }

    /// <summary>Whether the certificate has begun since it was validated, or this machine's clock was corrected.</summary>
    private bool HasBecomeValid(RpcPeer peer, Proof known) => known.WasUntimely && trust.IsValidNow(peer.Certificate!);

    /// <summary>Returns the time until which the validation result stays the same.</summary>
    private static DateTime EndOf(Proof proof) =>
        proof.Validation == CertificateValidation.Ended ? proof.NotAfterUtc + ClusterTrust.RenewalGrace : proof.NotAfterUtc;

    private Proof Prove(RpcPeer peer, Proof? before)
    {
        TrustedRoots roots = trust.Roots;
        CertificateValidation standing = trust.Validate(peer.Certificate, peer.Intermediates, roots, out string error);
        bool wasGood = before?.WasGood == true || standing >= CertificateValidation.Indirect;
        if (standing == CertificateValidation.None)
            return before is { WasGood: true } ? before with { Roots = roots, Validation = standing, Error = error } : Nobody(error);
        CertificateIdentity? node = trust.NodeOf(peer.Certificate!, out string misfit);
        UserIdentity? user = node is null ? trust.UserOf(peer.Certificate!, out _) : null;
        if (node is null && user is null) return Nobody(misfit);
        return new Proof(
            roots, standing, wasGood, node, user, error, SHA256.HashData(peer.Certificate!.PublicKey.ExportSubjectPublicKeyInfo()),
            peer.Certificate.NotAfter.ToUniversalTime())
        {
            UserId = user is null ? default : IdentityId.Of(peer.Certificate),
        };

        Proof Nobody(string why) => new(roots, standing, wasGood, null, null, why, [], default);
    }

    /// <summary>
    /// Whether the certificate has expired. A connection can outlive the certificate with which it was opened.
    /// </summary>
    private bool HasEnded(Proof proof) => trust.UtcNow > proof.NotAfterUtc;

    private Status Authorize(Access access, string method, RpcPeer peer, Proof proof)
    {
        if (proof.User is { } user) return AuthorizeUser(user, proof, access, method, peer);
        if (proof.Identity is not { } identity)
            return new Status(StatusCode.Unauthenticated, $"{method} needs a certificate of this cluster: {proof.Error}");
        string? error = access switch
        {
            Access.Peer => CheckPeer(identity, proof, peer),
            Access.Node => CheckMember(identity, proof),
            _ => CheckMember(identity, proof) ?? CheckManager(identity, method),
        };
        if (error is not null) return new Status(StatusCode.PermissionDenied, error);
        if (IsUpToDate(identity, proof)) return Status.DefaultSuccess;
        return HasEnded(proof) && proof.Validation != CertificateValidation.Ended
            ? new Status(
                StatusCode.Unauthenticated,
                $"{proof.Error}: node {identity.NodeId} has not renewed it in time ('cluster node leave' there, then join again)")
            : new Status(
                StatusCode.FailedPrecondition,
                $"{proof.Error}: node {identity.NodeId} has to renew it before anything else (it does so automatically)");
    }

    private Status AuthorizeUser(UserIdentity user, Proof proof, Access access, string method, RpcPeer peer)
    {
        if (proof.Validation != CertificateValidation.Direct)
        {
            string reason = proof.Validation == CertificateValidation.Former || proof.WasUntimely || HasEnded(proof)
                ? proof.Error
                : "the certificate was not issued by this cluster's root";
            return new Status(
                StatusCode.Unauthenticated,
                $"{reason}, and is no longer valid for user {user.Name}: get a new one, with 'cluster cert issue' on a manager");
        }

        if (Gate.Check(user, proof.UserId, method, peer) is { StatusCode: not StatusCode.OK } refusal) return refusal;
        string? error = access switch
        {
            Access.Reader => null,
            Access.Operator when user.Role >= UserRole.Operator => null,
            Access.Operator => $"user {user.Name} has read-only access, and {method} requires write access: an operator's certificate is needed",
            Access.Administrator when user.Role >= UserRole.Administrator => null,
            Access.Administrator =>
                $"user {user.Name} is not an administrator, and {method} affects access, keys or the whole "
                    + "cluster: an administrator's certificate is needed",
            _ => $"user {user.Name} is not a node, and {method} is for nodes",
        };
        return error is null ? Status.DefaultSuccess : new Status(StatusCode.PermissionDenied, error);
    }

    /// <summary>
    /// A connection whose certificate has since expired, or whose root was rotated, stays valid if its node has
    /// obtained a valid certificate meanwhile. The record has the same key, so reconnecting would prove nothing new.
    /// </summary>
    private bool IsUpToDate(CertificateIdentity identity, Proof proof)
    {
        if (proof.Validation >= CertificateValidation.Indirect) return true;
        return proof.WasGood && committed().GetNode(identity.NodeId) is { } node && HasKeyOf(node, proof)
            && proof.Roots.TrustedDer.Any(root => RootAuthority.DigestOf(root).AsSpan().SequenceEqual(node.Certificate.IssuerDigest.AsSpan()))
            && (!HasEnded(proof) || IsValid(node.Certificate));
    }

    private bool IsValid(NodeCertificate present)
    {
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(present.CertificateDer.AsSpan());
        return trust.UtcNow <= certificate.NotAfter.ToUniversalTime();
    }

    private string? CheckMember(CertificateIdentity identity, Proof proof)
    {
        NodeRecord? node = committed().GetNode(identity.NodeId);
        if (node is null) return $"node {identity.NodeId} is not part of this cluster: run 'cluster node leave' there, then join again";
        return HasKeyOf(node, proof) ? null : $"node {identity.NodeId} now has a different key";
    }

    private string? CheckManager(CertificateIdentity identity, string method) =>
        identity.Role == NodeRole.Manager && committed().GetNode(identity.NodeId) is { Spec.Role: NodeRole.Manager }
            ? null
            : $"node {identity.NodeId} is a worker, and {method} is for managers";

    /// <summary>
    /// Authorizes calls between Raft members, when this member may be far behind or have no state yet. A certificate
    /// newer than its whole state is trusted on the strength of the issuing CA; the Raft group itself rejects removed
    /// members. A state that a wrong clock has dated into the future does not show which certificates are newer, so a
    /// follower then leaves the decision to the group.
    /// </summary>
    private string? CheckPeer(CertificateIdentity identity, Proof proof, RpcPeer peer)
    {
        if (identity.Role != NodeRole.Manager) return $"node {identity.NodeId} is a worker, and the Raft group is for managers";
        StoreSnapshot known = committed();
        if (known.Cluster is null || IssueOf(peer) > known.Time) return null;
        if (IsDatedAhead(known) && !isLeading()) return null;
        return known.GetNode(identity.NodeId) is { } node && HasKeyOf(node, proof) && ManagerCommands.RoleOf(node) == NodeRole.Manager
            ? null
            : $"node {identity.NodeId} {Raft.PeerRejection.NotAManager}";
    }

    /// <summary>
    /// Whether the node may just have joined or renewed its certificate through another manager, so that its record may
    /// arrive at any moment.
    /// </summary>
    private bool MayBeOnItsWay(RpcPeer peer, Proof proof)
    {
        if (proof.Identity is not { } identity || CheckMember(identity, proof) is null) return false;
        StoreSnapshot known = committed();
        return IssueOf(peer) + LongestIssue > (IsDatedAhead(known) ? ClusterTime.FromUtc(trust.UtcNow) : known.Time);
    }

    /// <summary>Certificates are dated by the wall clock, and the state by cluster time, which never goes back.</summary>
    private bool IsDatedAhead(StoreSnapshot known) => known.Time - ClusterTime.FromUtc(trust.UtcNow) > ClusterClock.StepThreshold;

    private static ClusterTime IssueOf(RpcPeer peer) =>
        ClusterTime.FromUtc(peer.Certificate!.NotBefore.ToUniversalTime() + RootAuthorityIssuer.Backdating);

    private static bool HasKeyOf(NodeRecord node, Proof proof) => proof.KeyDigest.AsSpan().SequenceEqual(node.Certificate.PublicKeyDigest.AsSpan());

    /// <param name="Roots">The roots against which the certificate was validated.</param>
    /// <param name="WasGood">Whether it was valid under earlier roots on this connection.</param>
    /// <param name="KeyDigest">The digest of a node's key, as stored in its record.</param>
    /// <param name="NotAfterUtc">The certificate's expiry time.</param>
    private sealed record Proof(
        TrustedRoots Roots, CertificateValidation Validation, bool WasGood, CertificateIdentity? Identity, UserIdentity? User, string Error,
        byte[] KeyDigest, DateTime NotAfterUtc)
    {
        /// <summary>Whether it was validated outside its validity period.</summary>
        public bool WasUntimely { get; init; }

        /// <summary>The id of a user's certificate.</summary>
        public IdentityId UserId { get; init; }
    }
}

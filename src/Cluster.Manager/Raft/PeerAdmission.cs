using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Cluster.Model.Certificates;
using Cluster.Raft;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Grpc.Core;

namespace Cluster.Manager.Raft;

/// <summary>
/// Checks that a call comes from a member of this Raft group, by comparing its header with its certificate, this
/// manager, the configuration and the committed records. An unknown caller is admitted on its certificate alone while
/// this manager has no leader, knows no members, or follows that caller, because this manager may be the one that is
/// behind. Safe on any thread.
/// </summary>
internal sealed class PeerAdmission(PeerOptions options, PeerBook book, RaftHost raft, Authorizer authorizer)
{
    /// <summary>Returns the caller's member id.</summary>
    /// <exception cref="RpcException">The call is rejected; the detail gives the reason.</exception>
    public MemberId Admit(PeerHeader? header, RpcPeer caller)
    {
        CertificateIdentity identity = authorizer.IdentityOf(caller)
            ?? throw Refused(StatusCode.Unauthenticated, "the caller must present a manager certificate");
        if (header is null) throw Refused(StatusCode.InvalidArgument, "the call does not identify its sender and recipient");
        (MemberId from, MemberId to) = (new(header.From), new(header.To));
        if (header.ProtocolVersion != PeerHeaders.ProtocolVersion)
            throw Refused(
                StatusCode.FailedPrecondition,
                $"manager {from} speaks version {header.ProtocolVersion} of the managers' protocol, this one version {PeerHeaders.ProtocolVersion}");
        if (header.ClusterId != options.ClusterId.ToString())
            throw Refused(StatusCode.FailedPrecondition,
                $"manager {from} belongs to cluster {header.ClusterId}, this is cluster {options.ClusterId}");
        if (header.Incarnation != options.Incarnation)
        {
            throw Refused(StatusCode.FailedPrecondition,
                $"manager {from} belongs to incarnation {header.Incarnation} of the cluster, this is incarnation {options.Incarnation}: "
                    + "the manager from before the restore steps down automatically");
        }

        if (to != options.Self) throw Refused(StatusCode.NotFound, $"this is manager {options.Self}, not {to}");
        if (from == options.Self || from.IsNone) throw Refused(StatusCode.InvalidArgument, $"a manager cannot call itself ({from})");
        CheckAddress(header.Address);
        CheckMember(from, identity);
        book.Heard(from, header.Address);
        return from;
    }

    /// <summary>Checks that the member of an open stream has not been removed since.</summary>
    /// <exception cref="RpcException">The member was removed.</exception>
    public void CheckNotRemoved(MemberId member)
    {
        if (raft.CommittedMembership.IsRemoved(member))
            throw Refused(
                StatusCode.PermissionDenied,
                $"manager {member} {PeerRejection.LeftGroup}: its node continues as a worker, or as another member");
    }

    private void CheckMember(MemberId from, CertificateIdentity identity)
    {
        CheckNotRemoved(from);
        if (book.NodeOf(from) is { } node && node != identity.NodeId)
            throw Refused(StatusCode.PermissionDenied, $"manager {from} is node {node}, and the certificate belongs to node {identity.NodeId}");
        if (MayKnowMembers(from) && !raft.Membership.Contains(from) && book.NodeOf(from) is null)
            throw Refused(StatusCode.PermissionDenied, $"manager {from} is not a member of the cluster (yet, or any more)");
    }

    /// <summary>
    /// Whether this manager can be expected to know the member. A joining manager knows no members until it has the log
    /// or a snapshot, and a manager may not yet know the leader that it follows.
    /// </summary>
    private bool MayKnowMembers(MemberId from) => !raft.Leader.IsNone && raft.Leader != from && !raft.Membership.Members.IsEmpty;

    private static void CheckAddress(string address)
    {
        try
        {
            if (RpcAddress.Parse(address).UnixPath is null) return;
        }
        catch (FormatException)
        {
            // Rejected below.
        }

        throw Refused(StatusCode.InvalidArgument, $"'{address}' is not a manager address: host:port is expected");
    }

    private static RpcException Refused(StatusCode code, string reason) => new(new Status(code, reason));
}

/// <summary>Builds the header that starts every Raft call between managers.</summary>
internal static class PeerHeaders
{
    public const uint ProtocolVersion = 1;

    public static PeerHeader Of(PeerOptions options, MemberId to) => new()
    {
        ProtocolVersion = ProtocolVersion,
        ClusterId = options.ClusterId.ToString(),
        Incarnation = options.Incarnation,
        From = options.Self.Value,
        To = to.Value,
        Address = options.AdvertiseAddress,
    };
}

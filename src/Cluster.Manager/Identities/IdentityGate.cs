using Cluster.Control.Identities;
using Cluster.Manager.EventLoop;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Rpc.Server;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Identities;

/// <summary>
/// Decides whether a user certificate that chains to the root still counts, on a manager whose records may be behind.
/// Thread-safe.
/// </summary>
/// <param name="committed">Returns the committed state.</param>
/// <param name="lease">Tells whether that state is recent. Null if it always is.</param>
/// <param name="unrecorded">Records the certificates that have no record.</param>
internal sealed class IdentityGate(
    Func<StoreSnapshot> committed,
    RevocationLease? lease = null,
    UnrecordedIdentities? unrecorded = null
)
{
    private static readonly Status Unconfirmed = new(
        StatusCode.Unavailable,
        $"{NoLeaderException.Text}. Until then, this manager cannot tell whether an identity was revoked: "
            + "use another manager, or work as root on this one"
    );

    /// <summary>Catches up with the leader if <see cref="Check"/> could be wrong otherwise.</summary>
    public ValueTask PrepareAsync(UserIdentity user, IdentityId id, string method, CancellationToken ct)
    {
        if (lease is null)
        {
            return ValueTask.CompletedTask;
        }

        StoreSnapshot view = committed();
        bool isRefused = IdentityRules.WhyRefused(view, user, id) is not null;

        // Another manager may have issued it a moment ago.
        bool needsRead = isRefused ? view.GetIdentity(id) is null : lease.IsDue && !IsDiagnostic(method);
        return needsRead ? new ValueTask(lease.RenewAsync(ct)) : ValueTask.CompletedTask;
    }

    public Status Check(UserIdentity user, IdentityId id, string method, RpcPeer peer)
    {
        StoreSnapshot view = committed();
        bool hasRecord = view.GetIdentity(id) is not null;
        if (IdentityRules.WhyRefused(view, user, id) is { } reason)
        {
            bool mayBeOnItsWay = !hasRecord && lease is { IsFailing: true };
            return mayBeOnItsWay ? Unconfirmed : new Status(StatusCode.Unauthenticated, reason);
        }

        if (lease is { IsLost: true } && !IsDiagnostic(method))
        {
            return Unconfirmed;
        }

        lease?.Use();
        if (!hasRecord && IdentityRules.AreRecorded(view))
        {
            unrecorded?.Note(view, user, id, peer);
        }

        return Status.DefaultSuccess;
    }

    /// <summary>These show why a cluster has no leader, and nothing of its workloads.</summary>
    private static bool IsDiagnostic(string method) =>
        method is "/cluster.v1.Managers/DescribeManager" or "/grpc.health.v1.Health/Watch";
}

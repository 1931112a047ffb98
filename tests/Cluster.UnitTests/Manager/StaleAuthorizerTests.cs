using Cluster.Manager.Authorization;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Rpc.Server;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Manager.Raft;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Manager;

/// <summary>A manager gets a call from another one that its state does not contain.</summary>
public sealed class StaleAuthorizerTests
{
    private const string PeerMethod = "/cluster.v1.RaftPeers/SendSnapshot";
    private const string NodeMethod = "/cluster.v1.Dispatcher/Session";
    private const int HundredDays = 100 * 24 * 60;

    [Theory]
    [InlineData(PeerMethod, -10, -5, false, StatusCode.OK)] // it joined later
    [InlineData(PeerMethod, 0, -5, false, StatusCode.PermissionDenied)] // it was removed
    [InlineData(PeerMethod, HundredDays, -5, false, StatusCode.OK)]
    [InlineData(PeerMethod, HundredDays, -5, true, StatusCode.PermissionDenied)]
    [InlineData(NodeMethod, HundredDays, 0, false, StatusCode.Unavailable)]
    [InlineData(NodeMethod, HundredDays, -5, false, StatusCode.PermissionDenied)]
    public void A_state_that_is_dated_into_the_future_does_not_make_a_new_node_look_removed(
        string method,
        int stateMinutes,
        int issueMinutes,
        bool isLeading,
        StatusCode expected
    )
    {
        using PeerAuthority authority = new(clusterId: 1);
        ClusterTime written = ClusterTime.FromUtc(TimeProvider.System.GetUtcNow().AddMinutes(stateMinutes));
        WorkingTransaction transaction = new(StoreSnapshot.Empty, written);
        transaction.Put(new ControlScene().State.Cluster!);
        StoreSnapshot state = transaction.Seal();
        Authorizer authorizer = new(authority.Trust, default, () => state, () => true, () => isLeading);
        RpcPeer caller = new()
        {
            Certificate = authority.Issue(new NodeId(7), ahead: TimeSpan.FromMinutes(issueMinutes)).TargetCertificate,
        };

        Assert.Equal(expected, authorizer.Authorize(method, caller).StatusCode);
    }
}

using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Model;
using Cluster.Model.Encryption;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Encryption;

/// <summary>A node that encrypts its traffic opens a session with a cluster whose setting is off.</summary>
public sealed class EncryptionRecoveryTests
{
    private const ulong Former = 1;
    private const ulong Restored = 2;

    private readonly List<string> _warnings = [];
    private WorkingTransaction _transaction = null!;
    private NodeId _node;

    [Fact]
    public void The_first_node_that_returns_turns_encryption_on_without_a_clear_stage()
    {
        Restore();

        Assert.True(Welcome(Former).IsOk);

        Assert.True(_transaction.Cluster!.Spec.EncryptsTraffic);
        Assert.Equal(EncryptionStage.Required, _transaction.Cluster.Encryption);
        Assert.Equal(0ul, _transaction.GetNode(_node)!.Description.Encryption!.EncryptingIncarnation);
        Assert.Contains("node one used it before the restore", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0ul, EncryptionStage.Off)] // it never encrypted
    [InlineData(Restored, EncryptionStage.Off)] // it was down when a user turned encryption off
    [InlineData(Former, EncryptionStage.Required)] // the same, before the backup
    public void Another_node_changes_nothing(ulong encrypting, EncryptionStage stored)
    {
        Restore(stored);

        Assert.True(Welcome(encrypting).IsOk);

        Assert.False(_transaction.Cluster!.NeedsWireGuard);
    }

    [Fact]
    public void A_late_node_does_not_override_a_user_who_turned_it_off_after_the_restore()
    {
        Restore();
        ClusterRecord cluster = _transaction.Cluster!;
        _transaction.Put(cluster with { Spec = cluster.Spec with { EncryptsTraffic = true } });
        Assert.True(ClusterCommands.Update(_transaction, _transaction.Cluster!.Meta.Version, cluster.Spec, []).IsOk);

        Assert.True(Welcome(Former).IsOk);

        Assert.False(_transaction.Cluster!.NeedsWireGuard);
    }

    [Fact]
    public void The_node_waits_until_a_backup_of_an_older_version_can_store_the_setting()
    {
        Restore(featureLevel: FeatureLevels.Second);

        Assert.Contains("this node encrypts its traffic", Welcome(Former).Error?.Message, StringComparison.Ordinal);
    }

    private void Restore(EncryptionStage stored = EncryptionStage.Off, int featureLevel = FeatureLevels.Third)
    {
        ControlScene scene = new(featureLevel: featureLevel);
        _node = scene.AddNode("one");
        _transaction = new WorkingTransaction(scene.State.BeginIncarnation(Restored), scene.State.Time);
        _transaction.Put(_transaction.Cluster! with { Root = new RootAuthority([1], [1]) });
        NodeRecord node = _transaction.GetNode(_node)!;
        _transaction.Put(node with { Description = node.Description with { Encryption = new() { Stage = stored } } });
    }

    private Result<NodeRecord> Welcome(ulong encrypting)
    {
        NodeSupervisor supervisor = new(static (_, _) => { }, _warnings.Add);
        SessionReport session = new(_node, Epoch: 1, TimeSpan.FromSeconds(5), TimeSpan.Zero, ClockSkew: null);
        NodeDescription description = new() { Encryption = new() { EncryptingIncarnation = encrypting } };
        return supervisor.Welcome(_transaction, session, description, "192.0.2.1");
    }
}

using System.Runtime.CompilerServices;
using Cluster.Model;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// Looks at all that any test of the control plane writes: while the cluster is at feature level 1, the managers of the last release must be
/// able to read it, since one of them may be in the cluster.
/// </summary>
public sealed class FirstLevelGuard
{
    [ModuleInitializer]
    internal static void Watch() => ControlScene.Sealing = Check;

    private static readonly string Entry = $".{Cluster.Api.Storage.Entry.Descriptor.FullName}";

    private static void Check(WorkingTransaction transaction)
    {
        if (transaction.Cluster is not { FeatureLevel: FeatureLevels.First }) return;
        if (ReleasedProtocol.FindUnknown(Entry, EntryBuilder.Build(transaction, 1, "test", default)) is not { } unknown) return;
        throw new InvalidOperationException(
            $"a cluster at feature level {FeatureLevels.First} writes what the managers of the last release do not know ({unknown}): "
                + $"write it when the cluster's row is at FeatureLevels.Second, and let the test begin with {nameof(ControlScene)}.RaiseTo");
    }

    [Fact]
    public void Sees_a_field_that_is_new()
    {
        ControlScene scene = new();
        scene.AddService("web", 1);
        scene.Settle();
        byte[] entry = [.. EntryBuilder.Build(new WorkingTransaction(scene.State, scene.Now), 1, "test", default), 0x98, 0x3e, 1]; // field 995
        Assert.EndsWith("Entry: field 995", ReleasedProtocol.FindUnknown(Entry, entry), StringComparison.Ordinal);
    }
}

using Cluster.Api.Codec;
using Cluster.Model;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Kinds;
using Cluster.Testing.Control;
using Cluster.UnitTests.Model;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

public sealed class FeatureLevelGuardTests
{
    private const int Seeds = 200;

    private static readonly VolumeRecord Volume = new()
    {
        Id = new(1),
        Name = "data",
        NodeId = new(2),
    };

    /// <summary>Also finds new stored data that no control plane test writes.</summary>
    [Fact]
    public void A_build_of_a_released_level_can_store_nothing_new()
    {
        if (Release.ThatFroze(FeatureLevels.Supported) is not { } release)
        {
            return; // The level is unreleased and may still grow.
        }

        string[] unknown = [.. FindUnknownInRandomRows(release).Distinct()];
        Assert.True(
            unknown.Length == 0,
            $"feature level {release.FeatureLevel} is frozen, so this needs the next one (see FeatureLevels):\n"
                + string.Join('\n', unknown)
        );
    }

    [Fact]
    public void Random_rows_reveal_fields_and_tables_that_a_release_lacks()
    {
        string[] unknown = [.. FindUnknownInRandomRows(Release.ThatFroze(FeatureLevels.First)!)];
        Assert.Contains("cluster.v1.storage.Row: field 100", unknown);
        Assert.Contains("cluster.v1.storage.Row: field 110", unknown);
        Assert.Contains(unknown, text => text.StartsWith("cluster.v1.NodeDescription:", StringComparison.Ordinal));
    }

    [Fact]
    public void Rejects_a_level_2_table_at_level_1()
    {
        ControlScene scene = new(featureLevel: FeatureLevels.First);
        AssertRejected(scene, Volume, "2c7373d7 does not know (cluster.v1.storage.Row: field 100)");

        scene.RaiseTo(FeatureLevels.Second);
        scene.Change(transaction => transaction.Put(Volume));
        Assert.Single(scene.State.Volumes);
    }

    [Fact]
    public void Rejects_a_new_enum_value_at_level_2()
    {
        VolumeRecord volume = Volume with { Phase = (VolumePhase)99 };
        ControlScene scene = new(featureLevel: FeatureLevels.Second);
        AssertRejected(scene, volume, "d3ed8b64 does not know (cluster.v1.ManagedVolume.phase: value 99)");

        scene.RaiseTo(Release.All[^1].FeatureLevel + 1);
        scene.Change(transaction => transaction.Put(volume));
        Assert.Single(scene.State.Volumes);
    }

    /// <summary>Removing a field from the release's protocol has the same effect as adding one to today's.</summary>
    [Theory]
    [InlineData("Row", "volume")]
    [InlineData("ManagedVolume", "name")]
    public void Finds_a_new_table_or_field_at_level_2(string messageName, string fieldName)
    {
        ReleasedProtocol released = Release.ThatFroze(FeatureLevels.Second)!.Protocol;
        WorkingTransaction transaction = new(StoreSnapshot.Empty, ControlScene.Start);
        transaction.Put(Volume);
        Assert.Null(FeatureLevelGuard.FindUnknown(released, transaction));

        FileDescriptorSet files = released.Files.Clone();
        DescriptorProto message = files
            .File.SelectMany(file => file.MessageType)
            .Single(type => type.Name == messageName);
        FieldDescriptorProto removed = message.Field.Single(field => field.Name == fieldName);
        message.Field.Remove(removed);

        string? unknown = FeatureLevelGuard.FindUnknown(new ReleasedProtocol(files), transaction);
        Assert.EndsWith($".{messageName}: field {removed.Number}", unknown, StringComparison.Ordinal);
    }

    private static void AssertRejected(ControlScene scene, VolumeRecord volume, string reason)
    {
        Exception error = Assert.Throws<InvalidOperationException>(() =>
            scene.Change(transaction => transaction.Put(volume))
        );
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> FindUnknownInRandomRows(Release release)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            RandomModel random = new(seed) { SetsAllProperties = true };
            foreach (Type rowType in Schema.All.Select(kind => kind.RowType))
            {
                byte[] row = RowCodec.ToProto(random.Next(rowType)).ToByteArray();
                if (release.Protocol.FindUnknown($".{Cluster.Api.Storage.Row.Descriptor.FullName}", row) is { } unknown)
                {
                    yield return unknown;
                }
            }
        }
    }
}

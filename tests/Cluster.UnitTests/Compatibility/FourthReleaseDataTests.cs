using Cluster.Backups;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

/// <summary>Opens the data that bb074d12 stored at feature level 4.</summary>
public sealed class FourthReleaseDataTests() : ThirdLevelDataTests("bb074d12")
{
    [Theory]
    [InlineData(Table.SlotAddresses)]
    [InlineData(Table.Teams)]
    [InlineData(Table.NameOwners)]
    public void The_state_has_a_row_in_each_table_of_level_4(Table table) =>
        Assert.NotEqual(0, Stored.Log().CountOf(table));

    [Fact]
    public void The_backup_of_a_cluster_in_production_keeps_its_settings()
    {
        using Stream content = new BackupFile(Stored.PathOf("production.backup")).OpenContent();

        StoreSnapshot state = StateReader.Read(content, CancellationToken.None);

        Assert.True(state.Cluster!.Spec.Production);
        Check("production", StoredData.Json(state, Table.Cluster, Table.Services, Table.Volumes));
    }
}

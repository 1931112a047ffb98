using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.UnitTests.Clones;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

public sealed class BackupGroupTests
{
    private readonly OldCluster _old = new();

    [Fact]
    public void Joins_the_stacks_that_share_data()
    {
        Deploy("shop", "db:1");
        Deploy("blog", "db:1");
        SavedState state = Deploy("report", "db:1");

        IReadOnlyList<BackupGroup> groups = BackupGroup.Of(
            state,
            [PlaceOf("shop_db"), PlaceOf("blog_db"), PlaceOf("report_db"), PlaceOf("report_db", "shop_db")]
        );

        Assert.Equal(["blog: 1", "report, shop: 3"], groups.Select(group => $"{group.Name}: {group.Places.Count}"));
    }

    [Fact]
    public void The_release_changes_with_a_deployment_of_its_own_stack()
    {
        SavedState first = Deploy("shop", "db:1");
        BackupGroup shop = Assert.Single(BackupGroup.Of(first, [PlaceOf("shop_db")]));

        Assert.Equal(shop.ReleaseIn(first), shop.ReleaseIn(Deploy("blog", "db:1")));
        Assert.NotEqual(shop.ReleaseIn(first), shop.ReleaseIn(Deploy("shop", "db:2")));

        // The version in between may have migrated the data.
        Assert.NotEqual(shop.ReleaseIn(first), shop.ReleaseIn(Deploy("shop", "db:1")));
    }

    [Fact]
    public void Finds_a_rollback_with_data()
    {
        SavedState first = Deploy("shop", "db:1");
        BackupGroup shop = Assert.Single(BackupGroup.Of(first, [PlaceOf("shop_db")]));
        _old.Scene.Change(transaction =>
        {
            StackRecord stack = transaction.FindStackByName("shop")!;
            transaction.Put(stack with { DataRollback = new(new("s", 1, []), "kept", "owner") });
        });
        SavedState held = _old.Save();

        Assert.Null(shop.FindRolledBack(first));
        Assert.Equal("shop", shop.FindRolledBack(held));
        Assert.NotEqual(shop.ReleaseIn(first), shop.ReleaseIn(held));
    }

    private static SelectedVolume PlaceOf(params string[] services) =>
        new(new SavedVolume("data", "", "w1", "", services), Obstacle: null, HasNamesake: false);

    private SavedState Deploy(string stack, string image)
    {
        Cluster.Model.Specs.StackSpec spec = CloneScene.Read($"services:\n  db:\n    image: {image}", stack);
        _old.Scene.Do(transaction => StackCommands.Deploy(transaction, spec, prune: false, _old.Scene.Ids));
        return _old.Save();
    }
}

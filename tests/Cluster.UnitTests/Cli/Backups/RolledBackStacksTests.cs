using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.UnitTests.Clones;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

public sealed class RolledBackStacksTests
{
    private static readonly SavedVolume Data = new("shop_data", "", "w1", "", ["shop_db"]);

    private readonly OldCluster _old = new();

    [Fact]
    public void Finds_a_stack_only_if_its_rollback_overlaps_the_backup()
    {
        SavedState first = Deploy("db:1");
        SavedState second = Deploy("db:2");
        SavedState held = Change(static stack => stack with { DataRollback = new(new("s", 1, []), "kept", "owner") });
        Change(static stack => stack with { DataRollback = null });
        Deploy("db:1");
        SavedState restored = Change(static stack => stack with { Release = new() { RestoresData = true } });
        SavedState next = Deploy("db:3");

        Assert.Null(Find(first, second));
        Assert.Equal("shop", Find(second, held));
        Assert.Equal("shop", Find(held, second));
        Assert.Equal("shop", Find(second, restored));
        Assert.Equal("shop", Find(second, next));
        Assert.Null(Find(restored, next));
        Assert.Null(new RolledBackStacks(held, held).FindUserOf(Data with { Services = ["blog_db"] }));
    }

    private static string? Find(SavedState before, SavedState after) =>
        new RolledBackStacks(before, after).FindUserOf(Data);

    private SavedState Deploy(string image)
    {
        var spec = CloneScene.Read($"services:\n  db:\n    image: {image}", "shop");
        _old.Scene.Do(transaction => StackCommands.Deploy(transaction, spec, prune: false, _old.Scene.Ids));
        return _old.Save();
    }

    private SavedState Change(Func<StackRecord, StackRecord> change)
    {
        _old.Scene.Change(transaction => transaction.Put(change(transaction.FindStackByName("shop")!)));
        return _old.Save();
    }
}

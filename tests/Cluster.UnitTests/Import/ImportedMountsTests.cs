using Cluster.Control.Api;
using Cluster.Import.Translation;
using Cluster.Model.Import;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Import.Translation;
using Xunit;

namespace Cluster.UnitTests.Import;

public sealed class ImportedMountsTests
{
    private readonly ControlScene _scene = new();

    [Theory]
    [InlineData("[]", "shop_db_data")]
    [InlineData("[/data]", "shop_db_data")]
    [InlineData("['other:/cache']", "shop_other shop_db_data")]
    [InlineData("['other:/data']", "shop_other")]
    public void A_file_keeps_an_imported_anonymous_volume_unless_it_mounts_another_there(string mounts, string expected)
    {
        Mount anonymous = new() { Type = MountType.Volume, Target = "/data" };
        Mount imported = new VolumeTranslator("shop", new()).AddAnonymous("shop_db", anonymous, ["abc"], new("db"));
        StackSpec stack = File("[]");
        ServiceSpec db = stack.Services[0];
        Deploy(stack with { Services = [db with { Container = db.Container with { Mounts = [imported] } }] });

        Assert.Equal(expected, Deploy(File(mounts)));
        Assert.Equal(expected, Deploy(File(mounts)));
    }

    [Theory]
    [InlineData("['./data:/data']", "shop_srv_data")]
    [InlineData("['other:/data']", "shop_other")]
    [InlineData("[]", "")]
    public void A_file_with_the_original_bind_mount_keeps_the_volume_that_has_its_data(string mounts, string expected)
    {
        Labels labels = Labels.Empty.With(ImportedBind.Label, "true");
        Mount imported = new()
        {
            Type = MountType.Volume,
            Source = "shop_srv_data",
            Target = "/data",
            VolumeLabels = labels,
        };
        StackSpec stack = File("[]");
        ServiceSpec db = stack.Services[0];
        Deploy(stack with { Services = [db with { Container = db.Container with { Mounts = [imported] } }] });

        Assert.Equal(expected, Deploy(File(mounts)));
        Assert.Equal(expected, Deploy(File(mounts)));
    }

    [Fact]
    public void A_file_removes_any_other_mount()
    {
        Deploy(File("['other:/data']"));
        Assert.Equal("", Deploy(File("[]")));
    }

    private static StackSpec File(string mounts) =>
        Recording.ReadCompose($"services:\n  db:\n    image: postgres:15\n    volumes: {mounts}\nvolumes:\n  other:\n");

    /// <summary>Returns the volumes that the service mounts afterwards.</summary>
    private string Deploy(StackSpec stack)
    {
        _scene.Do(transaction => StackCommands.Deploy(transaction, stack, prune: false, _scene.Ids));
        return string.Join(
            ' ',
            _scene.State.FindServiceByName("shop_db")!.Spec.Container.Mounts.Select(one => one.Source)
        );
    }
}

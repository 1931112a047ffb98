using Cluster.Control.Api;
using Cluster.Control.Teams;
using Cluster.Manager.Scopes;
using Cluster.Model.Identities;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;
using static Cluster.UnitTests.Teams.TeamScene;

namespace Cluster.UnitTests.Teams;

/// <summary>Names that two stacks could have: on a shared network, and of volumes and images.</summary>
public sealed class SharedNameTests
{
    private readonly TeamScene _scene = new();

    public SharedNameTests()
    {
        _scene.AddTeam("shop");
        _scene.AddTeam("blog");
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "shared" }, _scene.Control.Ids));
    }

    [Theory]
    [InlineData("infra shop", "shop_db")]
    [InlineData("shop infra", "shop_db")]
    [InlineData("blog shop", "shop_db")]
    [InlineData("shop blog", "blog_db")]
    [InlineData("shop blog infra", "blog_db shop_db")]
    [InlineData("shop-blue shop-green", "")]
    [InlineData("infra tools", "")]
    public void A_short_name_stays_with_a_stack_of_no_team_or_else_with_the_first(string stacks, string withPrivateName)
    {
        foreach (string stack in stacks.Split(' '))
        {
            _scene.Do(_scene.Create(SpecOf(stack, "db") with { Networks = [new("shared", default, ["db"])] }));
        }

        Assert.Equal(withPrivateName, PrivateOnes);
        foreach (string stack in stacks.Split(' '))
        {
            _scene.Do(
                Update($"{stack}_db", spec =>
                    spec with
                    {
                        Container = spec.Container with { Hostname = $"{stack}_one" },
                    }
                )
            );
            Assert.Equal(withPrivateName, PrivateOnes);
        }
    }

    [Fact]
    public void A_longer_stack_takes_only_the_names_that_the_shorter_one_did_not_use()
    {
        _scene.Do(_scene.Create(Using("shop", "ui", "shop-admin-ui:1", "shop_test_data")));
        _scene.Do(_scene.Create(SpecOf("shop-admin", "web")));
        _scene.Do(_scene.Create(SpecOf("shop_test", "web")));

        // As by a grant, which makes nothing the stack's own.
        _scene.Do(_scene.Create(Using("shop", "report", "shop-admin-api:1", "shop_test_db")));

        Assert.Equal(
            (true, false),
            (ViewOf("shop").SeesImage("shop-admin-ui:2"), ViewOf("shop-admin").SeesImage("shop-admin-ui:2"))
        );
        Assert.Equal(
            (true, false),
            (ViewOf("shop").SeesVolume("shop_test_data"), ViewOf("shop_test").SeesVolume("shop_test_data"))
        );
        Assert.Equal(
            (false, true),
            (ViewOf("shop").SeesVolume("shop_test_logs"), ViewOf("shop_test").SeesVolume("shop_test_logs"))
        );
        Assert.False(ViewOf("shop").SeesImage("shop-admin-api:1") || ViewOf("shop").SeesVolume("shop_test_db"));

        _scene.Do(t => ServiceCommands.Remove(t, t.FindServiceByName("shop_ui")!.Id));
        Assert.Equal(
            (true, false),
            (ViewOf("shop").SeesVolume("shop_test_data"), ViewOf("shop_test").SeesVolume("shop_test_data"))
        );
    }

    [Fact]
    public void A_name_stays_with_the_stack_whose_removed_service_has_used_it()
    {
        _scene.Do(_scene.Create(SpecOf("shop", "web")));
        ServiceSpec slots = Using("shop", "db", "shop-admin-db:1", "shop_test_data{{.Task.Slot}}");
        _scene.Do(_scene.Create(slots));
        _scene.Do(t => ServiceCommands.Remove(t, t.FindServiceByName("shop_db")!.Id));

        _scene.Do(_scene.Create(SpecOf("shop_test", "web")));
        _scene.Do(_scene.Create(SpecOf("shop-admin", "web")));

        Assert.Equal("shop", ViewOf("shop").OwnerOfVolume("shop_test_data2"));
        Assert.Null(ViewOf("shop_test").OwnerOfVolume("shop_test_data2"));
        Assert.Equal("shop_test", ViewOf("shop_test").OwnerOfVolume("shop_test_database"));
        Assert.Equal("shop_test", ViewOf("shop_test").OwnerOfVolume("shop_test_logs"));
        Assert.False(ViewOf("shop-admin").SeesImage("shop-admin-db:1"));
        Assert.Null(ViewOf("shop").Check(slots, present: null));
    }

    [Fact]
    public void The_record_of_a_name_ends_when_neither_its_stack_nor_the_object_exists()
    {
        _scene.Do(_scene.Create(Using("shop", "db", "lab/web:1", "shop_test_data")));
        _scene.Do(t => ServiceCommands.Remove(t, t.FindServiceByName("shop_db")!.Id));
        Assert.Single(_scene.State.NameOwners);

        _scene.Do(_scene.Create(SpecOf("shop_test", "web")));

        Assert.Empty(_scene.State.NameOwners);
    }

    [Fact]
    public void A_new_team_settles_the_short_names_that_its_stacks_have_already()
    {
        foreach (string stack in (string[])["wiki", "infra", "news"])
        {
            _scene.Do(_scene.Create(SpecOf(stack, "db") with { Networks = [new("shared", default, ["db"])] }));
        }

        _scene.AddTeam("wiki");

        Assert.Equal("wiki_db", PrivateOnes);
    }

    [Fact]
    public void A_short_name_returns_to_the_oldest_service_when_its_holder_is_removed()
    {
        foreach (string stack in (string[])["shop", "blog", "infra"])
        {
            _scene.Do(_scene.Create(SpecOf(stack, "db") with { Networks = [new("shared", default, ["db"])] }));
        }

        _scene.Do(t => ServiceCommands.Remove(t, t.FindServiceByName("infra_db")!.Id));
        Assert.Equal("blog_db", PrivateOnes);

        _scene.Do(t => TeamCommands.Remove(t, "blog"));
        Assert.Equal("", PrivateOnes);
    }

    [Fact]
    public void An_alias_yields_to_the_service_of_another_team_that_gets_this_name()
    {
        _scene.Do(t => TeamCommands.Create(t, "wiki", new() { AddedStacks = ["wiki"] }, []));
        _scene.Do(_scene.Create(SpecOf("wiki", "web") with { Networks = [new("shared", default, ["wiki_test_db"])] }));

        _scene.Do(_scene.Create(SpecOf("wiki_test", "db") with { Networks = [new("shared", default, ["db"])] }));

        Assert.Equal("wiki_web", PrivateOnes);
    }

    [Fact]
    public void A_stack_that_a_team_names_exactly_has_its_names_before_it_is_deployed()
    {
        _scene.Do(_scene.Create(Using("wiki", "web", "lab/web:1", "wiki_test_old")));

        _scene.Do(t => TeamCommands.Create(t, "qa", new() { AddedStacks = ["wiki_test"] }, []));

        Assert.True(ViewOf("wiki").SeesVolume("wiki_test_old"));
        Assert.False(ViewOf("wiki").SeesVolume("wiki_test_data"));
        Assert.Null(ViewOf("wiki").Prefixes.OwnerOf("wiki_test_password"));
    }

    [Fact]
    public void A_priority_above_the_default_needs_a_grant()
    {
        ServiceSpec At(int priority) => SpecOf("shop", "web") with { Placement = new() { Priority = priority } };

        Assert.Null(ViewOf("shop").Check(At(-5), present: null));
        Assert.EndsWith(
            "--grant priority:10",
            ViewOf("shop").Check(At(10), present: null)!.Message,
            StringComparison.Ordinal
        );
        Assert.Null(ViewOf("shop", "priority:10").Check(At(9), present: null));
        Assert.NotNull(ViewOf("shop", "priority:10").Check(At(11), present: null));
    }

    private string PrivateOnes =>
        string.Join(
            ' ',
            _scene
                .State.Services.Where(static one => !one.PrivateNameOn.IsEmpty)
                .Select(static one => one.Spec.Name)
                .Order(StringComparer.Ordinal)
        );

    private static ServiceSpec Using(string stack, string name, string image, string volume) =>
        SpecOf(stack, name) with
        {
            Container = new()
            {
                Image = image,
                Mounts =
                [
                    new()
                    {
                        Type = MountType.Volume,
                        Source = volume,
                        Target = "/data",
                    },
                ],
            },
        };

    private ScopedView ViewOf(string stack, params string[] grants) =>
        new(_scene.State, AccessScope.Parse([stack], grants).Value);
}

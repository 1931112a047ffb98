using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What is created by hand has the stack's label here, as it does for a scoped identity.</summary>
public sealed class StackDeclarationsTests
{
    private static readonly Labels Mark = Labels.Empty.With(StackRecord.Label, "app");

    private ControlScene _scene = new();

    private StackRecord Stack => _scene.State.FindStackByName("app")!;

    [Theory]
    [InlineData(SecretKind.Secret, FeatureLevels.Third)]
    [InlineData(SecretKind.Secret, FeatureLevels.Fourth)]
    [InlineData(SecretKind.Config, FeatureLevels.Fourth)]
    public void A_rollback_restores_declared_files_and_keeps_external_ones(SecretKind kind, int level)
    {
        _scene = new(featureLevel: level);
        Create(kind, "app_key", 1);
        Create(kind, "app_spare", 1);
        Deploy(Using(kind, "app_key") with { Secrets = [FileOf(kind, "app_own", 1)] });
        Deploy(Using(kind, "app_key") with { Secrets = [FileOf(kind, "app_own", 2), FileOf(kind, "app_new", 2)] });
        SecretRecord key = Find(kind, "app_key")!;
        Do(t => SecretCommands.Update(t, kind, key.Id, key.Meta.Version, Mark, [9], refresh: null, _scene.Ids));
        Do(t => SecretCommands.Remove(t, kind, Find(kind, "app_spare")!.Id));
        Create(kind, "app_next", 3);
        Do(t => NetworkCommands.Create(t, new() { Name = "app_extra", Labels = Mark }, _scene.Ids));

        Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));

        Assert.Equal(["app_key 9", "app_next 3", "app_own 1"], Files());
        Assert.Equal(
            Find(kind, "app_key")!.Id,
            _scene.State.FindServiceByName("app_web")!.Spec.Container.Secrets[0].Id
        );
        Assert.Empty(Stack.Leaving);
    }

    [Fact]
    public void An_external_secret_that_was_replaced_by_one_of_the_same_name_does_not_prevent_a_rollback()
    {
        Create(SecretKind.Secret, "app_key", 1);
        Create(SecretKind.Secret, "app_other", 1);
        Deploy(Using(SecretKind.Secret, "app_key"));
        Deploy(Using(SecretKind.Secret, "app_other"));
        _scene.Change(t => t.Delete(Find(SecretKind.Secret, "app_key")!));
        Create(SecretKind.Secret, "app_key", 2);

        Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));

        Assert.Equal(["app_key 2", "app_other 1"], Files());
    }

    [Fact]
    public void Pruning_removes_what_the_file_dropped_long_ago_and_before_an_upgrade()
    {
        _scene = new(featureLevel: FeatureLevels.Third);
        Create(SecretKind.Secret, "app_key", 1);
        Create(SecretKind.Secret, "app_unused", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Secrets = [FileOf(SecretKind.Secret, "app_old", 1)] });
        _scene.RaiseTo(FeatureLevels.Fourth);
        for (byte release = 0; release <= RevisionHistory.Kept; release++)
        {
            Deploy(spec with { Secrets = [FileOf(SecretKind.Config, "app_release", release)] });
        }

        Deploy(spec, prune: true);

        Assert.Equal(["app_key 1", "app_unused 1"], Files());
    }

    [Fact]
    public void Pruning_keeps_a_declared_config_that_a_route_names()
    {
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Secrets = [FileOf(SecretKind.Config, "app_page", 1)] });
        RouteSpec route = RouteSyntax.Parse("a.test,tls=off,error-page=app_page").Value;

        Deploy(spec with { Services = [spec.Services[0] with { Routes = [route] }] }, prune: true);

        Assert.Equal(["app_key 1", "app_page 1"], Files());
    }

    [Fact]
    public void A_secret_that_is_removed_and_created_again_by_hand_is_external()
    {
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Secrets = [FileOf(SecretKind.Secret, "app_token", 1)] });
        Do(t => SecretCommands.Remove(t, SecretKind.Secret, Find(SecretKind.Secret, "app_token")!.Id));
        Create(SecretKind.Secret, "app_token", 2);

        Deploy(spec, prune: true);

        Assert.Equal(["app_key 1", "app_token 2"], Files());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_network_that_is_gone_and_created_again_by_hand_is_external(bool wasPruned)
    {
        NetworkSpec network = new() { Name = "app_extra", Labels = Mark };
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Networks = [network] });
        NetworkRecord first = _scene.State.FindNetworkByName(network.Name)!;
        if (wasPruned)
        {
            Deploy(spec, prune: true);
            _scene.Change(t => t.Delete(first));
        }
        else
        {
            Do(t => NetworkCommands.Remove(t, first.Id));
        }

        Do(t => NetworkCommands.Create(t, network, _scene.Ids));
        Deploy(spec, prune: true);

        Assert.Empty(Stack.Leaving);
        Assert.NotNull(_scene.State.FindNetworkByName(network.Name));
    }

    [Fact]
    public void A_rollback_keeps_a_network_that_was_pruned_but_is_not_gone_yet()
    {
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        NetworkSpec network = new() { Name = "app_extra", Labels = Mark };
        Deploy(spec with { Networks = [network] });
        Deploy(spec, prune: true);
        Assert.Single(Stack.Leaving);

        _scene.Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));

        Assert.Empty(Stack.Leaving);
        Assert.Equal([network.Name], Stack.Declared!.Networks);
    }

    [Theory]
    [InlineData(FeatureLevels.Third, "app_declared app_extra app_used")]
    [InlineData(FeatureLevels.Fourth, "app_declared app_used")]
    public void A_rollback_creates_the_missing_networks_that_it_may_need(int level, string expected)
    {
        _scene = new(featureLevel: level);
        Create(SecretKind.Secret, "app_key", 1);
        Do(t => NetworkCommands.Create(t, new() { Name = "app_used", Labels = Mark }, _scene.Ids));
        Do(t => NetworkCommands.Create(t, new() { Name = "app_extra", Labels = Mark }, _scene.Ids));
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        ServiceSpec attached = spec.Services[0] with { Networks = [new("app_used", default, [])] };
        Deploy(spec with { Services = [attached], Networks = [new() { Name = "app_declared", Labels = Mark }] });
        Deploy(spec, prune: true);
        foreach (NetworkRecord network in StackMembers.NetworksOf(_scene.State, "app"))
        {
            _scene.Change(t => t.Delete(network));
        }

        Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));

        IEnumerable<string> names = StackMembers.NetworksOf(_scene.State, "app").Select(one => one.Spec.Name);
        Assert.Equal(expected.Split(' '), names.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(SecretKind.Secret)]
    [InlineData(SecretKind.Config)]
    public void A_rollback_is_refused_while_a_declared_file_is_missing_that_no_service_uses(SecretKind kind)
    {
        Create(kind, "app_key", 1);
        StackSpec spec = Using(kind, "app_key");
        Deploy(spec with { Secrets = [FileOf(kind, "app_shared", 1)] });
        Deploy(spec with { Secrets = [FileOf(kind, "app_shared", 2)] });
        Do(t => SecretCommands.Remove(t, kind, Find(kind, "app_shared")!.Id));

        ClusterError? error = null;
        _scene.Change(t => error = StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids).Error);
        Assert.Contains("app_shared", error?.Message, StringComparison.Ordinal);

        Create(kind, "app_shared", 3);
        Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));
        Assert.Equal(["app_key 1", "app_shared 3"], Files());
    }

    [Fact]
    public void A_rollback_does_not_need_a_declared_file_that_was_gone_before_the_revision_ended()
    {
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Secrets = [FileOf(SecretKind.Secret, "app_old", 1)] });
        _scene.Change(t => t.Delete(Find(SecretKind.Secret, "app_old")!));
        Deploy(spec with { Secrets = [FileOf(SecretKind.Secret, "app_new", 1)] });

        Do(t => StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids));

        Assert.Equal(["app_key 1"], Files());
    }

    [Fact]
    public void A_rollback_is_refused_if_a_config_of_its_routes_was_removed()
    {
        Create(SecretKind.Secret, "app_key", 1);
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        ServiceSpec routed = spec.Services[0] with
        {
            Routes = [RouteSyntax.Parse("a.test,tls=off,error-page=app_page").Value],
        };
        Deploy(spec with { Services = [routed], Secrets = [FileOf(SecretKind.Config, "app_page", 1)] });
        Deploy(spec);
        _scene.Change(t => t.Delete(Find(SecretKind.Config, "app_page")!));

        ClusterError? error = null;
        _scene.Change(t => error = StackCommands.Rollback(t, Stack.Id, revision: 1, _scene.Ids).Error);

        Assert.Contains("app_page", error?.Message, StringComparison.Ordinal);
        Assert.Empty(_scene.State.FindServiceByName("app_web")!.Spec.Routes);
    }

    [Fact]
    public void External_objects_are_no_drift()
    {
        Create(SecretKind.Secret, "app_key", 1);
        Do(t => NetworkCommands.Create(t, new() { Name = "app_extra", Labels = Mark }, _scene.Ids));
        StackSpec spec = Using(SecretKind.Secret, "app_key");
        Deploy(spec with { Secrets = [FileOf(SecretKind.Secret, "app_old", 1)] });
        Deploy(spec);

        ValueList<string> drift = GitDrift.Find(_scene.State, Stack, GitDrift.Capture(_scene.State, spec, "abc"));

        Assert.Equal("secret app_old is not in the file", Assert.Single(drift));
    }

    private static SecretSpec FileOf(SecretKind kind, string name, byte content) =>
        new()
        {
            Kind = kind,
            Name = name,
            Labels = Mark,
            Content = [content],
        };

    private static StackSpec Using(SecretKind kind, string name)
    {
        SecretReference file = new(kind, name, default, "/key", 0, 0, SecretReference.DefaultMode);
        ServiceSpec web = new()
        {
            Name = "app_web",
            Labels = Mark,
            Container = new() { Image = "lab/web:1", Secrets = [file] },
        };
        return new() { Name = "app", Services = [web] };
    }

    private IEnumerable<string> Files() =>
        _scene
            .State.Secrets.Where(file => !file.IsReplaced)
            .Select(file => $"{file.Name} {file.Content[0]}")
            .Order(StringComparer.Ordinal);

    private SecretRecord? Find(SecretKind kind, string name) => _scene.State.FindSecretByName(kind, name);

    private void Create(SecretKind kind, string name, byte content) =>
        Do(t => SecretCommands.Create(t, FileOf(kind, name, content), _scene.Ids));

    private void Deploy(StackSpec spec, bool prune = false) =>
        Do(t => StackCommands.Deploy(t, spec, prune, _scene.Ids));

    private void Do<T>(Func<Cluster.Store.WorkingTransaction, Result<T>> command)
    {
        _scene.Advance(TimeSpan.FromSeconds(1));
        _scene.Do(command);
    }
}

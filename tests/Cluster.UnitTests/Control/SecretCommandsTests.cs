using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class SecretCommandsTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Names_are_unique_within_a_kind()
    {
        SecretRecord secret = Create(SecretKind.Secret, "key"), config = Create(SecretKind.Config, "key");
        Assert.Equal(secret, Lookup.Secret(_scene.State, SecretKind.Secret, "key").Value);
        Assert.Equal(config, Lookup.Secret(_scene.State, SecretKind.Config, config.Id.ToString()).Value);
        Assert.Equal("no such secret: " + config.Id, Lookup.Secret(_scene.State, SecretKind.Secret, config.Id.ToString()).Error!.Message);
        Assert.Equal("no such config: " + secret.Id, _scene.Refuses(t => SecretCommands.Remove(t, SecretKind.Config, secret.Id)).Message);
        Assert.Equal(ErrorKind.AlreadyExists, _scene.Refuses(t => SecretCommands.Create(t, SpecOf(SecretKind.Secret, "key", 1), _scene.Ids)).Kind);
    }

    [Theory]
    [InlineData(SecretKind.Secret, 0, "secret key is empty")]
    [InlineData(SecretKind.Secret, 512_001, "at most 512000 are allowed")]
    [InlineData(SecretKind.Config, 1_024_001, "at most 1024000 are allowed")]
    public void Refuses_contents_that_are_too_large_or_missing(SecretKind kind, int bytes, string reason) =>
        Assert.Contains(
            reason, _scene.Refuses(t => SecretCommands.Create(t, SpecOf(kind, "key", bytes), _scene.Ids)).Message, StringComparison.Ordinal);

    [Fact]
    public void Tells_a_retry_what_became_of_the_first_answer()
    {
        SecretRecord secret = Create(SecretKind.Secret, "key");
        RequestKind<SecretRecord> request = SecretCommands.CreateRequest(SecretKind.Secret);
        Assert.Equal(("secret.create", secret), (request.Operation, request.Again(_scene.State, secret.Id.Value).Value));
        _scene.Do(t => SecretCommands.Remove(t, SecretKind.Secret, secret.Id));
        Assert.Equal(ErrorKind.NotFound, request.Again(_scene.State, secret.Id.Value).Error?.Kind);
    }

    [Fact]
    public void Gives_services_another_content_by_an_update_and_keeps_the_old_one_for_the_way_back()
    {
        SecretRecord first = Create(SecretKind.Secret, "key");
        _scene.AddNode();
        ServiceId service = _scene.AddService("web", 2, spec => With(spec, "key"));
        _scene.AgentsObey();
        SecretRecord second = Change(first, 9);
        Assert.Equal((2, 9, false), (second.Revision, second.Content[0], first.Id == second.Id));
        Assert.Equal(second, _scene.State.FindSecretByName(SecretKind.Secret, "key"));
        Assert.Equal(UpdateState.Updating, _scene.State.GetService(service)!.Update!.State);
        Assert.Equal(second.Id, _scene.State.GetService(service)!.Spec.Container.Secrets[0].Id);
        for (int i = 0; i < 10; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(30));
        }

        Assert.Equal(UpdateState.Completed, _scene.State.GetService(service)!.Update!.State);

        _scene.Rollback(service);
        Assert.Equal(first.Id, _scene.State.GetService(service)!.Spec.Container.Secrets[0].Id);
        Assert.Contains(
            "in use by service web", _scene.Refuses(t => SecretCommands.Remove(t, SecretKind.Secret, second.Id)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Forgets_an_old_content_when_nothing_uses_it_and_nobody_would_go_back_to_it()
    {
        SecretRecord first = Create(SecretKind.Config, "site");
        SecretRecord second = Change(first, 9);
        Assert.NotNull(_scene.State.GetSecret(first.Id));
        _scene.Settle();
        Assert.Equal([second.Id], _scene.State.Secrets.Select(file => file.Id));
    }

    [Fact]
    public void Changes_a_content_in_its_place_for_containers_that_run()
    {
        SecretRecord first = Create(SecretKind.Config, "site");
        ServiceId service = _scene.AddService("web", 1, spec => With(spec, "site", SecretKind.Config));
        SecretRecord second = _scene.Do(t => SecretCommands.Update(
            t, first.Kind, first.Id, first.Meta.Version, first.Labels, [9], new HotReload("HUP"), _scene.Ids));
        Assert.Equal((first.Id, 2, "HUP"), (second.Id, second.Revision, second.Refresh!.Signal));
        Assert.Null(_scene.State.GetService(service)!.Update);
    }

    [Fact]
    public void Refuses_a_change_of_what_has_changed_and_writes_nothing_for_the_same()
    {
        SecretRecord first = Create(SecretKind.Secret, "key");
        SecretRecord same = _scene.Do(t => SecretCommands.Update(t, first.Kind, first.Id, first.Meta.Version, first.Labels, null, null, _scene.Ids));
        Assert.Equal(first, same);
        Change(first, 9);
        ClusterError error =
            _scene.Refuses(t => SecretCommands.Update(t, first.Kind, first.Id, first.Meta.Version, first.Labels, [7], null, _scene.Ids));
        Assert.Equal(ErrorKind.OutOfSequence, error.Kind);
    }

    [Fact]
    public void Does_not_run_a_job_again_for_another_content()
    {
        SecretRecord first = Create(SecretKind.Secret, "key");
        ServiceId id = _scene.AddService("job", 1, spec => With(spec, "key") with { Mode = ServiceMode.ReplicatedJob });
        ServiceRecord before = _scene.State.GetService(id)!;
        Change(first, 9);
        ServiceRecord after = _scene.State.GetService(id)!;
        Assert.Equal(before.Job, after.Job);
        Assert.NotEqual(before.Template, after.Template);
    }

    private SecretRecord Change(SecretRecord file, byte content) => _scene.Do(t => SecretCommands.Update(
        t, file.Kind, file.Id, file.Meta.Version, file.Labels, [content], refresh: null, _scene.Ids));

    private static ServiceSpec With(ServiceSpec spec, string file, SecretKind kind = SecretKind.Secret) => spec with
    {
        Container = spec.Container with { Secrets = [new SecretReference(kind, file, default, file, 0, 0, SecretReference.DefaultMode)] },
    };

    private SecretRecord Create(SecretKind kind, string name) => _scene.Do(t => SecretCommands.Create(t, SpecOf(kind, name, 3), _scene.Ids));

    private static SecretSpec SpecOf(SecretKind kind, string name, int bytes) => new() { Kind = kind, Name = name, Content = [.. new byte[bytes]] };
}

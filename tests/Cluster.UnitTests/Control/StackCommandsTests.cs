using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class StackCommandsTests
{
    private static readonly Labels Mark = Labels.Empty.With(StackRecord.Label, "app");

    private static readonly StackSpec Stack = new()
    {
        Name = "app",
        Networks = [new NetworkSpec { Name = "app_back", Labels = Mark }],
        Secrets = [new SecretSpec { Kind = SecretKind.Secret, Name = "app_key", Labels = Mark, Content = [1, 2, 3] }],
        Services = [Service("app_db"), Service("app_web")],
    };

    private readonly ControlScene _scene = new();

    public StackCommandsTests() => _scene.AddNode();

    [Fact]
    public void Deploys_everything_in_one_transaction()
    {
        ulong before = _scene.State.Version;
        StackDeployment deployment = Deploy(Stack);
        Assert.Equal(before + 1, _scene.State.Version);
        Assert.Equal(["Created Network app_back", "Created Secret app_key", "Created Service app_db", "Created Service app_web"], Texts(deployment));
        Assert.Equal(deployment.Stack, _scene.State.FindStackByName("app"));
        ServiceSpec web = _scene.State.FindServiceByName("app_web")!.Spec;
        Assert.Equal(_scene.State.FindNetworkByName("app_back")!.Id, web.Networks[0].Id);
        Assert.Equal(_scene.State.FindSecretByName(SecretKind.Secret, "app_key")!.Id, web.Container.Secrets[0].Id);
    }

    [Fact]
    public void Writes_nothing_when_nothing_is_different()
    {
        StackDeployment first = Deploy(Stack);
        _scene.AgentsObey();
        _scene.Change(t =>
        {
            StackDeployment again = StackCommands.Deploy(t, Stack, prune: true, _scene.Ids).Value;
            Assert.Empty(again.Changes);
            Assert.Equal(first.Stack, again.Stack);
            Assert.True(t.IsEmpty);
        });
    }

    [Fact]
    public void Leaves_nothing_behind_however_often_it_comes_and_goes()
    {
        int[] before = Counts();
        for (int round = 0; round < 20; round++)
        {
            StackDeployment deployment = Deploy(Stack with { Services = [Service("app_db"), Service("app_web", $"lab/web:{round}")] });
            _scene.AgentsObey();
            _scene.Do(t => StackCommands.Remove(t, deployment.Stack.Id));
            for (int i = 0; i < 10; i++) _scene.AgentsObey();
            Assert.Equal(before, Counts());
        }

        int[] Counts() => [.. Enum.GetValues<Cluster.Store.Table>().Select(_scene.State.CountOf)];
    }

    [Fact]
    public void Changes_only_what_differs_and_removes_what_is_gone_when_asked_to()
    {
        Deploy(Stack);
        StackSpec changed = Stack with { Services = [Service("app_web", "lab/web:2")] };
        Assert.Equal(["Updated Service app_web"], Texts(Deploy(changed)));
        Assert.False(_scene.State.FindServiceByName("app_db")!.Removing);
        Assert.Equal(["Removed Service app_db"], Texts(Deploy(changed, prune: true)));
        Assert.True(Lookup.Service(_scene.State, "app_db").Value.Removing);
        Assert.Equal(["Created Service app_db"], Texts(Deploy(changed with { Services = [.. changed.Services, Service("app_db")] })));
    }

    [Fact]
    public void Removes_networks_and_secrets_with_the_last_that_used_them_when_asked_to()
    {
        Deploy(Stack);
        _scene.AgentsObey();
        StackSpec bare =
            Stack with { Networks = [], Secrets = [], Services = [Service("app_web") with { Networks = [], Container = new() { Image = "a" } }] };
        Assert.Equal(
            ["Removed Service app_db", "Updated Service app_web", "Removed Network app_back", "Removed Secret app_key"],
            Texts(Deploy(bare, prune: true)));
        Assert.NotNull(_scene.State.FindNetworkByName("app_back"));
        Assert.Empty(Deploy(bare, prune: true).Changes);
        for (int i = 0; i < 10; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(30));
        }

        Assert.Null(_scene.State.FindNetworkByName("app_back"));
        Assert.Null(_scene.State.FindSecretByName(SecretKind.Secret, "app_key"));
    }

    [Fact]
    public void Goes_back_to_what_a_stack_was_and_forward_again()
    {
        StackId id = Deploy(Stack).Stack.Id;
        StackSpec changed =
            Stack with { Secrets = [Stack.Secrets[0] with { Content = [9] }], Services = [Service("app_web", "lab/web:2"), Service("app_new")] };
        Deploy(changed, prune: true);
        Assert.Equal([1, 2], RevisionHistory.Of(_scene.State, _scene.State.GetStack(id)!).Select(revision => revision.Key.Number));
        Assert.Contains("no revision 7", _scene.Refuses(t => StackCommands.Rollback(t, id, 7, _scene.Ids)).Message, StringComparison.Ordinal);

        _scene.Do(t => StackCommands.Rollback(t, id, 0, _scene.Ids));
        Assert.Equal("lab/web:1", _scene.State.FindServiceByName("app_web")!.Spec.Container.Image);
        Assert.Equal([1, 2, 3], _scene.State.FindSecretByName(SecretKind.Secret, "app_key")!.Content.ToArray());
        Assert.Equal((true, true), (_scene.State.FindServiceByName("app_db") is not null, _scene.State.FindServiceByName("app_new") is null));

        _scene.Do(t => StackCommands.Rollback(t, id, 0, _scene.Ids));
        Assert.Equal("lab/web:2", _scene.State.FindServiceByName("app_web")!.Spec.Container.Image);
        Assert.Equal(4, _scene.State.GetStack(id)!.Revision.Number);
    }

    [Fact]
    public void Lets_a_service_have_the_port_that_another_of_the_stack_gives_up()
    {
        ValueList<PortSpec> port = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)];
        ServiceSpec db = Service("app_db"), web = Service("app_web");
        Deploy(Stack with { Services = [db, web with { Ports = port }] });
        Assert.Equal(["Updated Service app_web", "Updated Service app_db"], Texts(Deploy(Stack with { Services = [db with { Ports = port }, web] })));
        Assert.Equal(
            ["Removed Service app_db", "Updated Service app_web"], Texts(Deploy(Stack with { Services = [web with { Ports = port }] }, prune: true)));
        _scene.AddService("other", 1, spec => spec with { Ports = [new(PortProtocol.Tcp, 80, 8081, PublishMode.Ingress)] });
        Assert.Contains(
            "other",
            Refused(Stack with { Services = [web with { Ports = [port[0] with { PublishedPort = 8081 }] }] }).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Prunes_a_service_after_those_that_depend_on_it_and_gives_its_port_to_another_at_once()
    {
        ValueList<PortSpec> port = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)];
        ServiceSpec web = Service("app_web") with { DependsOn = [new ServiceDependency("app_db", DependencyCondition.Started)] };
        Deploy(Stack with { Services = [Service("app_db") with { Ports = port }, web] });
        _scene.AgentsObey();
        ServiceRecord db = _scene.State.FindServiceByName("app_db")!;
        ServiceId going = _scene.State.FindServiceByName("app_web")!.Id;

        Deploy(Stack with { Services = [Service("app_api") with { Ports = port }] }, prune: true);
        _scene.Settle();
        Assert.Equal((TaskState.Running, TaskState.Remove), (_scene.TasksOf(db.Id)[0].DesiredState, _scene.TasksOf(going)[0].DesiredState));
        Assert.Equal(db.Addresses, _scene.State.GetService(db.Id)!.Addresses);
        Assert.Equal(8080, Assert.Single(_scene.State.FindServiceByName("app_api")!.PublishedPorts).PublishedPort);
        _scene.AgentsObey();
        Assert.Equal("app_api", Assert.Single(_scene.State.Services).Spec.Name);
    }

    [Fact]
    public void Replaces_no_containers_again_that_were_replaced_by_force()
    {
        Deploy(Stack);
        ServiceRecord web = _scene.State.FindServiceByName("app_web")!;
        _scene.Do(t => ServiceCommands.Update(t, web.Id, web.Meta.Version, web.Spec with { ForceUpdate = 1 }));
        Assert.Empty(Deploy(Stack).Changes);
    }

    [Fact]
    public void Leaves_nothing_of_a_stack_that_is_refused()
    {
        StackSpec broken =
            Stack with { Services = [Service("app_db"), Service("app_web") with { Networks = [new NetworkAttachment("nowhere", default, [])] }] };
        ClusterError error = Refused(broken);
        Assert.StartsWith("stack app was not deployed: service app_web: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("nowhere", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_to_take_over_what_is_not_of_the_stack()
    {
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "app_back" }, _scene.Ids));
        Assert.Contains(
            "network app_back already exists and is not part of stack app: declare it external", Refused(Stack).Message, StringComparison.Ordinal);
        _scene.AddService("app_db", 1);
        Assert.Contains(
            "service app_db: it already exists", Refused(Stack with { Networks = [], Secrets = [] }).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Gives_a_secret_another_content_and_updates_who_uses_it()
    {
        Deploy(Stack);
        SecretId before = _scene.State.FindSecretByName(SecretKind.Secret, "app_key")!.Id;
        StackDeployment deployment = Deploy(Stack with { Secrets = [Stack.Secrets[0] with { Content = [9] }] });
        SecretRecord after = _scene.State.FindSecretByName(SecretKind.Secret, "app_key")!;
        Assert.Equal((9, 2), (after.Content[0], after.Revision));
        Assert.Contains(deployment.Changes, change => change is { Action: StackAction.Updated, Member: StackMember.Secret, Name: "app_key" });
        Assert.DoesNotContain(_scene.State.Services, service => service.Spec.Container.Secrets.Any(file => file.Id == before));
    }

    [Fact]
    public void Refuses_what_cannot_change_and_says_what_to_do()
    {
        Deploy(Stack);
        Assert.Contains(
            "network app_back has the subnet",
            Refused(Stack with { Networks = [Stack.Networks[0] with { Subnet = Subnet.Parse("10.9.0.0/24") }] }).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "network app_back already exists with other settings",
            Refused(Stack with { Networks = [Stack.Networks[0] with { IsInternal = true }] }).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Removes_services_then_what_they_used_then_the_stack()
    {
        StackId id = Deploy(Stack).Stack.Id;
        _scene.AgentsObey();
        _scene.Do(t => StackCommands.Remove(t, id));
        _scene.Do(t => StackCommands.Remove(t, id));
        _scene.Settle();
        Assert.Equal(
            (2, 1, 1, 1), (_scene.State.ServiceCount, _scene.State.Networks.Count(), _scene.State.Secrets.Count(), _scene.State.Stacks.Count()));
        Assert.Contains("still being removed", Refused(Stack).Message, StringComparison.Ordinal);
        _scene.AgentsObey();
        Assert.Equal(
            (0, 0, 0, 0), (_scene.State.ServiceCount, _scene.State.Networks.Count(), _scene.State.Secrets.Count(), _scene.State.Stacks.Count()));
        Assert.Equal(4, Deploy(Stack).Changes.Count);
    }

    [Fact]
    public void Refuses_to_remove_what_others_need()
    {
        StackId id = Deploy(Stack).Stack.Id;
        _scene.AddService("other", 1, spec => spec with { Networks = [new NetworkAttachment("app_back", default, [])] });
        ClusterError error = Refuses(t => StackCommands.Remove(t, id));
        Assert.Contains("network app_back is in use by service other", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Removes_also_what_got_the_label_in_the_meantime()
    {
        StackId id = Deploy(Stack).Stack.Id;
        _scene.AgentsObey();
        _scene.Do(t => StackCommands.Remove(t, id));
        _scene.AddService("late", 1, spec => spec with { Labels = Mark });
        _scene.AgentsObey();
        Assert.Equal((0, 0), (_scene.State.ServiceCount, _scene.State.Stacks.Count()));
    }

    [Fact]
    public void Lets_nobody_begin_to_use_what_is_being_removed()
    {
        StackId id = Deploy(Stack).Stack.Id;
        _scene.AgentsObey();
        _scene.Do(t => StackCommands.Remove(t, id));
        ServiceSpec other = Service("other") with { Labels = Labels.Empty };
        Assert.Contains(
            "network app_back is being removed with stack app",
            Refuses(t => ServiceCommands.Create(t, other, _scene.Ids)).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "secret app_key is being removed with stack app",
            Refuses(t => ServiceCommands.Create(t, other with { Networks = [] }, _scene.Ids)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Knows_a_stack_that_somebody_made_one_by_one()
    {
        _scene.Do(t => NetworkCommands.Create(t, Stack.Networks[0], _scene.Ids));
        _scene.Do(t => SecretCommands.Create(t, Stack.Secrets[0], _scene.Ids));
        _scene.Settle();
        Assert.Empty(_scene.State.Stacks);
        _scene.Do(t => ServiceCommands.Create(t, Service("app_web"), _scene.Ids));
        _scene.AgentsObey();
        StackRecord stack = _scene.State.FindStackByName("app")!;
        Assert.Equal(_scene.State.FindServiceByName("app_web")!.Revision, stack.Revision);
        StackDeployment deployment = Deploy(Stack);
        Assert.Equal((stack.Id, 2), (deployment.Stack.Id, deployment.Stack.Revision.Number));
        Assert.Equal(["Created Service app_db"], Texts(deployment));

        _scene.Do(t => StackCommands.Remove(t, stack.Id));
        _scene.AgentsObey();
        Assert.Equal(
            (0, 0, 0, 0), (_scene.State.ServiceCount, _scene.State.Networks.Count(), _scene.State.Secrets.Count(), _scene.State.Stacks.Count()));
    }

    [Fact]
    public void Has_no_stack_any_more_when_somebody_has_removed_all_of_it_one_by_one()
    {
        Deploy(Stack);
        _scene.AgentsObey();
        Deploy(Stack with { Secrets = [Stack.Secrets[0] with { Content = [9] }] });
        _scene.AgentsObey();
        foreach (ServiceRecord service in _scene.State.Services.ToArray()) _scene.Do(t => ServiceCommands.Remove(t, service.Id));
        _scene.AgentsObey();
        SecretRecord file = _scene.State.FindSecretByName(SecretKind.Secret, "app_key")!;
        _scene.Do(t => SecretCommands.Remove(t, SecretKind.Secret, file.Id));
        _scene.Settle();
        Assert.False(Assert.Single(_scene.State.Stacks).Removing);
        _scene.Do(t => NetworkCommands.Remove(t, Assert.Single(_scene.State.Networks).Id));
        _scene.Settle();
        Assert.Equal((0, 0), (_scene.State.Secrets.Count(), _scene.State.Stacks.Count()));
    }

    [Fact]
    public void Removes_a_secret_as_soon_as_the_last_task_that_used_it_has_ended()
    {
        StackId id = Deploy(Stack with { Networks = [], Services = [] }).Stack.Id;
        ServiceId other = _scene.AddService("other", 1, spec => spec with { Container = Service("other").Container });
        _scene.AgentsObey();
        _scene.Update(other, spec => spec with { Container = spec.Container with { Secrets = [] } });
        _scene.Do(t => StackCommands.Remove(t, id));
        _scene.Settle();
        Assert.Single(_scene.State.Secrets);
        _scene.AgentsObey();
        Assert.Equal((0, 0, 2), (_scene.State.Secrets.Count(), _scene.State.Stacks.Count(), _scene.TasksOf(other).Count));
    }

    [Fact]
    public void Tells_a_retry_what_became_of_the_stack()
    {
        StackDeployment first = Deploy(Stack);
        UInt128 kept = StackCommands.DeployRequest.ObjectOf(first);
        Assert.Equal(first.Stack, StackCommands.DeployRequest.Again(_scene.State, kept).Value.Stack);
        _scene.Do(t => StackCommands.Remove(t, first.Stack.Id));
        _scene.AgentsObey();
        Assert.Equal(ErrorKind.NotFound, StackCommands.DeployRequest.Again(_scene.State, kept).Error?.Kind);
    }

    private static ServiceSpec Service(string name, string image = "lab/web:1") => new()
    {
        Name = name,
        Labels = Mark,
        Container = new ContainerSpec
        {
            Image = image,
            Secrets = [new SecretReference(SecretKind.Secret, "app_key", default, "key", 0, 0, SecretReference.DefaultMode)],
        },
        Networks = [new NetworkAttachment("app_back", default, [])],
    };

    private static IEnumerable<string> Texts(StackDeployment deployment) =>
        deployment.Changes.Select(change => $"{change.Action} {change.Member} {change.Name}");

    private StackDeployment Deploy(StackSpec spec, bool prune = false) => _scene.Do(t => StackCommands.Deploy(t, spec, prune, _scene.Ids));

    private ClusterError Refused(StackSpec spec) => Refuses(t => StackCommands.Deploy(t, spec, prune: false, _scene.Ids));

    private ClusterError Refuses<T>(Func<Cluster.Store.WorkingTransaction, Result<T>> command)
    {
        ClusterError? error = null;
        _scene.Change(t =>
        {
            error = command(t).Error;
            Assert.True(t.IsEmpty);
        });
        return error ?? throw new InvalidOperationException("it was not refused");
    }
}

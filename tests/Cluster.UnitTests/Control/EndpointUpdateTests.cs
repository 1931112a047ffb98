using Cluster.Control.Api;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What becomes of a service's addresses and ports when its spec changes, forward and back.</summary>
public sealed class EndpointUpdateTests
{
    private readonly ControlScene _scene = new();

    public EndpointUpdateTests() => _scene.AddNode();

    [Fact]
    public void Keeps_what_it_still_needs_and_gives_back_the_rest()
    {
        AddNetwork("back");
        AddNetwork("front");
        ServiceId web = _scene.AddService("web", 1, s => On(Publishing(s, 8080, 0), "back"));
        AttachedAddress address = Web(web).Addresses.Single();
        _scene.Update(web, s => On(Publishing(s, 9090, 0), "back", "front"));
        Assert.Equal((address, 2), (Web(web).Addresses[0], Web(web).Addresses.Count));
        Assert.Equal([9090, 30000], Web(web).PublishedPorts.Select(port => port.PublishedPort));
        Assert.Equal([9090, 30000], _scene.State.PublishedPorts.Select(port => port.Key.Port));
        _scene.Update(web, s => On(s, "front") with { Ports = [], EndpointMode = EndpointMode.Dnsrr });
        Assert.Empty(_scene.State.PublishedPorts);
        Assert.Empty(Web(web).Addresses);
    }

    [Fact]
    public void Refuses_a_change_that_wants_what_another_service_has()
    {
        _scene.AddService("api", 1, s => Publishing(s, 9090));
        ServiceId web = _scene.AddService("web", 1, s => Publishing(s, 8080));
        ServiceRecord before = Web(web);
        Assert.Contains(
            "port 9090/tcp is in use by service api",
            _scene.Refuses(t => ServiceCommands.Update(t, web, before.Meta.Version, Publishing(before.Spec, 9090))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_to_go_back_to_a_spec_that_cannot_be_any_more()
    {
        NetworkRecord back = AddNetwork("back");
        ServiceId web = _scene.AddService("web", 1, s => On(Publishing(s, 8080), "back"));
        _scene.Update(web, s => s with { Ports = [], Networks = [] });
        ServiceId api = _scene.AddService("api", 1, s => Publishing(s, 8080));
        Finish(web);
        Assert.Contains(
            "port 8080/tcp is in use by service api",
            _scene.Refuses(t => ServiceCommands.Rollback(t, web, Web(web).Meta.Version)).Message,
            StringComparison.Ordinal);
        _scene.Do(t => ServiceCommands.Remove(t, api));
        _scene.Do(t => NetworkCommands.Remove(t, back.Id));
        Assert.Contains(
            "cannot roll back to its previous spec: service web: no such network: back",
            _scene.Refuses(t => ServiceCommands.Rollback(t, web, Web(web).Meta.Version)).Message,
            StringComparison.Ordinal);

        // Another one of that name will do.
        AddNetwork("back");
        Assert.Equal("10.0.1.2", _scene.Rollback(web).Addresses.Single().Address.ToString());
    }

    [Fact]
    public void Pauses_a_failed_update_that_cannot_be_rolled_back()
    {
        ServiceId web = _scene.AddService(
            "web", 1, s => Publishing(s, 8080) with { Update = new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback } });
        _scene.AgentsObey();
        _scene.Update(web, s => s with { Ports = [] });
        _scene.AddService("api", 0, s => Publishing(s, 8080));
        _scene.AgentsObey();
        _scene.Report(_scene.CurrentOf(web).Single(), TaskState.Failed, "no");
        _scene.Settle();
        Assert.Equal(UpdateState.Paused, Web(web).Update!.State);
        Assert.Contains(
            "it cannot be rolled back: service web: port 8080/tcp is in use by service api", Web(web).Update!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Rolls_a_failed_update_back_with_ports_and_addresses()
    {
        AddNetwork("back");
        ServiceId web = _scene.AddService(
            "web", 1, s => On(Publishing(s, 8080), "back") with { Update = new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback } });
        _scene.AgentsObey();
        _scene.Update(web, s => s with { Ports = [], Networks = [] });
        Assert.Empty(_scene.State.PublishedPorts);
        _scene.AgentsObey();
        _scene.Report(_scene.CurrentOf(web).Single(), TaskState.Failed, "no");
        Finish(web);
        Assert.Equal(
            (UpdateState.RollbackCompleted, 8080, 1),
            (Web(web).Update!.State, _scene.State.PublishedPorts.Single().Key.Port, Web(web).Addresses.Count));
        Assert.Equal(2, _scene.CurrentOf(web).Single().Addresses.Count);
    }

    [Fact]
    public void Rolls_a_failed_update_back_to_a_network_that_was_created_again()
    {
        NetworkRecord removed = AddNetwork("back");
        UpdatePolicy policy = new() { FailureAction = UpdateFailureAction.Rollback };
        ServiceId web = _scene.AddService("web", 1, s => On(s, "back") with { Update = policy });
        _scene.AgentsObey();
        _scene.Update(web, s => s with { Networks = [] });
        _scene.AgentsObey();
        _scene.Do(t => NetworkCommands.Remove(t, removed.Id));
        NetworkRecord recreated = AddNetwork("back");

        _scene.Report(_scene.CurrentOf(web).Single(), TaskState.Failed, "no");
        Finish(web);

        Assert.Equal(UpdateState.RollbackCompleted, Web(web).Update!.State);
        Assert.NotEqual(removed.Id, recreated.Id);
        Assert.Equal(recreated.Id, Web(web).Spec.Networks.Single().Id);
        Assert.Equal(recreated.Id, Web(web).Addresses.Single().NetworkId);
    }

    [Fact]
    public void Makes_room_on_a_full_network_for_tasks_that_are_to_start_first()
    {
        // Five addresses: the service's and four tasks'.
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "tiny", Subnet = Subnet.Parse("10.1.0.0/29") }, _scene.Ids));
        ServiceId web = _scene.AddService(
            "web", 4, s => On(s, "tiny") with { Update = new UpdatePolicy { Order = UpdateOrder.StartFirst, Monitor = TimeSpan.Zero } });
        _scene.AgentsObey();
        _scene.UpdateImage(web, "lab/web:2");
        Finish(web);
        Assert.Equal(UpdateState.Completed, Web(web).Update!.State);
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal((TaskState.Running, Web(web).Template), (task.Status.State, task.Template)));
    }

    private ServiceRecord Web(ServiceId id) => _scene.State.GetService(id)!;

    private void Finish(ServiceId id)
    {
        for (int i = 0; i < 100 && Web(id).Update!.IsGoingOn; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private NetworkRecord AddNetwork(string name) => _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = name }, _scene.Ids));

    private static ServiceSpec On(ServiceSpec spec, params string[] networks) =>
        spec with { Networks = networks.Select(name => new NetworkAttachment(name, default, [])).ToValueList() };

    private static ServiceSpec Publishing(ServiceSpec spec, params int[] ports) =>
        spec with { Ports = ports.Select((port, i) => new PortSpec(PortProtocol.Tcp, 80 + i, port, PublishMode.Ingress)).ToValueList() };
}

using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class TaskAddressLoopTests
{
    private readonly ControlScene _scene = new();

    public TaskAddressLoopTests() => _scene.AddNode();

    [Fact]
    public void Gives_each_task_an_address_on_each_network_and_on_the_ingress_network()
    {
        AddNetwork("back", "10.1.0.0/24");
        AddNetwork("front", "10.2.0.0/24");
        ServiceId web = _scene.AddService(
            "web", 2, s => On(s, "front", "back") with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] });
        _scene.Settle();
        TaskRecord[] tasks = [.. _scene.TasksOf(web)];
        Assert.Equal(["10.2.0.3", "10.1.0.3", "10.255.0.2"], tasks[0].Addresses.Select(a => a.Address.ToString()));
        Assert.Equal(["10.2.0.4", "10.1.0.4", "10.255.0.3"], tasks[1].Addresses.Select(a => a.Address.ToString()));
        Assert.All(tasks, task => Assert.All(task.Addresses, address => Assert.Equal(task.Id.Value, _scene.State.GetAddressClaim(address)!.Owner)));
        Assert.Equal(8, _scene.State.AddressClaims.Count());
    }

    [Fact]
    public void Gives_an_address_back_when_the_task_has_ended_and_not_again_at_once()
    {
        AddNetwork("back", "10.1.0.0/24");
        ServiceId web = _scene.AddService("web", 1, s => On(s, "back") with { Restart = new RestartPolicy { Delay = TimeSpan.Zero } });
        _scene.AgentsObey();
        TaskRecord first = _scene.CurrentOf(web).Single();
        _scene.Report(first, TaskState.Failed);
        Assert.Null(_scene.State.GetAddressClaim(first.Addresses[0]));
        _scene.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(("10.1.0.3", "10.1.0.4"), (AddressOf(first), AddressOf(_scene.CurrentOf(web).Single())));
        _scene.Scale(web, 0);
        _scene.AgentsObey();
        Assert.Equal(_scene.State.GetService(web)!.Addresses, _scene.State.AddressClaims.Select(claim => claim.Key));
    }

    [Fact]
    public void Begins_anew_at_the_end_of_the_subnet()
    {
        // Five addresses: .2 is the service's.
        AddNetwork("back", "10.1.0.0/29");
        ServiceId web = _scene.AddService("web", 1, s => On(s, "back"));
        List<string> given = [];
        for (int i = 0; i < 6; i++)
        {
            _scene.AgentsObey();
            given.Add(AddressOf(_scene.CurrentOf(web).Single()));
            _scene.Scale(web, 0);
            _scene.AgentsObey();
            _scene.Scale(web, 1);
        }

        Assert.Equal(["10.1.0.3", "10.1.0.4", "10.1.0.5", "10.1.0.6", "10.1.0.3", "10.1.0.4"], given);
    }

    [Fact]
    public void Gives_addresses_of_the_ip_range_only_but_neither_the_gateway_nor_what_others_have()
    {
        _scene.Do(t => NetworkCommands.Create(
            t,
            new NetworkSpec
            {
                Name = "back",
                Subnet = Subnet.Parse("10.1.0.0/24"),
                Gateway = NetworkAddress.Parse("10.1.0.10"),
                IpRange = Subnet.Parse("10.1.0.8/29"),
                AuxiliaryAddresses = [new AuxiliaryAddress("router", NetworkAddress.Parse("10.1.0.12"))],
            },
            _scene.Ids));
        ServiceId web = _scene.AddService("web", 6, s => On(s, "back"));
        _scene.Settle();
        Assert.Equal("10.1.0.8", _scene.State.GetService(web)!.Addresses.Single().Address.ToString());
        Assert.Equal(
            ["10.1.0.9", "10.1.0.11", "10.1.0.13", "10.1.0.14", "10.1.0.15"],
            _scene.TasksOf(web).Where(task => !task.Addresses.IsEmpty).Select(AddressOf));
        Assert.Equal(
            "network back has no free address in its ip range 10.1.0.8/29; use a network with a larger range",
            _scene.TasksOf(web).Single(task => task.Addresses.IsEmpty).Status.Error);
    }

    [Fact]
    public void Gives_the_first_address_when_another_one_is_the_gateways()
    {
        _scene.Do(t => NetworkCommands.Create(
            t, new NetworkSpec { Name = "back", Subnet = Subnet.Parse("10.1.0.0/29"), Gateway = NetworkAddress.Parse("10.1.0.6") }, _scene.Ids));
        ServiceId web = _scene.AddService("web", 5, s => On(s, "back"));
        _scene.Settle();
        Assert.Equal("10.1.0.1", _scene.State.GetService(web)!.Addresses.Single().Address.ToString());
        Assert.Equal(
            ["10.1.0.2", "10.1.0.3", "10.1.0.4", "10.1.0.5"], _scene.TasksOf(web).Where(task => !task.Addresses.IsEmpty).Select(AddressOf));
    }

    [Fact]
    public void Tells_tasks_that_the_subnet_is_full_and_tries_again_when_an_address_comes_back()
    {
        AddNetwork("back", "10.1.0.0/29");
        ServiceId web = _scene.AddService("web", 7, s => On(s, "back"));
        _scene.AgentsObey();
        Assert.Equal(4, _scene.TasksOf(web).Count(t => t.Status.State == TaskState.Running));
        Assert.All(
            _scene.TasksOf(web).Where(t => t.Status.State == TaskState.New),
            t => Assert.Equal("network back (10.1.0.0/29) has no free address; use a network with a larger subnet", t.Status.Error));
        Assert.False(_scene.Pass());

        _scene.Report(_scene.TasksOf(web).First(t => t.Status.State == TaskState.Running), TaskState.Failed);
        _scene.AgentsObey();

        // The address stays with the failed slot while that waits for its restart delay.
        Assert.Equal(3, _scene.TasksOf(web).Count(t => t.Status.State == TaskState.Running));
        _scene.Advance(TimeSpan.FromSeconds(11));
        _scene.AgentsObey();
        Assert.Equal(4, _scene.TasksOf(web).Count(t => t.Status.State == TaskState.Running));
        Assert.All(_scene.TasksOf(web).Where(t => t.Status.State == TaskState.Running), t => Assert.Empty(t.Status.Error));

        _scene.Scale(web, 4);
        _scene.AgentsObey();
        Assert.Equal(4, _scene.TasksOf(web).Count(t => t.Status.State == TaskState.Running));
        Assert.Equal(5, _scene.State.AddressClaims.Count());
    }

    [Fact]
    public void Keeps_to_the_budget_of_a_pass()
    {
        ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 40 });
        scene.AddNode();
        scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "back" }, scene.Ids));
        ServiceId web = scene.AddService("web", 100, s => On(s, "back"));
        while (scene.Pass()) Assert.InRange(scene.LastPass.Count, 1, 42);
        Assert.Equal(100, scene.TasksOf(web).Select(AddressOf).Distinct().Count());
    }

    private void AddNetwork(string name, string subnet) =>
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = name, Subnet = Subnet.Parse(subnet) }, _scene.Ids));

    private static ServiceSpec On(ServiceSpec spec, params string[] networks) =>
        spec with { Networks = networks.Select(name => new NetworkAttachment(name, default, [])).ToValueList() };

    private static string AddressOf(TaskRecord task) => task.Addresses.Single().Address.ToString();
}

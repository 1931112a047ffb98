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

/// <summary>What a service refers to, and what it has of the cluster for itself: addresses and ports of every node.</summary>
public sealed class ServiceEndpointsTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Stores_the_real_names_and_ids_of_what_a_service_refers_to()
    {
        NetworkRecord back = AddNetwork("back");
        SecretRecord key = AddFile(SecretKind.Secret, "key");
        ServiceRecord web = Create(s => s with
        {
            Networks = [new NetworkAttachment(back.Id.ToString(), default, ["www"])],
            Container =
                s.Container with { Secrets = [new SecretReference(SecretKind.Secret, "key", default, "key", 0, 0, SecretReference.DefaultMode)] },
        });
        Assert.Equal([new NetworkAttachment("back", back.Id, ["www"])], web.Spec.Networks);
        Assert.Equal(
            ("key", key.Id, "key"), (web.Spec.Container.Secrets[0].Name, web.Spec.Container.Secrets[0].Id, web.Spec.Container.Secrets[0].Target));
    }

    [Fact]
    public void Refuses_what_is_not_there_by_name()
    {
        AddNetwork("back");
        AddFile(SecretKind.Config, "key");
        Assert.Equal("service web: no such network: front; 'cluster network ls' lists the existing ones", Refused(s => On(s, "front")));
        Assert.Equal(
            "service web: no such secret: key; 'cluster secret ls' lists the existing ones", Refused(s => With(s, SecretKind.Secret, "key")));
        Assert.Contains("network back is given twice", Refused(s => On(s, "back", IdOf("back"))), StringComparison.Ordinal);
        Create(s => s with { Name = "other", Ports = [new(PortProtocol.Tcp, 80, 80, PublishMode.Ingress)] });
        Assert.Contains("network ingress is for published ports only", Refused(s => On(s, "ingress")), StringComparison.Ordinal);
    }

    [Fact]
    public void Takes_syslog_over_tls_from_the_second_level_on()
    {
        LogDriver driver = new(LogDriver.Syslog, Labels.Empty.With("syslog-address", "tcp+tls://logs.example.org"));
        _scene.RaiseTo(FeatureLevels.Second);
        ServiceSpec spec = Create(s => s with { LogDriver = driver }).Spec;
        Assert.Equal(driver, spec.LogDriver);
        ClusterError error = new ControlScene(featureLevel: FeatureLevels.First)
            .Refuses(t => ServiceChecks.Accept(t, spec));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Keeps_what_a_service_uses_until_its_last_task_has_ended()
    {
        NetworkRecord back = AddNetwork("back");
        SecretRecord key = AddFile(SecretKind.Secret, "key");
        _scene.AddNode();
        ServiceRecord web = Create(s => With(On(s, "back"), SecretKind.Secret, "key"));
        _scene.AgentsObey();
        Assert.Equal("network back is in use by service web", _scene.Refuses(t => NetworkCommands.Remove(t, back.Id)).Message);
        Assert.Equal("secret key is in use by service web", _scene.Refuses(t => SecretCommands.Remove(t, SecretKind.Secret, key.Id)).Message);
        _scene.Do(t => ServiceCommands.Remove(t, web.Id));
        Assert.Equal("network back is in use by service web (being removed)", _scene.Refuses(t => NetworkCommands.Remove(t, back.Id)).Message);
        _scene.AgentsObey();
        _scene.Do(t => NetworkCommands.Remove(t, back.Id));
        _scene.Do(t => SecretCommands.Remove(t, SecretKind.Secret, key.Id));
        Assert.Empty(_scene.State.AddressClaims);
    }

    [Fact]
    public void Gives_a_service_an_address_on_each_network_unless_its_name_stands_for_its_tasks()
    {
        AddNetwork("back");
        ServiceRecord web = Create(s => On(s, "back"));
        Assert.Equal("10.0.1.2", Assert.Single(web.Addresses).Address.ToString());
        Assert.Equal(web.Id.Value, _scene.State.GetAddressClaim(web.Addresses[0])!.Owner);
        Assert.Empty(Create(s => On(s, "back") with { Name = "rr", EndpointMode = EndpointMode.Dnsrr }).Addresses);
        _scene.Do(t => ServiceCommands.Remove(t, web.Id));
        Assert.Empty(_scene.State.AddressClaims);
    }

    [Fact]
    public void Refuses_a_service_when_its_network_is_full()
    {
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "tiny", Subnet = Subnet.Parse("10.1.0.0/29") }, _scene.Ids));
        for (int i = 0; i < 5; i++) Create(s => On(s, "tiny") with { Name = $"s{i}" });
        Assert.Equal(
            "service web: network tiny (10.1.0.0/29) has no free address; use a network with a larger subnet",
            Refused(s => On(s, "tiny")));
    }

    [Fact]
    public void Takes_published_ports_for_every_node_and_makes_the_ingress_network_with_the_first()
    {
        Assert.Null(_scene.State.GetNetwork(NetworkRecord.IngressId));
        ServiceRecord web = Create(s => Publishing(s, 8080, 0, 0));
        Assert.Equal([8080, 30000, 30001], web.PublishedPorts.Select(port => port.PublishedPort));
        Assert.Equal([8080, 30000, 30001], _scene.State.PublishedPorts.Where(port => port.ServiceId == web.Id).Select(port => port.Key.Port));
        NetworkRecord ingress = _scene.State.GetNetwork(NetworkRecord.IngressId)!;
        Assert.Equal(("ingress", 4096, "10.255.0.0/16", true), (ingress.Spec.Name, ingress.Vni, ingress.Subnet.ToString(), ingress.IsIngress));
        Assert.Contains("published ports need it", _scene.Refuses(t => NetworkCommands.Remove(t, ingress.Id)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_a_port_that_another_service_has_on_some_node_or_on_all()
    {
        Create(s => Publishing(s, 8080) with { Name = "api" });
        Create(s => s with { Name = "log", Ports = [new(PortProtocol.Tcp, 80, 9090, PublishMode.Host)] });
        Assert.Contains("port 8080/tcp is in use by service api:", Refused(s => Publishing(s, 8080)), StringComparison.Ordinal);
        Assert.Contains(
            "port 8080/tcp is in use by service api:",
            Refused(s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] }),
            StringComparison.Ordinal);
        Assert.Contains("port 9090/tcp is in use by service log (mode host):", Refused(s => Publishing(s, 9090)), StringComparison.Ordinal);
        Create(s => s with { Ports = [new(PortProtocol.Udp, 80, 8080, PublishMode.Ingress), new(PortProtocol.Tcp, 80, 9090, PublishMode.Host)] });
    }

    [Fact]
    public void Keeps_host_ports_and_published_ports_apart_where_both_are_chosen_by_the_cluster()
    {
        _scene.AddNode("w1");
        ServiceId host = _scene.AddService("host", 1, s => s with { Ports = [new(PortProtocol.Tcp, 80, 0, PublishMode.Host)] });
        _scene.AgentsObey();
        Assert.Equal(30000, _scene.CurrentOf(host).Single().HostPorts[0].PublishedPort);
        Assert.Contains(
            "port 30000/tcp is in use by a task of service host on node w1 (mode host)", Refused(s => Publishing(s, 30000)),
            StringComparison.Ordinal);
        Assert.Equal(30001, Create(s => Publishing(s, 0)).PublishedPorts[0].PublishedPort);
        _scene.Scale(host, 2);
        _scene.AgentsObey();
        Assert.Equal([30000, 30002], _scene.CurrentOf(host).Select(t => t.HostPorts[0].PublishedPort));
    }

    [Fact]
    public void Chooses_no_port_that_a_program_of_a_node_has_but_keeps_one_that_was_given()
    {
        NodeId node = _scene.AddNode("w1");
        ListenOn(30_000, 30_002);
        ServiceRecord web = Create(s => s with { Ports = [.. Publishing(s, 0, 0).Ports, new(PortProtocol.Udp, 53, 0, PublishMode.Ingress)] });
        Assert.Equal([30_001, 30_003, 30_000], web.PublishedPorts.Select(port => port.PublishedPort));
        ListenOn(30_000, 30_001, 30_002);
        _scene.Scale(web.Id, 2);
        Assert.Equal(web.PublishedPorts, _scene.State.GetService(web.Id)!.PublishedPorts);
        Assert.Equal(30_004, Create(s => Publishing(s, 0) with { Name = "api" }).PublishedPorts.Single().PublishedPort);

        void ListenOn(params int[] ports) =>
            _scene.SetNode(node, row => row with { Description = row.Description with { TcpPorts = ports.ToValueList() } });
    }

    [Fact]
    public void Frees_ports_when_the_removal_of_a_service_begins()
    {
        _scene.AddNode();
        ServiceRecord old = Create(s => Publishing(s, 8080) with { Name = "old" });
        _scene.AgentsObey();
        _scene.Do(t => ServiceCommands.Remove(t, old.Id));
        Assert.Empty(_scene.State.GetService(old.Id)!.PublishedPorts);
        ServiceRecord web = Create(s => Publishing(s, 8080));
        _scene.AgentsObey();
        Assert.Equal(web.Id, Assert.Single(_scene.State.PublishedPorts).ServiceId);
    }

    [Fact]
    public void Gives_nobody_the_port_of_overlay_networks()
    {
        Assert.Contains("port 4789/tcp is in use by the nodes themselves", Refused(s => Publishing(s, 4789)), StringComparison.Ordinal);
        _scene.Change(t => t.Put(t.Cluster! with { Spec = new ClusterSpec { Overlays = new OverlaySettings { DataPathPort = 30_000 } } }));
        Assert.Contains(
            "port 30000/tcp is in use by the nodes themselves, for overlay networks", Refused(s => Publishing(s, 30000)), StringComparison.Ordinal);
        Assert.Contains("for encrypted networks", Refused(s => Publishing(s, 30004)), StringComparison.Ordinal);
        Assert.Equal(30_005, Create(s => Publishing(s, 0)).PublishedPorts.Single().PublishedPort);
        Assert.Equal(4789, Create(s => Publishing(s, 4789) with { Name = "vxlan" }).PublishedPorts.Single().PublishedPort);
    }

    private ServiceRecord Create(Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceId id = _scene.AddService("web", 1, change);
        return _scene.State.GetService(id)!;
    }

    private string Refused(Func<ServiceSpec, ServiceSpec> change) =>
        _scene.Refuses(t => ServiceCommands.Create(
            t, change(new ServiceSpec { Name = "web", Container = new ContainerSpec { Image = "lab/web:1" } }), _scene.Ids)).Message;

    private NetworkRecord AddNetwork(string name) => _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = name }, _scene.Ids));

    private string IdOf(string name) => _scene.State.FindNetworkByName(name)!.Id.ToString();

    private SecretRecord AddFile(SecretKind kind, string name) =>
        _scene.Do(t => SecretCommands.Create(t, new SecretSpec { Kind = kind, Name = name, Content = [1] }, _scene.Ids));

    private static ServiceSpec On(ServiceSpec spec, params string[] networks) =>
        spec with { Networks = networks.Select(name => new NetworkAttachment(name, default, [])).ToValueList() };

    private static ServiceSpec With(ServiceSpec spec, SecretKind kind, string name) =>
        spec with { Container = spec.Container with { Secrets = [new SecretReference(
            kind, name, default, name, 0, 0, SecretReference.DefaultMode)] } };

    private static ServiceSpec Publishing(ServiceSpec spec, params int[] ports) =>
        spec with { Ports = ports.Select((port, i) => new PortSpec(PortProtocol.Tcp, 80 + i, port, PublishMode.Ingress)).ToValueList() };
}

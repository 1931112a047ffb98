using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Exposure;
using Cluster.Control.NodeFailures;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Problems;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Problems;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Exposure;

public sealed class PrivatePortTests
{
    private static readonly NodeInterface Private = new(
        "eth1",
        [NetworkAddress.Parse("10.0.0.5"), NetworkAddress.Parse("fd00::5")]
    );

    private readonly ControlScene _scene = new();

    [Theory]
    [InlineData("10.0.0.5:5432:5432", "10.0.0.5:5432->5432/tcp")]
    [InlineData("10.0.0.5/32:5432:5432", "10.0.0.5:5432->5432/tcp")]
    [InlineData("10.0.0.0/24:53:54/udp", "10.0.0.0/24:53->54/udp")]
    [InlineData("[FD00:0::/64]:5432:5432", "[fd00::/64]:5432->5432/tcp")]
    [InlineData("[::/0]:80:80", "[::/0]:80->80/tcp")]
    [InlineData("eth0.100::80", "eth0.100:->80/tcp")]
    [InlineData("0.0.0.0:80:80", "*:80->80/tcp")]
    [InlineData(
        "target=80,mode=host,address=fd00::5,allow=fd00::/8,allow=10.0.0.1",
        "[fd00::5]:->80/tcp (allow fd00::/8 10.0.0.1)"
    )]
    public void Reads_and_writes_a_port(string text, string expected)
    {
        PortSpec port = Assert.Single(PortsOf(text));

        Assert.Equal(expected, PortSyntax.Format(port));
        Assert.Equal([port], PortsOf(PortSyntax.Write(port)));
        Assert.Null(port.Restriction?.Validate());
    }

    [Theory]
    [InlineData("10.0.0.300:80:80", "is not an address")]
    [InlineData("010.0.0.5:80:80", "is not an address")]
    [InlineData("10.0.0.5/24:80:80", "without host bits")]
    [InlineData("10.0.0.0/33:80:80", "is not an address")]
    [InlineData(":80:80", "is not an address")]
    [InlineData("eth*:80:80", "interface name")]
    [InlineData("127.0.0.2:80:80", "loopback")]
    [InlineData("[fe80::1]:80:80", "link-local")]
    [InlineData("target=80,address=", "is not an address")]
    [InlineData("target=80,allow=", "allow: '' is not")]
    [InlineData("target=80,allow=::ffff:10.0.0.2", "matches no IPv4 client: write 10.0.0.2")]
    [InlineData("target=80,allow=10.0.0.5/8", "has host bits: write 10.0.0.0/8")]
    [InlineData("target=80,allow=fd00::5/64", "has host bits: write fd00::/64")]
    [InlineData("target=80,allow=010.0.0.5", "is read as 8.0.0.5")]
    [InlineData("target=80,address=eth1,address=eth2", "two addresses")]
    [InlineData("target=80,address=127.0.0.1,allow=10.0.0.0/8", "no clients to allow")]
    public void Refuses_a_malformed_port(string text, string reason) =>
        Assert.Contains(reason, PortSyntax.Parse(text).Error?.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("10.0.1.0/24:80:80", "no node has an address in 10.0.1.0/24: a has eth1 (10.0.0.5 fd00::5)")]
    [InlineData("10.0.0.6:80:80", "no node has the address 10.0.0.6")]
    [InlineData("10.0.0.6:80:80", "seconds to report a new address")]
    [InlineData("eth2:80:80", "no node has an interface eth2")]
    [InlineData("eth1:80:80 80:80", "published twice")]
    [InlineData("eth1:80:80 10.0.0.5:80:81", "different settings")]
    public void Managers_refuse_what_no_node_can_serve(string ports, string reason)
    {
        AddNode(_scene, "a", Private);

        Assert.Contains(reason, Refusal(_scene, SpecOf(ports)), StringComparison.Ordinal);
        Assert.Empty(_scene.State.PublishedPorts);
    }

    [Fact]
    public void Needs_the_fourth_level()
    {
        ControlScene older = new(featureLevel: FeatureLevels.Third);

        Assert.Contains(
            "until all managers",
            Refusal(older, SpecOf("target=80,allow=10.0.0.1")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "until all managers",
            Refusal(older, SpecOf("", "a.test,address=eth1")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Restricting_an_ingress_port_replaces_no_task()
    {
        AddNode(_scene, "a", Private);
        ServiceId id = _scene.AddService("db", 1, static spec => spec with { Ports = PortsOf("80:80") });
        TemplateId before = _scene.State.GetService(id)!.Template;

        Assert.Equal(
            before,
            _scene.Update(id, static spec => spec with { Ports = PortsOf("eth1:80:80 127.0.0.1:80:80") }).Template
        );
    }

    [Fact]
    public void Nodes_can_tell_the_removal_of_the_last_port_from_that_of_the_service()
    {
        ServiceId id = _scene.AddService("db", 1, static spec => spec with { Ports = PortsOf("80:80") });
        _scene.Update(id, static spec => spec with { Ports = [] });

        Assert.Empty(Assert.IsType<ServiceEndpoint>(EndpointItems.Of(_scene.State, id)?.Content).PublishedPorts);
    }

    [Fact]
    public void A_host_port_waits_for_a_current_node_with_its_address()
    {
        NodeId node = AddNode(_scene, "a", Private);
        AddNode(_scene, "b");
        _scene.SetNode(node, static one => one with { Description = one.Description with { FeatureLevel = 0 } });
        ValueList<PortSpec> ports = PortsOf(
            "target=80,published=80,mode=host,address=10.0.0.5 target=80,published=80,mode=host,address=fd00::5"
        );
        ServiceId id = _scene.AddService("db", 1, spec => spec with { Ports = ports });
        _scene.Settle();
        string reason = Assert.Single(_scene.TasksOf(id)).Status.Error;
        Assert.Contains("too old for private ports on 1 node", reason, StringComparison.Ordinal);
        Assert.Contains("address of a host port is missing on 1 node", reason, StringComparison.Ordinal);

        _scene.SetNode(node, static one =>
            one with
            {
                Description = one.Description with { FeatureLevel = FeatureLevels.Fourth },
            }
        );
        _scene.Settle();

        TaskRecord task = Assert.Single(_scene.TasksOf(id));
        Assert.Equal(node, task.NodeId);
        Assert.Equal(ports, Assert.Single(task.HostPorts).ToSpecs());
    }

    [Theory]
    [InlineData("192.0.2.1", false)]
    [InlineData("10.0.0.5", true)]
    [InlineData("0.0.0.0", true)]
    public void A_program_occupies_a_port_only_on_its_own_address(string address, bool expected)
    {
        NodeDescription node = new()
        {
            Interfaces = [Private],
            TcpPorts = [80],
            BoundPorts = Cluster.Network.OccupiedPorts.BoundOf([
                new(PortProtocol.Tcp, System.Net.IPAddress.Parse(address), 80),
            ]),
        };

        Assert.Equal(expected, node.Occupies(PortsOf("eth1:80:80")[0]));
    }

    [Fact]
    public void Released_nodes_find_nothing_private_in_the_fields_that_they_know()
    {
        AddNode(_scene, "a", Private);
        ServiceId id = _scene.AddService("db", 1, static spec =>
            spec with
            {
                Ports = PortsOf("eth1:81:80 target=82,allow=10.0.0.1 83:80"),
            }
        );

        V1.ServiceEndpoint endpoint = ((ServiceEndpoint)EndpointItems.Of(_scene.State, id)!.Content).ToProto();
        V1.RoutesOfService routes = new ServiceRoutes(
            id,
            "db",
            SpecOf("", "a.test,address=eth1 tcp:5432,address=eth1").Routes
        ).ToProto();

        Assert.Equal(83, Assert.Single(endpoint.PublishedPorts).PublishedPort);
        Assert.Equal([true, true], endpoint.LoopbackPorts.Select(static port => port.LoopbackOnly && port.LocalOnly));
        Assert.Empty(routes.Routes);
        Assert.Empty(routes.ExactRoutes);
        Assert.Equal(2, routes.ToModel().Routes.Count);
    }

    [Fact]
    public void A_released_client_sees_the_loopback_and_its_update_keeps_the_restriction()
    {
        ServiceSpec present = SpecOf("127.0.0.1:80:80 eth1:80:80 target=81,mode=host,allow=10.0.0.1 82:82");
        V1.ServiceSpec known = present.ToProto();
        foreach (V1.PortSpec port in known.Ports)
        {
            port.Restriction = null;
            port.LoopbackOnlyForOlder = false;
        }

        Assert.Equal([true, true, true, false], known.Ports.Select(static port => port.LoopbackOnly));
        Assert.Equal(present, ListenChecks.KeepRestrictions(known.ToModel(), present));
    }

    [Fact]
    public void An_address_that_is_gone_is_a_problem_but_no_obstacle_to_updates()
    {
        ProblemScene scene = new();
        SetInterfaces(scene.Control, scene.Nodes[0], Private);
        ServiceId id = scene.Control.AddService("db", 1, static spec => spec with { Ports = PortsOf("eth1:80:80") });
        scene.Run(60);
        Assert.Empty(scene.Pass!.Problems);

        SetInterfaces(scene.Control, scene.Nodes[0]);
        scene.Control.Scale(id, 2);
        scene.Run(60);

        Assert.Equal("service db is unreachable on eth1", scene.Single(ProblemKinds.AddressMissing).Summary);
    }

    [Fact]
    public void The_failure_of_the_only_node_with_an_address_is_an_outage()
    {
        NodeId other = AddNode(_scene, "a");
        AddNode(_scene, "b", Private);
        _scene.AddService("db", 1, static spec => spec with { Ports = PortsOf("10.0.0.5:80:80 eth1:81:80"), Placement =
                    new() { Constraints = ["node.hostname==a"] } });
        _scene.AgentsObey();
        NodeRecord owner = _scene.State.FindNodeByName("b")!;

        ServiceForecast db = Assert.Single(FailureForecaster.Without(Leader(), [owner], default).Services);

        Assert.Equal((ServiceEffect.Unreachable, 1, true), (db.Effect, db.After, db.IsOutage));
        Assert.Equal(
            ["no remaining node has the address 10.0.0.5", "no remaining node has an interface eth1 with an address"],
            db.Reasons
        );
        Assert.Contains(owner, FailureForecaster.FindSuspects(Leader()));

        SetInterfaces(_scene, other, Private);
        Assert.Empty(FailureForecaster.Without(Leader(), [owner], default).Services);

        LeaderView Leader() => LeaderView.Capture(_scene.State, _scene.Now, [new(1, true, true)], new());
    }

    private static ValueList<PortSpec> PortsOf(string text) =>
        [
            .. text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(static port => PortSyntax.Parse(port).Value),
        ];

    internal static ServiceSpec SpecOf(string ports, string routes = "") =>
        new()
        {
            Name = "db",
            Container = new() { Image = "db:1" },
            Ports = PortsOf(ports),
            Routes =
            [
                .. routes
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(static route => RouteSyntax.Parse(route).Value),
            ],
        };

    private static string Refusal(ControlScene scene, ServiceSpec spec) =>
        scene.Refuses(transaction => ServiceCommands.Create(transaction, spec, scene.Ids)).Message;

    private static NodeId AddNode(ControlScene scene, string name, params NodeInterface[] interfaces)
    {
        NodeId id = scene.AddNode(name);
        SetInterfaces(scene, id, interfaces);
        return id;
    }

    private static void SetInterfaces(ControlScene scene, NodeId id, params NodeInterface[] interfaces) =>
        scene.SetNode(id, node =>
            node with
            {
                Description = node.Description with
                {
                    Interfaces = [.. interfaces],
                    FeatureLevel = FeatureLevels.Fourth,
                },
            }
        );
}

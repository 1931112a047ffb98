using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model.Ids;
using Cluster.Model.States;
using Cluster.Network.Forwarding;
using Cluster.Network.Ipvs;
using Cluster.Network.Verification;
using Xunit;

namespace Cluster.UnitTests.Insight;

/// <summary>The listings have the form in which nft 1.0.6 prints the driver's tables.</summary>
public sealed class KernelWaysTests
{
    private const string Lookup = "tcp dport vmap @cl_tcp_ports";

    private const string Tunnel = """
        table netdev cluster_mesh {
            map cl_remote_tasks {
                type ipv4_addr : ether_addr
                elements = { 10.0.0.5 : 02:43:c0:00:02:0b, 10.0.0.6 : 02:43:c0:00:02:0c }
            }
        }

        """;

    private const string Mesh = Tunnel + """
        table ip cluster_mesh {
            map cl_open_ports {
                type ipv4_addr . inet_proto . inet_service : ipv4_addr
                elements = { 10.0.0.4 . tcp . 80 : 172.31.240.2,
                         10.0.0.9 . tcp . 80 : 172.31.240.9 }
            }

            map cl_tcp_ports {
                type inet_service : verdict
                elements = { 8080 : goto cl_tcp_8080, 8081 : goto cl_tcp_8081 }
            }

            map cl_tcp_loopback {
                type inet_service : verdict
                elements = { 8082 : goto cl_tcp_8082 }
            }

            chain cl_tcp_8080 {
                meta l4proto tcp dnat to numgen random mod 2 map { 0 : 172.31.240.2, 1 : 10.0.0.5 }:80
            }

            chain cl_tcp_8081 {
                meta l4proto tcp dnat to jhash ip saddr mod 4 seed 0x1 map { 0 : 10.0.0.5, 1 : 10.0.0.6, 2 : 10.0.0.5,
                    3 : 10.0.0.5 }:80
            }

            chain cl_tcp_8082 {
                meta l4proto tcp dnat to 172.31.240.77:80
            }

            chain cl_loopback {
                tcp dport vmap @cl_tcp_loopback
            }

            chain cl_published {
                tcp dport vmap @cl_tcp_ports
            }
        }
        table ip cluster_nat {
            map cl_tcp_ports {
                type inet_service : ipv4_addr . inet_service
                elements = { 9000 : 172.31.240.2 . 90 }
            }

            chain cl_published {
                dnat ip to tcp dport map @cl_tcp_ports
            }
        }
        """;

    private const string Ipvs = Tunnel + """
        table ip cluster_mesh {
            map cl_tcp_marks {
                elements = { 8080 : jump cl_mark_tcp_8080 }
            }

            map cl_tcp_here {
                elements = { 8080 : goto cl_here_tcp_8080 }
            }

            chain cl_mark_tcp_8080 {
                numgen random mod 2 < 1 meta mark set 0x69001f90 dnat to 169.254.77.2
            }

            chain cl_here_tcp_8080 {
                meta l4proto tcp dnat to 172.31.240.2:80
            }

            chain cl_here {
                tcp dport vmap @cl_tcp_marks
                tcp dport vmap @cl_tcp_here
            }
        }
        """;

    private static readonly TaskId Local = new(1);

    [Theory]
    [InlineData(8080, WayKind.Mesh, "172.31.240.2:80 0.5 here|10.0.0.5:80 0.5 192.0.2.11")]
    [InlineData(8081, WayKind.Mesh, "10.0.0.5:80 0.75 192.0.2.11|10.0.0.6:80 0.25 192.0.2.12")]
    [InlineData(8082, WayKind.Loopback, "172.31.240.77:80 1 lost")]
    [InlineData(9000, WayKind.Host, "172.31.240.2:90 1 here")]
    [InlineData(1234, WayKind.Closed, "")]
    public void Follows_the_rules_to_tasks_and_tunnels(int port, WayKind kind, string targets)
    {
        PortWay way = Kernel(Mesh).Follow(PortProtocol.Tcp, port);
        Assert.Equal((kind, targets, port == 8081), (way.Kind, Text(way), way.KeepsClients));
        Assert.Empty(way.Problems);
    }

    [Fact]
    public void Follows_a_mark_into_ipvs_and_skips_resting_tasks()
    {
        IpvsService service =
            new(0x69001f90, [new(IPAddress.Parse("10.0.0.5"), 80, 1), new(IPAddress.Parse("10.0.0.6"), 80, 0)]);
        PortWay way = Kernel(Ipvs, [service]).Follow(PortProtocol.Tcp, 8080);
        Assert.Equal((WayKind.MeshIpvs, "10.0.0.5:80 0.5 192.0.2.11|172.31.240.2:80 0.5 here"), (way.Kind, Text(way)));
        Assert.Equal(
            ["IPVS has no destination for the mark 0x69001f90"], Kernel(Ipvs).Follow(PortProtocol.Tcp, 8080).Problems);
    }

    [Fact]
    public void Names_a_removed_rule_and_a_program_that_has_the_port()
    {
        Listener program = new(PortProtocol.Tcp, IPAddress.Any, 8080);
        PortWay way = Kernel(Mesh.Replace(Lookup, "", StringComparison.Ordinal), listeners: [program])
            .Follow(PortProtocol.Tcp, 8080);
        Assert.Equal(WayKind.Closed, way.Kind);
        Assert.Equal(
            [
                "table ip cluster_mesh: chain cl_published has lost its rule for the map cl_tcp_ports",
                "a program of the node listens on port 8080 at 0.0.0.0, and gets these connections",
            ],
            way.Problems);
    }

    [Fact]
    public void Tells_where_packets_from_the_tunnel_go()
    {
        (PortProtocol protocol, WayTarget target) = Assert.Single(Kernel(Mesh).Arrivals(["10.0.0.4"]));
        Assert.Equal(
            (PortProtocol.Tcp, 80, Local, "172.31.240.2"), (protocol, target.Port, target.TaskId, target.TaskAddress));
    }

    /// <summary>nft prints numbers on a machine without <c>/etc/protocols</c>.</summary>
    [Theory]
    [InlineData("6", PortProtocol.Tcp)]
    [InlineData("17", PortProtocol.Udp)]
    [InlineData("132", PortProtocol.Sctp)]
    [InlineData("udp", PortProtocol.Udp)]
    [InlineData("sctp", PortProtocol.Sctp)]
    public void Reads_the_protocol_of_an_open_port_as_a_name_or_a_number(string listed, PortProtocol expected)
    {
        string listing = Mesh.Replace(" . tcp . ", $" . {listed} . ", StringComparison.Ordinal);
        (PortProtocol protocol, WayTarget target) = Assert.Single(Kernel(listing).Arrivals(["10.0.0.4"]));
        Assert.Equal((expected, Local), (protocol, target.TaskId));
    }

    private static KernelWays Kernel(string listing, IpvsService[]? ipvs = null, Listener[]? listeners = null) =>
        new(listing, ipvs ?? [], new Dictionary<TaskId, IPAddress> { [Local] = IPAddress.Parse("172.31.240.2") },
            listeners ?? []);

    private static string Text(PortWay way) => string.Join('|', way.Targets.Select(
        target => FormattableString.Invariant($"{target.Address}:{target.Port} {target.Share} {EndOf(target)}")));

    private static string EndOf(WayTarget target) =>
        target.TaskId == Local ? "here" : target.Problem.Length > 0 ? "lost" : target.TunnelTo;
}

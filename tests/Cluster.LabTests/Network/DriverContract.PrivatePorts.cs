using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Private ports, on nodes with a second network. The cluster's LAN is the public one.</summary>
internal static partial class DriverContract
{
    private const int OnDevice = TestCluster.PublishedPort;
    private const int OnSubnets = 8081;
    private const int ForInsider = 8082;
    private const int ForOthers = 8083;
    private const int OnHost = 8084;
    private const int OnAddress = 8085;

    private static async Task A_private_port_responds_on_its_network_only(TestCluster cluster)
    {
        await using ExtraLan inside = await ExtraLan.StartAsync(1);
        (TestNode entry, TestNode host) = (cluster.Nodes[0], cluster.Nodes[1]);
        IPAddress[] insider = inside.AddressesOf(ExtraLan.ClientNumber);
        ServiceEndpoint web = cluster.AddService("web", 50);
        await inside.PlugAsync(entry.Thread, 1);
        await cluster.PublishAsync(
            web,
            PortsOf(
                $"published={OnDevice},address={inside.Device}",
                $"published={OnDevice},address=127.0.0.1",
                $"published={OnSubnets},address={inside.Subnet}",
                $"published={OnSubnets},address={inside.Ipv6Subnet}",
                $"published={ForInsider},allow={insider[0]},allow={inside.Subnet},allow={insider[1]}",
                $"published={ForOthers},address={inside.Device},allow=203.0.113.0/24"
            )
        );
        TaskEndpoint task = await cluster.StartTaskAsync(web, host, 11);
        IPAddress floating = IPAddress.Parse("198.18.9.9");
        await cluster.Client.RouteAsync(floating, host.Address);
        NetworkRequest request = TestNode.Request(task) with
        {
            HostPorts =
            [
                .. PortsOf($"published={OnHost},address={inside.Device}")
                    .Select(static port => new HostPort(port.Protocol, port.TargetPort, OnHost)
                    {
                        Restrictions = [port.Restriction!],
                    }),
            ],
            BoundPorts =
            [
                .. from protocol in (PortProtocol[])[PortProtocol.Tcp, PortProtocol.Udp]
                from address in (IPAddress[])[inside.AddressesOf(2)[0], IPAddress.Loopback, floating]
                select new LocalPort(protocol, TestCluster.TargetPort, OnAddress, NetworkAddress.From(address)),
            ],
        };
        await host.Thread.RunAsync(() => host.Plane.AttachAsync(request, CancellationToken.None));
        await inside.PlugAsync(host.Thread, 2); // as a VPN does, after the port was published
        await host.Thread.RunScriptAsync($"ip address add {floating}/32 dev lo");
        await host.MaintainAsync();

        int[] all = [OnDevice, OnSubnets, ForInsider, ForOthers, OnHost, OnAddress];
        SafeFileHandle outside = cluster.Client.Thread.Namespace;
        IPAddress[] privateAddresses = [.. inside.AddressesOf(1), .. inside.AddressesOf(2)];
        foreach ((int index, IPAddress address) in privateAddresses.Index())
        {
            await cluster.Client.RouteAsync(address, cluster.Nodes[index / 2].AddressLike(address));
        }

        await RespondAsync(inside.Client, privateAddresses, OnDevice, OnSubnets, ForInsider);
        await RespondAsync(inside.Client, inside.AddressesOf(2), OnHost);
        await RespondAsync(entry.Thread.Namespace, [.. inside.AddressesOf(1), IPAddress.Loopback], OnDevice);
        await RespondAsync(host.Thread.Namespace, inside.AddressesOf(2), OnSubnets, OnHost);
        await RespondAsync(host.PlaceOf(task), inside.AddressesOf(2), OnSubnets, OnHost);
        await RespondAsync(host.PlaceOf(task), inside.AddressesOf(1), OnSubnets);
        foreach (SafeFileHandle place in (SafeFileHandle[])[inside.Client, host.Thread.Namespace, host.PlaceOf(task)])
        {
            await RespondAsync(place, [inside.AddressesOf(2)[0]], OnAddress);
        }

        await RespondAsync(host.Thread.Namespace, [IPAddress.Loopback], OnAddress);
        await RespondAsync(outside, [floating], OnAddress);
        foreach ((IPAddress other, IPAddress own) in inside.AddressesOf(1).Zip(inside.AddressesOf(2)))
        {
            foreach (SocketType type in Types)
            {
                Assert.Equal($"node2 {own}", await Sockets.AskAsync(host.Thread.Namespace, type, other, OnSubnets));
            }
        }

        await Task.WhenAll(
            AreClosedAsync(outside, [.. cluster.Nodes.SelectMany(AddressesOf), .. privateAddresses], all),
            AreClosedAsync(inside.Client, privateAddresses, ForOthers),
            AreClosedAsync(host.PlaceOf(task), [.. AddressesOf(host)], OnDevice, OnHost)
        );

        await entry.ServeAsync(entry.Thread.Namespace, SocketType.Stream, OnSubnets, "program", entry.Address);
        await entry.MaintainAsync();
        Assert.StartsWith(
            "program ",
            await Sockets.AskAsync(outside, SocketType.Stream, entry.Address, OnSubnets),
            StringComparison.Ordinal
        );
        await RespondAsync(inside.Client, inside.AddressesOf(1), OnSubnets);
        await host.Thread.RunAsync(() => host.Plane.ReconcileAsync([request], CancellationToken.None));
        Assert.Empty(await host.Thread.RunAsync(() => host.Plane.VerifyAsync([request], CancellationToken.None)));
    }

    private static async Task Narrowing_a_port_ends_the_flows_of_other_clients(TestCluster cluster)
    {
        await using ExtraLan inside = await ExtraLan.StartAsync(1);
        ServiceEndpoint web = cluster.AddService("web", 50);
        string other = $"published={OnSubnets}"; // keeps the task on the fast path
        string[] ports = [$"published={OnDevice}", other];
        await cluster.PublishAsync(web, PortsOf(ports));
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await inside.PlugAsync(cluster.Nodes[0].Thread, 1);
        await inside.PlugAsync(cluster.Nodes[1].Thread, 2);
        IPAddress[] privateAddresses = [.. inside.AddressesOf(1), .. inside.AddressesOf(2)];
        await cluster.Client.RouteAsync(privateAddresses[0], cluster.Nodes[0].Address);
        Socket[] strangers = await VisitAsync(
            cluster.Client.Thread.Namespace,
            [.. cluster.Nodes.SelectMany(AddressesOf), privateAddresses[0]]
        );
        Socket[] insiders = await VisitAsync(inside.Client, privateAddresses);
        Socket[] laterInsiders = await VisitAsync(inside.Client, privateAddresses);

        await cluster.PublishAsync(web, PortsOf($"published={OnDevice},address={inside.Device}", other));
        Assert.DoesNotContain(
            true,
            await Task.WhenAll(strangers.Select(static flow => GoesOnAsync(flow, TimeSpan.FromSeconds(1))))
        );
        Assert.DoesNotContain(
            false,
            await Task.WhenAll(insiders.Select(static flow => GoesOnAsync(flow, TimeSpan.FromMinutes(1))))
        );

        await cluster.PublishAsync(
            web,
            PortsOf($"published={OnDevice},address={inside.Device},allow=203.0.113.7", other)
        );
        Assert.DoesNotContain(
            true,
            await Task.WhenAll(laterInsiders.Select(static flow => GoesOnAsync(flow, TimeSpan.FromSeconds(1))))
        );

        // A port on the loopback keeps the nodes' own flows, and a removed port keeps none.
        foreach (
            string[] rest in (string[][])
                [
                    [$"published={OnDevice},address=127.0.0.1"],
                    [],
                ]
        )
        {
            await cluster.PublishAsync(web, PortsOf(ports));
            strangers = await VisitAsync(cluster.Client.Thread.Namespace, [.. cluster.Nodes.SelectMany(AddressesOf)]);
            Socket[][] locals = await Task.WhenAll(
                cluster.Nodes.Select(static node => VisitAsync(node.Thread.Namespace, [IPAddress.Loopback]))
            );
            await cluster.PublishAsync(web, PortsOf([other, .. rest]));
            bool staysOpen = rest.Length > 0;
            TimeSpan limit = staysOpen ? TimeSpan.FromMinutes(1) : TimeSpan.FromSeconds(1);
            Task<bool[]> ofLocals = Task.WhenAll(
                locals.SelectMany(static own => own).Select(flow => GoesOnAsync(flow, limit))
            );
            Assert.DoesNotContain(
                true,
                await Task.WhenAll(strangers.Select(static flow => GoesOnAsync(flow, TimeSpan.FromSeconds(1))))
            );
            Assert.DoesNotContain(!staysOpen, await ofLocals);
        }

        static async Task<Socket[]> VisitAsync(SafeFileHandle place, IPAddress[] addresses) =>
            await Task.WhenAll(from type in Types from address in addresses select OpenAsync(place, type, address));

        static async Task<Socket> OpenAsync(SafeFileHandle place, SocketType type, IPAddress address) =>
            (await Sockets.VisitAsync(place, type, address, OnDevice)).Socket;
    }

    /// <summary>Returns each port for TCP and for UDP.</summary>
    private static IEnumerable<PortSpec> PortsOf(params string[] options) =>
        from option in options
        from protocol in (PortProtocol[])[PortProtocol.Tcp, PortProtocol.Udp]
        select PortSyntax.Parse($"target={TestCluster.TargetPort},{option}").Value[0] with
        {
            Protocol = protocol,
        };

    private static async Task RespondAsync(SafeFileHandle place, IPAddress[] addresses, params int[] ports)
    {
        foreach ((SocketType type, IPAddress address, int port) in Combine(addresses, ports))
        {
            Assert.StartsWith("node2 ", await Sockets.AskAsync(place, type, address, port), StringComparison.Ordinal);
        }
    }

    private static Task AreClosedAsync(SafeFileHandle place, IPAddress[] addresses, params int[] ports) =>
        Task.WhenAll(
            Combine(addresses, ports)
                .Select(async one =>
                    Assert.True(await Sockets.IsClosedAsync(place, one.Type, one.Address, one.Port), $"{one} is open")
                )
        );

    private static IEnumerable<(SocketType Type, IPAddress Address, int Port)> Combine(
        IPAddress[] addresses,
        int[] ports
    ) => from type in Types from address in addresses from port in ports select (type, address, port);

    /// <summary>Whether the server still responds on the flow, which is closed afterwards.</summary>
    private static async Task<bool> GoesOnAsync(Socket flow, TimeSpan limit)
    {
        using CancellationTokenSource timeout = new(limit, TimeProvider.System);
        try
        {
            await flow.SendAsync("?"u8.ToArray(), timeout.Token);
            if (flow.SocketType == SocketType.Stream)
            {
                flow.Shutdown(SocketShutdown.Send);
            }

            return await flow.ReceiveAsync(new byte[200], timeout.Token) > 0;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
        finally
        {
            flow.Dispose();
        }
    }
}

using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Microsoft.Win32.SafeHandles;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Exposure;

/// <summary>Private ports and routes, on hosts with a private and a public network. w2 has only the public one.</summary>
[Collection(ManualLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class PrivateNetworkTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const int Ingress = 7001;
    private const int OnHost = 7002;
    private const int Allowed = 7003;
    private const int TcpRoute = 7004;
    private const int Public = 7005;
    private const int OfContainer = 7006;

    /// <summary>These are public in the first version only.</summary>
    private const int ToLoopback = 7007;
    private const int ToAllowList = 7008;

    /// <summary>Hosts are numbered from 1 on both networks.</summary>
    private static readonly string[] Hosts = ["m1", "w1", "w2"];

    /// <summary>Sends its name and version over TCP and UDP on port 7, over HTTP on port 80, and for each message on port 8.</summary>
    private const string Server = """
        import os, signal, socket, threading
        signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
        name = os.environ['NAME'].encode()
        def stream(port):
            server = socket.create_server(('::', port), family=socket.AF_INET6, dualstack_ipv6=True)
            while True:
                threading.Thread(target=respond, args=(server.accept()[0], port)).start()
        def respond(client, port):
            with client:
                if port == 80 and client.recv(65536):
                    client.sendall(b'HTTP/1.0 200 OK\r\n\r\n')
                while port == 8 and client.recv(99):
                    client.sendall(name)
                client.sendall(name)
        datagrams = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        datagrams.bind(('::', 7))
        for port in 7, 8, 80:
            threading.Thread(target=stream, args=(port,)).start()
        while True:
            datagrams.sendto(name, datagrams.recvfrom(99)[1])
        """;

    [Fact]
    public Task A_private_port_and_route_respond_on_one_network_and_never_on_the_other() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            await using ExtraLan inside = await ExtraLan.StartAsync(1);
            await using ExtraLan outside = await ExtraLan.StartAsync(2);
            await new Scene(lab, inside, outside, ct).RunAsync();
        });

    private sealed class Scene(Lab lab, ExtraLan inside, ExtraLan outside, CancellationToken ct)
    {
        private readonly LabStack _stack = new(lab, "vault", ct);

        public async Task RunAsync()
        {
            for (byte host = 1; host <= Hosts.Length; host++)
            {
                await PlugAsync(outside, host);
                await outside.RouteAsync(inside.AddressesOf(host), host);
            }

            // A node with a task needs some route to the clients, and the lab's hosts have no default route.
            (await lab.ExecuteAsync("w2", ["ip", "route", "add", inside.Subnet, "dev", outside.Device], ct)).OrThrow();
            await PlugAsync(inside, 1);
            await PlugAsync(inside, 2);
            (await lab.RunAsync(["images"], ct)).OrThrow();
            await RefusesAsync("10.0.0.300", "is not an address");
            await RefusesAsync(
                "192.168.77.0/24",
                "no node has an address in 192.168.77.0/24",
                "w1 has eth0",
                "eth1 (198.18.1.2 "
            );

            using CancellationTokenSource done = new();
            Task<int> probing = ProbeAsync(done.Token);
            try
            {
                await DisturbAsync();
            }
            finally
            {
                await done.CancelAsync();
                await Task.WhenAny(probing);
            }

            Assert.True(await probing > 0);
            await _stack.RemoveAsync();
        }

        private async Task DisturbAsync()
        {
            CommandResult plan = (await _stack.DeployAsync(FileOf("v1"), "--dry-run")).OrThrow();
            Assert.Contains($"port {Public}:7/tcp becomes public", plan.Errors, StringComparison.Ordinal);
            Assert.Contains("route vault.test opens on eth1", plan.Errors, StringComparison.Ordinal);
            (await _stack.DeployAsync(FileOf("v1"))).OrThrow();
            await RespondsAsync("v1");
            (await lab.ClusterAsync("w1", ["network", "verify"], ct)).OrThrow();
            await ReachesItsOwnTaskAsync();
            await RunContainerAsync();

            await NarrowsAsync(async () => (await _stack.DeployAsync(FileOf("v2"))).OrThrow());
            await RespondsAsync("v2");

            await lab.KillDaemonAsync("w1", ct);
            await RespondsAsync("v2");
            await lab.StartAsync("w1", ct);
            await RespondsAsync("v2");
            await ExpectAsync(inside.Client, [inside.AddressesOf(2)[0]], OfContainer, "box-v1");
            CommandResult routes = await lab.ClusterAsync(["route", "ls", "--format", "{{.Route}} {{.Allow}}"], ct);
            Assert.Contains($"tcp:{ToAllowList} {inside.Subnet}", routes.Output, StringComparison.Ordinal);
            (await lab.ClusterAsync("w1", ["rm", "-f", "box"], ct)).OrThrow();

            // The private interface comes late, as that of a VPN does.
            await lab.RebootAsync("w1", ct);
            await PlugAsync(outside, 2);
            await ExpectAsync(outside, 2, Public, "site");
            await PlugAsync(inside, 2);
            await RespondsAsync("v2");
        }

        /// <summary>The site's node connects through the second network of another node.</summary>
        private async Task ReachesItsOwnTaskAsync()
        {
            using NamespaceThread machine = await NamespaceThread.StartAsync("ask", lab.NamespaceOf("m1"));
            await ExpectAsync(machine.Namespace, inside.AddressesOf(2), Public, "site");
        }

        private async Task RunContainerAsync()
        {
            IPAddress address = inside.AddressesOf(2)[0];
            string port = $"{address}:{OfContainer}:7";
            string[] options = ["--name", "box", "-e", "NAME=box-v1", "-p", port, "-p", $"{port}/udp"];
            string[] run = ["run", "-d", .. options, "--entrypoint", "python3", "lab/python:3", "-c", Server];
            (await lab.ClusterAsync("w1", run, ct)).OrThrow();
            await ExpectAsync(inside.Client, [address], OfContainer, "box-v1");
        }

        /// <summary>The insider's connection shows that the task was not replaced.</summary>
        private async Task NarrowsAsync(Func<Task> deploy)
        {
            using Socket insider = await HoldAsync(
                inside,
                SocketType.Stream,
                new(inside.AddressesOf(1)[0], ToAllowList)
            );
            Socket[] strangers = await Task.WhenAll(
                outside
                    .AddressesOf(1)
                    .Concat(outside.AddressesOf(2))
                    .SelectMany(address =>
                        (Task<Socket>[])
                            [
                                HoldAsync(outside, SocketType.Stream, new(address, ToLoopback)),
                                HoldAsync(outside, SocketType.Dgram, new(address, ToLoopback)),
                                HoldAsync(outside, SocketType.Stream, new(address, ToAllowList)),
                            ]
                    )
            );
            try
            {
                await deploy();
                await _stack.BecomesAsync("the response to denied clients", "", async () =>
                    string.Concat(
                        await Task.WhenAll(
                            strangers.Select(static flow => AskAgainAsync(flow, TimeSpan.FromSeconds(1)))
                        )
                    )
                );
                Assert.Equal("chat", await AskAgainAsync(insider, Eventually.Patience));
            }
            finally
            {
                Array.ForEach(strangers, static flow => flow.Dispose());
            }
        }

        private async Task<Socket> HoldAsync(ExtraLan lan, SocketType type, IPEndPoint server)
        {
            Socket? socket = null;
            await _stack.BecomesAsync($"{type} {server}", "chat", async () =>
            {
                socket?.Dispose();
                socket = await Sockets.OpenAsync(lan.Client, type, server.Address);
                try
                {
                    await socket.ConnectAsync(server, ct);
                }
                catch (SocketException e)
                {
                    return e.Message;
                }

                return await AskAgainAsync(socket, TimeSpan.FromSeconds(2));
            });
            return socket!;
        }

        /// <summary>Returns the response on an open flow, which is empty if there is none.</summary>
        private static async Task<string> AskAgainAsync(Socket flow, TimeSpan limit)
        {
            using CancellationTokenSource timeout = new(limit, TimeProvider.System);
            byte[] buffer = new byte[99];
            try
            {
                await flow.SendAsync("?"u8.ToArray(), timeout.Token);
                return System.Text.Encoding.UTF8.GetString(buffer, 0, await flow.ReceiveAsync(buffer, timeout.Token));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                return "";
            }
        }

        private string FileOf(string version)
        {
            string address = version == "v1" ? "" : "127.0.0.1:";
            string clients = version == "v1" ? "" : $",allow={inside.Subnet}";
            return $$"""
                x-server: &server
                  image: lab/python:3
                  entrypoint: [python3, -c, {{System.Text.Json.JsonSerializer.Serialize(Server)}}]
                services:
                  db:
                    <<: *server
                    environment: {NAME: db-{{version}}}
                    ports:
                      - "{{inside.Subnet}}:{{Ingress}}:7"
                      - "[{{inside.Ipv6Subnet}}]:{{Ingress}}:7"
                      - "eth1:{{Ingress}}:7/udp"
                      - {target: 7, published: {{Allowed}}, x-cluster-allow: ["{{inside.Subnet}}", "{{inside.Ipv6Subnet}}"]}
                      - {target: 7, published: {{Allowed}}, protocol: udp, x-cluster-allow: ["{{inside.Subnet}}", "{{inside.Ipv6Subnet}}"]}
                    x-cluster-routes: ["vault.test,port=80,address=eth1", "tcp:{{TcpRoute}},port=7,address=eth1"]
                    deploy: {placement: {constraints: [node.hostname==w2]} }
                  local:
                    <<: *server
                    environment: {NAME: local-{{version}}}
                    ports:
                      - {target: 7, published: {{OnHost}}, mode: host, host_ip: "{{inside.AddressesOf(2)[0]}}"}
                      - {target: 7, published: {{OnHost}}, mode: host, host_ip: "{{inside.AddressesOf(2)[1]}}"}
                      - {target: 7, published: {{OnHost}}, mode: host, protocol: udp, x-cluster-address: eth1}
                  site:
                    <<: *server
                    environment: {NAME: site}
                    ports: ["{{Public}}:7", "{{Public}}:7/udp"]
                    x-cluster-routes: ["vault.test,port=80"]
                    deploy: {placement: {constraints: [node.hostname==m1]} }
                  chat:
                    <<: *server
                    environment: {NAME: chat}
                    ports: ["{{address}}{{ToLoopback}}:8", "{{address}}{{ToLoopback}}:7/udp"]
                    x-cluster-routes: ["tcp:{{ToAllowList}},port=8{{clients}}"]
                    deploy: {placement: {constraints: [node.hostname==w1]} }
                """;
        }

        private async Task PlugAsync(ExtraLan lan, byte host)
        {
            using NamespaceThread machine = await NamespaceThread.StartAsync("plug", lab.NamespaceOf(Hosts[host - 1]));
            await lan.PlugAsync(machine, host);
        }

        /// <summary>Waits, because the nodes report a new interface after a moment.</summary>
        private Task RefusesAsync(string address, params string[] words) =>
            Eventually.HoldsAsync(
                $"{address} is refused",
                Eventually.Patience,
                async _ =>
                {
                    CommandResult result = await _stack.CallAsync(
                        $"service create --name refused -p {address}:{Ingress}:7 lab/web:1"
                    );
                    Assert.NotEqual(0, result.ExitCode);
                    return words.All(word => result.Errors.Contains(word, StringComparison.Ordinal))
                        ? null
                        : result.Errors;
                },
                ct
            );

        private async Task RespondsAsync(string version)
        {
            await ExpectAsync(inside, 2, OnHost, $"local-{version}");
            for (byte host = 1; host <= 2; host++)
            {
                await ExpectAsync(outside, host, Public, "site");
                await ExpectAsync(outside, host, 80, "site");
                foreach (int port in (int[])[Ingress, Allowed, TcpRoute, 80])
                {
                    await ExpectAsync(inside, host, port, $"db-{version}");
                }
            }
        }

        private Task ExpectAsync(ExtraLan lan, byte host, int port, string expected) =>
            ExpectAsync(lan.Client, lan.AddressesOf(host), port, expected);

        private Task ExpectAsync(SafeFileHandle client, IPAddress[] addresses, int port, string expected) =>
            _stack.BecomesAsync($"port {port} of {addresses[0]}", expected, async () =>
                string.Join(", ", (await AskAllAsync(client, addresses, port)).Distinct(StringComparer.Ordinal))
            );

        /// <summary>Fails if a private service ever responds on the public network. Returns the number of rounds.</summary>
        private async Task<int> ProbeAsync(CancellationToken done)
        {
            IPAddress[] addresses =
            [
                .. Enumerable
                    .Range(1, Hosts.Length)
                    .SelectMany(host => outside.AddressesOf((byte)host).Concat(inside.AddressesOf((byte)host))),
            ];
            int[] ports = [Ingress, OnHost, Allowed, TcpRoute, OfContainer, 80];
            using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(500), TimeProvider.System);
            int rounds = 0;
            for (; !done.IsCancellationRequested && await pace.WaitForNextTickAsync(ct); rounds++)
            {
                string[][] responses = await Task.WhenAll(
                    ports.Select(port => AskAllAsync(outside.Client, addresses, port))
                );
                Assert.DoesNotContain(responses.SelectMany(static some => some), static text =>
                    text.Contains("-v", StringComparison.Ordinal)
                );
            }

            return rounds;
        }

        private static Task<string[]> AskAllAsync(SafeFileHandle client, IPAddress[] addresses, int port)
        {
            SocketType[] types = port is 80 or TcpRoute ? [SocketType.Stream] : [SocketType.Stream, SocketType.Dgram];
            return Task.WhenAll(
                types.SelectMany(type => addresses.Select(address => AskAsync(client, type, new(address, port))))
            );
        }

        /// <summary>Returns the last line of the response, or why there is none.</summary>
        private static async Task<string> AskAsync(SafeFileHandle client, SocketType type, IPEndPoint server)
        {
            using Socket socket = await Sockets.OpenAsync(client, type, server.Address);
            using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(2), TimeProvider.System);
            byte[] buffer = new byte[4096];
            int length = 0;
            try
            {
                await socket.ConnectAsync(server, timeout.Token);
                if (type == SocketType.Dgram || server.Port == 80)
                {
                    await socket.SendAsync("GET / HTTP/1.0\r\nHost: vault.test\r\n\r\n"u8.ToArray(), timeout.Token);
                }

                int more;
                do
                {
                    more = await socket.ReceiveAsync(buffer.AsMemory(length), timeout.Token);
                    length += more;
                } while (more > 0 && type == SocketType.Stream);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                if (length == 0)
                {
                    return $"{type} {server}: {e.Message}";
                }
            }

            return System.Text.Encoding.UTF8.GetString(buffer, 0, length).Split('\n')[^1];
        }
    }
}

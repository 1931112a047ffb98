using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>Requests that outlast the replacement of their task, with the default drain and grace periods.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class SlowRequestTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const int PublishedPort = 8097;
    private const int UploadBytes = 4 << 20;
    private const int PartBytes = 4 << 10;

    /// <summary>Together longer than the 2 s of an idle connection and the grace period of 10 s.</summary>
    private const int PartsWhileDraining = 30;

    private static readonly TimeSpan PartPeriod = TimeSpan.FromMilliseconds(500);

    private static readonly string ComposeFile = $$"""
        services:
          web:
            image: lab/web:1
            environment: [VERSION=old]
            configs: [{ source: count, target: /www/cgi-bin/count.cgi, mode: 0555 }]
            ports: ["{{PublishedPort}}:80"]
            x-cluster-routes: ["slow.test,tls=off"]
            deploy: { update_config: { order: start-first } }
        configs:
          count:
            content: |
              #!/bin/sh
              [ -z "$$CONTENT_LENGTH" ] || touch /tmp/upload$$$$
              printf 'Content-Type: text/plain\r\n\r\n%s got %s.' "$$VERSION" "$$(head -c "0$$CONTENT_LENGTH" | wc -c)"
        """;

    [Fact]
    public Task Uploads_through_every_proxy_and_a_published_port_outlast_an_update() =>
        fixture.RunAsync(output, UpdateAsync);

    private static async Task UpdateAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterWithInputAsync("m1", ComposeFile, ["stack", "deploy", "-c", "-", "slow"], ct)).OrThrow();
        using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        await AllServeAsync(lab, lan, "old", ct);
        TaskCompletionSource replaced = new();
        Task<string>[] uploads =
        [
            .. lab.Hosts.Select(host => UploadAsync(lan, host, 80, replaced.Task, ct)),
            UploadAsync(lan, "m1", PublishedPort, replaced.Task, ct),
        ];
        await PrintsAsync(lab, ["exec", "slow_web.1", "sh", "-c", "ls /tmp/upload* | wc -l"], $"{uploads.Length}", ct);

        Task<CommandResult> update = lab.ClusterAsync(
            ["service", "update", "--env-add", "VERSION=new", "slow_web"],
            ct
        );
        await PrintsAsync(lab, ["service", "ps", "--no-trunc", "slow_web"], "draining", ct);
        replaced.SetResult();
        await AllServeAsync(lab, lan, "new", ct);

        Assert.All(await Task.WhenAll(uploads), response =>
            Assert.Contains($"old got {UploadBytes}.", response, StringComparison.Ordinal)
        );
        (await update).OrThrow();
        (await lab.ClusterAsync(["stack", "rm", "slow"], ct)).OrThrow();
    }

    /// <summary>Sends small parts until long after the task was replaced, then the rest. Returns the response.</summary>
    private static async Task<string> UploadAsync(
        NamespaceThread lan,
        string host,
        int port,
        Task replaced,
        CancellationToken ct
    )
    {
        using Socket socket = await lan.RunAsync(() =>
            Task.FromResult(new Socket(SocketType.Stream, ProtocolType.Tcp))
        );
        await socket.ConnectAsync(Lab.AddressOf(host), port, ct);
        await using NetworkStream stream = new(socket);
        string head = $"POST /cgi-bin/count.cgi HTTP/1.0\r\nHost: slow.test\r\nContent-Length: {UploadBytes}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), ct);
        int left = UploadBytes;
        for (int parts = 0; parts < PartsWhileDraining; parts += replaced.IsCompleted ? 1 : 0)
        {
            await stream.WriteAsync(new byte[PartBytes], ct);
            left -= PartBytes;
            await Task.Delay(PartPeriod, TimeProvider.System, ct);
        }

        await stream.WriteAsync(new byte[left], ct);
        using StreamReader response = new(stream);
        return await response.ReadToEndAsync(ct);
    }

    private static async Task AllServeAsync(Lab lab, NamespaceThread lan, string version, CancellationToken ct)
    {
        foreach (string host in lab.Hosts)
        {
            using HttpClient visitor = SiteVisitor.Create(lan, host, root: "");
            await visitor.GetsAsync("http://slow.test/cgi-bin/count.cgi", [$"200 {version} got 0."], ct);
        }
    }

    private static Task PrintsAsync(Lab lab, string[] command, string text, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{string.Join(' ', command)} prints '{text}'",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(command, token);
                return result.Output.Contains(text, StringComparison.Ordinal) ? null : result.Output + result.Errors;
            },
            ct
        );
}

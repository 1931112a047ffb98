using System.Net;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Encryption;

/// <summary><c>node update --encrypt-traffic</c> under running services, watched from the lab's switch.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class EncryptedClusterTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Page = "cgi-bin/ready.cgi";
    private const string Firewall =
        "table inet firewall { chain incoming { type filter hook input priority 0; udp dport 4790-4792 drop; }; }";

    /// <summary>The server runs on w1, its client on m1, and requests from outside enter at w2.</summary>
    private static readonly Way Overlay = new(
        "m1",
        ["cluster", "task", "exec", "caller.1", "wget", "-qO-", "-U", LanCapture.Marker, $"http://sealed/{Page}"]
    );

    private static readonly Way PublishedPort = Way.FromOutside($"http://{Lab.AddressOf("w2")}:8080/{Page}");
    private static readonly Way Route = Way.FromOutside($"http://{Lab.AddressOf("w2")}/{Page}");
    private static readonly Way[] Ways = [Overlay, PublishedPort, Route];

    [Fact]
    public Task A_capture_between_nodes_shows_no_request_once_it_is_on() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await CreateServicesAsync(lab, ct);
            foreach (Way way in Ways)
                await AssertVisibleAsync(lab, way, ct);

            await WithoutFailedRequestsAsync(lab, () => TurnOnPastAFirewallAsync(lab, ct), ct);
            Assert.Equal("on", await InfoAsync(lab, "m1", "TrafficEncryption", ct));
            Assert.Equal("on", await InfoAsync(lab, "w1", "TrafficEncryption", ct));
            using (LanCapture capture = await CaptureAsync(lab))
            {
                foreach (Way way in Ways)
                    await way.AskAsync(lab, ct);

                await lab.KillDaemonAsync("w2", ct);
                await PublishedPort.AskAsync(lab, ct);
                await Route.AskAsync(lab, ct);

                await lab.RebootAsync("w2", ct);
                await PublishedPort.AnswersAsync(lab, ct);
                await Route.AnswersAsync(lab, ct);
                Assert.Equal(0, capture.Found);
            }

            await WithoutFailedRequestsAsync(lab, () => SwitchAsync(lab, "false", ct), ct);
            await AssertVisibleAsync(lab, PublishedPort, ct);
            (await lab.ClusterAsync(["service", "rm", "--wait", "sealed", "caller"], ct)).OrThrow();
            (await lab.ClusterAsync(["network", "rm", "sealed"], ct)).OrThrow();
        });

    private static async Task CreateServicesAsync(Lab lab, CancellationToken ct)
    {
        string[] commands =
        [
            "network create sealed",
            "service create --name sealed --network sealed --constraint node.hostname==w1 --publish 8080:80 "
                + "--route sealed.test,tls=off lab/web:1",
            "service create --name caller --network sealed --constraint node.hostname==m1 lab/web:1",
        ];
        foreach (string command in commands)
            (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow();
    }

    private static async Task TurnOnPastAFirewallAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ExecuteAsync("w2", ["nft", Firewall], ct)).OrThrow();
        CommandResult blocked = await lab.ClusterAsync(["node", "update", "--encrypt-traffic", "--timeout", "2s"], ct);
        Assert.Equal(1, blocked.ExitCode);
        Assert.Contains("is NOT encrypted yet", blocked.Errors, StringComparison.Ordinal);
        await Eventually.HoldsAsync(
            "info names the blocked node",
            Eventually.Patience,
            async token =>
            {
                string warning = await InfoAsync(lab, "m1", "EncryptionWarning", token);
                bool isNamed = warning.Contains(
                    "w1 gets no answer through WireGuard from w2",
                    StringComparison.Ordinal
                );
                return isNamed ? null : warning;
            },
            ct
        );
        Assert.Equal("turning on", await InfoAsync(lab, "m1", "TrafficEncryption", ct));
        (await lab.ExecuteAsync("w2", ["nft", "delete table inet firewall"], ct)).OrThrow();
        await SwitchAsync(lab, "true", ct);
    }

    private static async Task SwitchAsync(Lab lab, string value, CancellationToken ct) =>
        (await lab.ClusterAsync(["node", "update", $"--encrypt-traffic={value}", "--timeout", "5m"], ct)).OrThrow();

    private static async Task WithoutFailedRequestsAsync(Lab lab, Func<Task> change, CancellationToken ct)
    {
        Task changing = change();
        for (int request = 0; !changing.IsCompleted; request++)
        {
            await Ways[request % Ways.Length].AskAsync(lab, ct);
            await Task.WhenAny(changing, Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, ct));
        }

        await changing;
    }

    private static async Task AssertVisibleAsync(Lab lab, Way way, CancellationToken ct)
    {
        using LanCapture capture = await CaptureAsync(lab);
        await way.AnswersAsync(lab, ct);
        await Eventually.HoldsAsync(
            "the request is visible between the nodes",
            Eventually.Patience,
            _ => Task.FromResult(capture.Found > 0 ? null : string.Join(' ', way.Command)),
            ct
        );
    }

    private static async Task<LanCapture> CaptureAsync(Lab lab)
    {
        using NamespaceThread lan = await NamespaceThread.StartAsync("capture", lab.LanNamespace);
        return await LanCapture.StartAsync(lan.Namespace, IPAddress.Parse(Lab.LanAddress));
    }

    private static async Task<string> InfoAsync(Lab lab, string host, string field, CancellationToken ct) =>
        (await lab.ClusterAsync(host, ["info", "--format", $"{{{{.{field}}}}}"], ct)).OrThrow().Output;

    /// <summary>A request that carries <see cref="LanCapture.Marker"/>.</summary>
    private sealed record Way(string Host, string[] Command)
    {
        public static Way FromOutside(string url) =>
            new("lan", ["curl", "-fsS", "--max-time", "60", "-H", "Host: sealed.test", "-A", LanCapture.Marker, url]);

        public async Task AskAsync(Lab lab, CancellationToken ct) =>
            Assert.Equal("ready", (await lab.ExecuteAsync(Host, Command, ct)).OrThrow().Output);

        public Task AnswersAsync(Lab lab, CancellationToken ct) =>
            Eventually.HoldsAsync(
                $"{Command[^1]} answers",
                Eventually.Patience,
                async token =>
                {
                    CommandResult result = await lab.ExecuteAsync(Host, Command, token);
                    return result is { ExitCode: 0, Output: "ready" } ? null : result.Output + result.Errors;
                },
                ct
            );
    }
}

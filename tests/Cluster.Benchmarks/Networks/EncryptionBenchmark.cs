using System.Globalization;
using System.Net;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// Compares the throughput with <c>--encrypt-traffic</c> with that of plain WireGuard, in turns. It measures by the
/// clock, because WireGuard works outside this process. Needs root.
/// </summary>
public static class EncryptionBenchmark
{
    private const int Port = 81;
    private const double BytesPerGigabit = 1e9 / 8;

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        int rounds = int.Parse(
            Environment.GetEnvironmentVariable("ENCRYPTION_ROUNDS") ?? "21",
            CultureInfo.InvariantCulture
        );
        await using TestLan lan = await TestLan.StartAsync();
        await using TestHost one = await NetworkBenchmark.StartHostAsync(lan, 1);
        await using TestHost other = await NetworkBenchmark.StartHostAsync(lan, 2);
        await using PlainWireGuard wireGuard = new(one, other);
        await wireGuard.StartAsync();
        using ByteSink onHost = await ByteSink.StartAsync(other.Thread.Namespace, Port);

        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode near = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true, spread: static port =>
            port with
            {
                TargetPort = Port,
            }
        );
        TaskEndpoint server = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        TaskEndpoint client = await cluster.StartTaskAsync(cluster.AddService("shop", 51), near, 20);
        await cluster.EncryptAsync();
        using ByteSink inTask = await ByteSink.StartAsync(cluster.Nodes[1].PlaceOf(server), Port);

        Way plain = new(one.Thread.Namespace, new IPEndPoint(PlainWireGuard.ServerAddress, Port))
        {
            Clock = static () => TimeProvider.System.GetElapsedTime(0),
        };
        Way overlay = plain with
        {
            From = near.PlaceOf(client),
            To = new IPEndPoint(server.Addresses[0].Address.ToIPAddress(), Port),
        };
        Way mesh = plain with
        {
            From = cluster.Client.Thread.Namespace,
            To = new IPEndPoint(near.Address, TestCluster.PublishedPort),
        };

        string kind = Directory.Exists("/sys/module/wireguard") ? "the kernel's WireGuard" : "wireguard-go";
        await output.WriteLineAsync($"| with {kind} | in a second | ratio (half of the rounds) |\n|---|---|---|");
        await CompareAsync("container to container / plain WireGuard", overlay);
        await CompareAsync("published port, task on another node / plain WireGuard", mesh);

        async Task CompareAsync(string what, Way way)
        {
            ct.ThrowIfCancellationRequested();
            SideBySide stream = await SideBySide.MeasureAsync(rounds, way.StreamAsync, plain.StreamAsync);
            await output.WriteLineAsync(stream.Row(what, "Gbit", BytesPerGigabit));
            SideBySide questions = await SideBySide.MeasureAsync(rounds, way.AskAsync, plain.AskAsync);
            await output.WriteLineAsync(questions.Row("", "thousand questions", 1000));
        }
    }
}

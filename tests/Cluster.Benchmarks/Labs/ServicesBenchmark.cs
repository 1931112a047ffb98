using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Benchmarks.Networks;
using Cluster.Model.Addresses;
using Cluster.Rpc;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using NetworkAttachment = Cluster.Model.Specs.NetworkAttachment;
using NetworkSpec = Cluster.Model.Specs.NetworkSpec;
using PortProtocol = Cluster.Model.States.PortProtocol;
using PortSpec = Cluster.Model.Specs.PortSpec;
using PublishMode = Cluster.Model.States.PublishMode;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// What a clusterd takes that has nothing to do, on one host with many services, each with an address of its own on one network, a published port and
/// a container. Needs root.
/// </summary>
public static class ServicesBenchmark
{
    private const int AtOnce = 10, FirstPort = 10_000;

    /// <summary>Memory is given back slowly.</summary>
    private static readonly TimeSpan CalmAfterStart = TimeSpan.FromMinutes(1), CalmAfterWork = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        int count = LabBenchmark.Number("LAB_SERVICES", 200);
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(1, ct);
        await using RpcChannel channel = BenchmarkLab.ChannelTo("m1");
        ControlClient control = new(channel);
        NetworkSpec network = new() { Name = "benchmark", Subnet = Subnet.Parse("10.77.0.0/16") }; // the usual ones have 254 addresses
        await control.CreateNetworkAsync(
            new CreateNetworkRequest { RequestId = MeasuredService.NewRequestId(), Spec = network.ToProto() }, cancellationToken: ct);
        using Process daemon = BenchmarkLab.DaemonOf("m1");
        await output.WriteLineAsync(IdleBenchmark.Header);
        await RestAsync(0);
        long begin = TimeProvider.System.GetTimestamp();
        TimeSpan before = ProcessorTime.Of(daemon.Id);
        foreach (int[] some in Enumerable.Range(0, count).Chunk(AtOnce))
            await Task.WhenAll(some.Select(number => new MeasuredService(control, Service(number)).CreateAsync(1, ct)));
        (double taken, double seconds) =
            ((ProcessorTime.Of(daemon.Id) - before).TotalSeconds, TimeProvider.System.GetElapsedTime(begin).TotalSeconds);
        daemon.Refresh();
        await output.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture, $"| while they start | {taken:F1} s in {seconds:F0} s | | {daemon.WorkingSet64 >> 20} MB |"));
        await RestAsync(count);

        async Task RestAsync(int services)
        {
            await Task.Delay(services == 0 ? CalmAfterStart : CalmAfterWork, TimeProvider.System, ct);
            await output.WriteLineAsync(
                await IdleBenchmark.MeasureAsync("m1", string.Create(CultureInfo.InvariantCulture, $"at rest with {services} services"), ct));
        }
    }

    private static ServiceSpec Service(int number) => new()
    {
        Name = string.Create(CultureInfo.InvariantCulture, $"benchmark{number}"),
        Container = new ContainerSpec { Image = "lab/web:1" },
        Networks = [new NetworkAttachment("benchmark", default, [])],
        Ports = [new PortSpec(PortProtocol.Tcp, 80, FirstPort + number, PublishMode.Ingress)],
    };
}

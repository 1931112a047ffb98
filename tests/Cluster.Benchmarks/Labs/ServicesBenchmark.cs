using System.Globalization;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Rpc;
using static System.FormattableString;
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
/// CPU and memory of an idle node with many services, each with a virtual address, a published port and a container.
/// Needs root.
/// </summary>
public static class ServicesBenchmark
{
    private const int AtOnce = 10, FirstPort = 10_000;

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        int count = LabBenchmark.Number("LAB_SERVICES", 200);
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(1, ct);
        await using RpcChannel channel = BenchmarkLab.ChannelTo("m1");
        ControlClient control = new(channel);
        NetworkSpec network = new() { Name = "benchmark", Subnet = Subnet.Parse("10.77.0.0/16") }; // the usual ones have 254 addresses
        await control.CreateNetworkAsync(
            new CreateNetworkRequest { RequestId = MeasuredService.NewRequestId(), Spec = network.ToProto() }, cancellationToken: ct);
        LabNode node = await LabNode.FindAsync(lab, "m1", ct);
        await output.WriteLineAsync(IdleBenchmark.Header);
        await output.WriteLineAsync(await IdleBenchmark.MeasureAsync(node, "idle without services", ct));

        long begin = TimeProvider.System.GetTimestamp();
        TimeSpan before = node.CpuTime();
        foreach (int[] some in Enumerable.Range(0, count).Chunk(AtOnce))
            await Task.WhenAll(some.Select(number => new MeasuredService(control, Service(number)).CreateAsync(1, ct)));
        double cpuSeconds = (node.CpuTime() - before).TotalSeconds;
        double seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        await output.WriteLineAsync(Invariant($"| after starting them | {cpuSeconds:F1} s in {seconds:F0} s | {NodeMemory.Read(node)} |"));
        await output.WriteLineAsync(await IdleBenchmark.MeasureAsync(node, Invariant($"idle with {count} services"), ct));
    }

    private static ServiceSpec Service(int number) => new()
    {
        Name = string.Create(CultureInfo.InvariantCulture, $"benchmark{number}"),
        Container = new ContainerSpec { Image = "lab/web:1" },
        Networks = [new NetworkAttachment("benchmark", default, [])],
        Ports = [new PortSpec(PortProtocol.Tcp, 80, FirstPort + number, PublishMode.Ingress)],
    };
}

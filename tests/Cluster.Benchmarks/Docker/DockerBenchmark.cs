using System.Globalization;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.DockerApi;
using Cluster.Manager.EventLoop;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Microsoft.Extensions.Logging.Abstractions;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Docker;

/// <summary>Lists of Docker's API, as long as on a busy node, beside what the node itself answers when it is asked for the tasks.</summary>
public static class DockerBenchmark
{
    private const int WarmUps = 50, Rounds = 51;

    public static async Task RunAsync(TextWriter output, CancellationToken cancellationToken)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("docker-benchmark-");
        try
        {
            string node = Path.Combine(directory.FullName, "node.sock"), docker = Path.Combine(directory.FullName, "docker.sock");
            await MeasureAsync(output, node, docker, cancellationToken);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(TextWriter output, string node, string docker, CancellationToken ct)
    {
        await using RpcServer served = new(new RpcServerOptions { Endpoints = [RpcEndpoint.Unix(node)], Services = new ListedNode().Served });
        await served.StartAsync(ct);
        await using DockerApiServer api = new(new DockerApiOptions
        {
            SocketPath = docker, NodeSocketPath = node, Ids = new SystemIds(), TimeProvider = TimeProvider.System, Logger = NullLogger.Instance,
        });
        await api.StartAsync(ct);
        using HttpClient client = Connect(docker);
        await using RpcChannel channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(node) });
        Api.V1.Control.ControlClient control = new(channel);

        async Task ListAsync() => await control.ListTasksAsync(new ListTasksRequest(), cancellationToken: ct);
        await output.WriteLineAsync(
            $"docker: {ListedNode.Tasks} tasks of {ListedNode.Services} services; median time, and beside the node's own list of tasks");
        foreach (string path in (string[])["/tasks", "/services"])
        {
            int bytes = 0;
            async Task AskAsync() => bytes = (await client.GetByteArrayAsync(path, ct)).Length;
            for (int i = 0; i < WarmUps; i++) await Task.WhenAll(AskAsync(), ListAsync());
            List<(TimeSpan Asked, double Ratio)> rounds = [];
            TimeSpan processors = default;
            for (int i = 0; i < Rounds; i++)
            {
                TimeSpan own = await TimeAsync(ListAsync), before = Environment.CpuUsage.TotalTime, asked = await TimeAsync(AskAsync);
                processors += Environment.CpuUsage.TotalTime - before;
                rounds.Add((asked, asked / own));
            }

            double milliseconds = rounds.Select(round => round.Asked.TotalMilliseconds).Order().ElementAt(Rounds / 2);
            double ratio = rounds.Select(round => round.Ratio).Order().ElementAt(Rounds / 2);
            double cpu = processors.TotalMilliseconds / Rounds;
            string time = string.Create(CultureInfo.InvariantCulture, $"{milliseconds,6:F1} ms ({cpu:F1} ms of a core) {ratio,6:F1}");
            await output.WriteLineAsync($"docker: {path,-17} {time} {bytes / 1024,6} KiB");
        }
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task> call)
    {
        long begin = TimeProvider.System.GetTimestamp();
        await call();
        return TimeProvider.System.GetElapsedTime(begin);
    }

    private static HttpClient Connect(string path) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, ct) =>
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), ct);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://docker"),
    };
}

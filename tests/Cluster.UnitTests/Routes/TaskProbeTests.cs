using System.Diagnostics;
using Cluster.Model.Ids;
using Cluster.Model.Scaling;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Routes;

public sealed class TaskProbeTests : RunningProxy
{
    private static readonly string First = new TaskId(1).ToString();

    [Fact]
    public async Task Asks_only_the_named_task_and_counts_no_request()
    {
        await RouteAsync([1, 2], "a.org/drop", "a.org");

        V1.ProxyStatus status = await ProbeUntilKnownAsync();

        Assert.Equal([0, 200, 0], status.Counters.Select(static one => one.ProbeStatus));
        Assert.Equal(0, status.Counters.Sum(static one => one.Responses.Sum() + one.Errors));
        Assert.Equal(0, Dropped);
    }

    [Fact]
    public async Task Follows_the_path_of_the_route_and_reports_a_closed_connection()
    {
        await RouteAsync("*.a.org/drop");

        V1.ProxyStatus status = await ProbeUntilKnownAsync();

        Assert.Equal(ProbeStatus.NoResponse, status.Counters[^1].ProbeStatus);
        Assert.NotEqual(0, Dropped);
        Assert.Equal(0, status.Counters.Sum(static one => one.Errors));
    }

    [Theory, Needs(Rpc.Interop.PythonProcess.Grpc)]
    [InlineData("")]
    [InlineData("/shop.Orders,scheme=h2c")]
    public async Task A_real_gRPC_server_passes(string options)
    {
        const string Script = """
            import concurrent.futures, grpc, sys
            server = grpc.server(concurrent.futures.ThreadPoolExecutor(1))
            port = server.add_insecure_port("127.0.0.1:0")
            server.start()
            print(port, flush=True)
            sys.stdin.read()
            """;
        ProcessStartInfo start = new("/usr/bin/python3", ["-c", Script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process server = Process.Start(start)!;
        try
        {
            await RouteAsync($"a.org{options},port={await server.StandardOutput.ReadLineAsync()}");

            V1.ProxyStatus status = await ProbeUntilKnownAsync();

            Assert.Equal(200, status.Counters[^1].ProbeStatus);
        }
        finally
        {
            server.Kill();
        }
    }

    private async Task<V1.ProxyStatus> ProbeUntilKnownAsync()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        while (true)
        {
            V1.ProxyStatus status = await ProbeAsync(First);
            if (status.Counters.Any(static one => one.ProbeStatus != ProbeStatus.Unknown))
            {
                return status;
            }

            await poll.WaitForNextTickAsync(limit.Token);
        }
    }
}

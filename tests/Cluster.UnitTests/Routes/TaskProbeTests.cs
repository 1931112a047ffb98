using System.Diagnostics;
using System.Net;
using Cluster.Model.Ids;
using Cluster.Model.Scaling;
using Cluster.Proxy.Routing;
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
    [InlineData("", "", 200)]
    [InlineData("/shop.Orders,scheme=h2c", "", 200)]
    [InlineData("", "SERVING", 200)]
    [InlineData("", "UNAUTHENTICATED", 200)]
    [InlineData("", "NOT_SERVING", 503)]
    [InlineData(",scheme=h2c", "NOT_SERVING", 503)]
    [InlineData("", "NOT_SERVING with a reason", 503)]
    [InlineData("", "another format", 200)]
    [InlineData("", "UNAVAILABLE", 503)]
    [InlineData("", "INTERNAL", 500)]
    public async Task A_real_gRPC_server_passes_unless_it_reports_a_failure(string options, string health, int expected)
    {
        const string Script = """
            import concurrent.futures, grpc, sys
            server = grpc.server(concurrent.futures.ThreadPoolExecutor(1))
            health = sys.argv[1]
            messages = {
                "SERVING": bytes([8, 1]),
                "NOT_SERVING": bytes([8, 2]),
                "NOT_SERVING with a reason": bytes([8, 2, 18, 4]) + b"full",
                "another format": bytes(1000),
            }
            def check(request, context):
                if health in messages:
                    return messages[health]
                context.abort(grpc.StatusCode[health], "")
            if health:
                methods = {"Check": grpc.unary_unary_rpc_method_handler(check)}
                server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("grpc.health.v1.Health", methods)])
            port = server.add_insecure_port("127.0.0.1:0")
            server.start()
            print(port, flush=True)
            sys.stdin.read()
            """;
        ProcessStartInfo start = new("/usr/bin/python3", ["-c", Script, health])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process server = Process.Start(start)!;
        try
        {
            await RouteAsync($"a.org{options},port={await server.StandardOutput.ReadLineAsync()}");

            V1.ProxyStatus status = await ProbeUntilKnownAsync();

            Assert.Equal(expected, status.Counters[^1].ProbeStatus);
        }
        finally
        {
            server.Kill();
        }
    }

    [Fact]
    public async Task A_gRPC_call_that_ends_without_a_status_is_no_response()
    {
        using HttpResponseMessage response = new()
        {
            Version = HttpVersion.Version20,
            Content = new ByteArrayContent([]) { Headers = { ContentType = new("application/grpc") } },
        };

        Assert.Equal(ProbeStatus.NoResponse, await GrpcHealthCall.ReadStatusAsync(response, CancellationToken.None));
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

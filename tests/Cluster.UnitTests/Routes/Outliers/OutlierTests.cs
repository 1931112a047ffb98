using System.Net.Sockets;
using Cluster.Metrics;
using Cluster.Model.Routes;
using Cluster.Proxy.Hosting;
using Cluster.Proxy.Middlewares;
using Cluster.Proxy.Outliers;
using Cluster.Proxy.Routing;
using Cluster.Rpc;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Cluster.UnitTests.Routes.Outliers;

public sealed class OutlierTests : ReplicatedSite
{
    [Fact]
    public async Task A_frozen_task_fails_no_read_and_returns_only_when_it_responds()
    {
        await RouteAsync([1, 2, 3]);
        Assert.Equal("200 1, 200 2, 200 3", await VisitAllAsync());
        Advance(3);
        Faults[2] = HangAsync;
        Assert.Equal("200 1, 200 3", await VisitAllAsync());
        Assert.Equal(1, await CountEjectedAsync());

        Probes.Clear();
        Visits.Clear();
        Advance(6);
        await UntilAsync(() => Probes.Contains(2));
        Assert.Equal("200 1, 200 3", await VisitAllAsync());
        Assert.DoesNotContain(2, Visits);

        Faults.Clear();
        await PassTimeUntilAsync(async () => await VisitAllAsync() == "200 1, 200 2, 200 3");
    }

    [Fact]
    public async Task A_write_stays_with_its_task_through_an_ejection()
    {
        TaskCompletionSource thawed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Faults[2] = async context =>
        {
            await thawed.Task;
            await ServeAsync(context);
        };
        await RouteAsync([1, 2, 3]);
        Task<string> write = VisitAsync("POST");
        await UntilAsync(async () => await CountEjectedAsync() == 1);
        thawed.SetResult();
        Assert.Equal("200 2", await write);
        Assert.Equal([2], Visits);
    }

    [Theory]
    [InlineData("POST", true)]
    [InlineData("DELETE", false)]
    public async Task A_write_without_a_body_is_not_repeated_when_the_task_closes_the_connection(
        string method,
        bool exits
    )
    {
        // A read of a URL that was answered before would be repeated.
        await RouteAsync([1]);
        await VisitAllAsync();
        Visits.Clear();
        using TcpListener task = ListenAsFourthTask();
        await RouteAsync([1, 4]);
        await TellAsync(new() { JudgedServices = { "web" } });
        using TcpClient client = new();
        await client.ConnectAsync(EndpointOf(1, 80));
        await client.Client.SendAsync(System.Text.Encoding.ASCII.GetBytes($"{method} / HTTP/1.1\r\nHost: a\r\n\r\n"));
        using (Socket accepted = await task.AcceptSocketAsync())
        {
            await accepted.ReceiveAsync(new byte[4096]);
            if (exits)
            {
                task.Stop();
            }
        }

        using StreamReader response = new(client.GetStream());
        Assert.Equal("HTTP/1.1 502 Bad Gateway", await response.ReadLineAsync());
        Assert.Empty(Visits);
    }

    [Fact]
    public async Task Gateway_errors_eject_at_most_half_of_the_tasks_and_never_the_last()
    {
        Faults[2] = FailAsync;
        Faults[3] = FailAsync;
        await RouteAsync([1, 2, 3]);
        await VisitAllAsync(visitors: 7);
        Assert.Equal(1, await CountEjectedAsync());
        int ejected = await VisitAllAsync(visitors: 7) == "200 1, 502 3" ? 2 : 3;

        await RouteAsync([ejected]);
        Assert.Equal($"502 {ejected}", await VisitAsync());
        await UntilAsync(async () => await CountEjectedAsync() == 0);
    }

    [Fact]
    public async Task A_fault_of_all_tasks_ejects_none()
    {
        Faults[1] = FailAsync;
        Faults[2] = FailAsync;
        await RouteAsync([1, 2]);
        await PassTimeUntilAsync(async () =>
        {
            Assert.Equal("502 1, 502 2", await VisitAllAsync(visitors: 7));
            return Probes.Count > 12;
        });
    }

    [Theory]
    [InlineData(1, "200 1, 502 2")]
    [InlineData(7, "200 1")]
    public async Task Errors_that_test_requests_do_not_show_count_only_from_several_visitors(
        int visitors,
        string results
    )
    {
        Faults[2] = static context => IsProbe(context) ? ServeAsync(context) : FailAsync(context);
        await RouteAsync([1, 2]);
        await VisitAllAsync(visitors);
        Assert.Equal(results, await VisitAllAsync(visitors));
    }

    [Fact]
    public async Task A_visitor_who_abandons_slow_requests_ejects_nothing()
    {
        Faults[2] = static context => IsProbe(context) ? ServeAsync(context) : HangAsync(context);
        await RouteAsync([1, 2]);
        while (Visits.Count(static task => task == 2) < 7 || Probes.Count < 2)
        {
            int hanging = Visits.Count(static task => task == 2);
            using CancellationTokenSource patience = new();
            Task visit = VisitAsync(ct: patience.Token);
            await UntilAsync(() => visit.IsCompleted || Visits.Count(static task => task == 2) > hanging);
            Advance(3);
            await patience.CancelAsync();
            await Task.WhenAny(visit);
            Assert.Equal(0, await CountEjectedAsync());
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_update_sees_all_failures_of_its_tasks(bool isCanary)
    {
        Faults[2] = FailAsync;
        await RouteAsync([1, 2], canary: isCanary ? 2u : 0);
        await TellAsync(new() { JudgedServices = { isCanary ? "other" : "web" } });
        await VisitAllAsync(visitors: 7);
        Assert.Equal("200 1, 502 2", await VisitAllAsync(visitors: 7));

        await RouteAsync([1, 2]);
        await VisitAllAsync(visitors: 7);
        Assert.Equal("200 1", await VisitAllAsync());
    }

    [Fact]
    public async Task A_sticky_visitor_moves_with_the_second_ejection()
    {
        await RouteAsync([1, 2], options: ",sticky");
        Assert.Equal("200 2", await VisitAsync());
        Faults[2] = FailAsync;
        Advance(3);
        await VisitAsync();
        await UntilAsync(async () => await CountEjectedAsync() == 1);
        Assert.Equal("502 2", await VisitAsync());
        await PassTimeUntilAsync(async () => await VisitAsync() == "200 1");
    }

    [Fact]
    public void Ejection_times_grow_and_are_forgotten()
    {
        using StepFactory steps = new();
        LiveRoute route = new(RouteSyntax.Parse("a.org").Value, new("web", TimeProvider.System), steps);
        TaskHistory history = new();
        List<double> times = [];
        foreach (int minute in (int[])[0, 1, 2, 3, 4, 5, 20])
        {
            history.Eject(route, TimeSpan.FromMinutes(minute));
            times.Add((history.EjectedUntil - TimeSpan.FromMinutes(minute)).TotalSeconds);
            history.Readmit();
        }

        Assert.Equal([5, 10, 20, 40, 60, 60, 5], times);
    }

    [Fact]
    public async Task A_connection_attempt_ends_when_its_task_leaves()
    {
        // A port whose queue is full is silent, and the timeout for connections never comes.
        using TcpListener silent = ListenAsFourthTask(backlog: 0);
        using TcpClient queued = new();
        await queued.ConnectAsync(AddressOf(4), TaskPort);
        await UntilAsync(silent.Pending);
        TaskPool pool = new("web", new HeldTime(TimeSpan.FromMilliseconds(1500)));
        pool.Update(new Dictionary<string, string> { ["old"] = "127.0.0.4" });
        Task<Socket> connecting = pool.Tasks[0].ConnectAsync(TaskPort, isSmall: false, CancellationToken.None);

        pool.Update(new Dictionary<string, string> { ["new"] = "127.0.0.1" });
        SocketException failure = await Assert.ThrowsAsync<SocketException>(() => connecting);
        Assert.Equal(SocketError.OperationAborted, failure.SocketErrorCode);
    }

    [Fact]
    public async Task A_read_that_gets_no_response_arrives_at_most_twice_for_each_attempt()
    {
        Faults[1] = static context =>
        {
            context.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.Shutdown(SocketShutdown.Both);
            return Task.CompletedTask;
        };
        await RouteAsync([1]);

        Assert.StartsWith("502", await VisitAsync(), StringComparison.Ordinal);
        Assert.InRange(Visits.Count, 3, 6);
    }

    [Fact]
    public async Task A_stream_outlives_the_removal_of_its_task()
    {
        using TcpListener task = ListenAsFourthTask();
        await RouteAsync([4]);
        using TcpClient client = new();
        await client.ConnectAsync(EndpointOf(1, 5432));
        using Socket accepted = await task.AcceptSocketAsync();
        byte[] one = [1];
        await accepted.SendAsync(one);
        Assert.Equal(1, await client.Client.ReceiveAsync(one));

        await RouteAsync([1]);
        await accepted.SendAsync(one);
        Assert.Equal(1, await client.Client.ReceiveAsync(one));
        accepted.Close();
        Assert.Equal(0, await client.Client.ReceiveAsync(one));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(40_000, false)]
    [InlineData(40_000, true)]
    public async Task A_slow_client_gets_all_data_of_a_task_and_then_its_reset(int bytes, bool hasClosedItsSide)
    {
        using TcpListener task = ListenAsFourthTask();
        await RouteAsync([4]);
        using TcpClient client = new() { ReceiveBufferSize = 2048 };
        await client.ConnectAsync(EndpointOf(1, 5432));
        NetworkStream stream = client.GetStream();
        using Socket accepted = await task.AcceptSocketAsync();
        await stream.WriteAsync(new byte[1]);
        Assert.Equal(1, await accepted.ReceiveAsync(new byte[1]));
        if (hasClosedItsSide)
        {
            client.Client.Shutdown(SocketShutdown.Send);
            Assert.Equal(0, await accepted.ReceiveAsync(new byte[1]));
        }

        await accepted.SendAsync(new byte[bytes]);
        await UntilAsync(() => TcpCounters.Of(accepted)?.BytesAcknowledged >= bytes);
        accepted.Close(timeout: 0);

        using MemoryStream received = new();
        IOException failure = await Assert.ThrowsAsync<IOException>(() => stream.CopyToAsync(received));
        SocketException cause = Assert.IsType<SocketException>(failure.InnerException);
        Assert.Equal((bytes, SocketError.ConnectionReset), (received.Length, cause.SocketErrorCode));
    }

    private Task PassTimeUntilAsync(Func<Task<bool>> holds) =>
        UntilAsync(async () =>
        {
            bool isDone = await holds();
            Advance(3);
            return isDone;
        });

    private async Task<int> CountEjectedAsync()
    {
        MetricsText text = new();
        ProxyMetrics.Write(text, await TellAsync(new() { ReadCounters = true }));
        return text.ToString()
            .Split('\n')
            .Count(static line =>
                line.StartsWith("cluster_route_task_ejected{", StringComparison.Ordinal) && line[^1] == '1'
            );
    }
}

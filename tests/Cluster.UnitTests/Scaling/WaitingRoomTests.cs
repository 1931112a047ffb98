using System.Net;
using System.Net.WebSockets;
using Cluster.Proxy.Hosting;
using Cluster.Proxy.Routing;
using Cluster.UnitTests.Routes;
using Xunit;

namespace Cluster.UnitTests.Scaling;

public sealed class WaitingRoomTests : RunningProxy
{
    [Fact]
    public async Task A_request_waits_until_a_task_listens()
    {
        Wakes = true;
        await RouteAsync([], "a.org");
        Task<HttpResponseMessage> answer = Client.PostAsync("http://a.org/first", new StringContent("12345"));
        await RequestWaits.Task;
        Assert.Equal(1, (await ReadCountersAsync()).Counters[0].Waiting);

        // Nothing listens at this task's address.
        await RouteAsync([3], "a.org");
        Assert.NotSame(
            answer, await Task.WhenAny(answer, Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System)));
        await RouteAsync([1], "a.org");
        Assert.Equal("127.0.0.1 /first 5", await (await answer).Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_tcp_connection_waits_too()
    {
        Wakes = true;
        await RouteAsync([], "tcp:5432");
        Task<string> answer = SendAsync(5432, "GET /x HTTP/1.0\r\n\r\n");
        await RequestWaits.Task;
        await RouteAsync([1], "tcp:5432");
        Assert.EndsWith("127.0.0.1 /x 0", await answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_open_websocket_is_in_progress()
    {
        await RouteAsync("a.org");
        using ClientWebSocket socket = new();
        await socket.ConnectAsync(new Uri("ws://a.org/"), Client, default);
        Assert.Equal(1, (await ReadCountersAsync()).Counters.Sum(static one => one.InProgress));
    }

    [Fact]
    public async Task Requests_for_a_service_with_a_fixed_count_do_not_wait()
    {
        await RouteAsync([], "a.org");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Client.GetAsync("http://a.org/")).StatusCode);
    }

    [Fact]
    public async Task The_number_of_requests_and_their_time_are_bounded()
    {
        HeldTime time = new(WaitingRoom.Timeout);
        WaitingRoom room = new TaskPool("web", time).Waiting;
        room.Update(static () => { }, hasTasks: false);
        using CancellationTokenSource leaving = new();
        Task<bool> left = room.PassAsync(80, leaving.Token).AsTask();
        Task<bool>[] waiting =
            [.. Enumerable.Range(1, WaitingRoom.MaxRequests - 1).Select(_ => room.PassAsync(80, default).AsTask())];
        Assert.False(await room.PassAsync(80, default));
        await leaving.CancelAsync();
        Assert.False(await left);
        while (time.Held.TryRead(out Action? expire)) expire();
        Assert.All(await Task.WhenAll(waiting), Assert.False);
        Assert.Equal(0, room.Count);
    }

    [Fact]
    public async Task The_proxy_reaches_clusterd_without_being_asked()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory();
        WakeSocket.Send(directory.FullName); // nobody listens yet
        TaskCompletionSource heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (new WakeSocket(directory.FullName, heard.SetResult))
        {
            WakeSocket.Send(directory.FullName);
            await heard.Task;
        }

        directory.Delete(recursive: true);
    }
}

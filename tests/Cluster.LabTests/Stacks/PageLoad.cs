using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Stacks;

/// <summary>
/// Asks for a page from the machine beside the hosts, of one host after the other, each time on a new connection. A request begins when its time has
/// come, whether those before it were answered or not: so whoever comes during a pause of the service is counted. All of it is one thread.
/// </summary>
internal sealed class PageLoad : IAsyncDisposable
{
    /// <summary>What is one too many is left out, like what a busy machine could not begin in time: it is missing in the rate.</summary>
    private const int MostAtOnce = 4000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(5), MostLate = TimeSpan.FromMilliseconds(100),
        Timeout = Eventually.Patience, Limit = Eventually.Patience;

    private readonly NamespaceThread _thread;
    private readonly IPEndPoint[] _hosts;
    private readonly int[] _answered;
    private readonly List<PageRequest> _requests = [];
    private readonly HashSet<string> _servers = [];
    private readonly CancellationTokenSource _ending = new();
    private readonly long _begin = TimeProvider.System.GetTimestamp();
    private readonly Task _running;
    private int _open;

    private PageLoad(NamespaceThread thread, IPEndPoint[] hosts, int rate)
    {
        (_thread, _hosts, _answered) = (thread, hosts, new int[hosts.Length]);
        _running = thread.RunAsync(() => RunAsync(rate));
    }

    /// <param name="lab">The lab.</param>
    /// <param name="port">A published port.</param>
    /// <param name="rate">Requests in a second, all hosts together.</param>
    public static async Task<PageLoad> StartAsync(Lab lab, int port, int rate)
    {
        var hosts = lab.Hosts.Select(host => new IPEndPoint(IPAddress.Parse(Lab.AddressOf(host)), port)).ToArray();
        return new PageLoad(await NamespaceThread.StartAsync("page load", lab.LanNamespace), hosts, rate);
    }

    public Task<int> CountFailuresAsync() => _thread.RunAsync(() => Task.FromResult(_requests.Count(request => request.Failure is not null)));

    /// <summary>Waits until every host has answered again.</summary>
    public async Task IsAnsweredAsync(CancellationToken ct)
    {
        var before = await AnsweredAsync();
        await Eventually.HoldsAsync("every host answers", Limit, async _ =>
        {
            var now = await AnsweredAsync();
            var silent = _hosts.Where((_, i) => now[i] == before[i]).Select(host => host.Address).ToList();
            return silent.Count == 0 ? null : $"not: {string.Join(' ', silent)}";
        }, ct);
    }

    /// <summary>Waits until this many different tasks have responded.</summary>
    public Task ReachesTasksAsync(int count, CancellationToken ct) => Eventually.HoldsAsync($"{count} tasks respond", Limit, async _ =>
    {
        var reached = await _thread.RunAsync(() => Task.FromResult(_servers.Count));
        return reached >= count ? null : $"only {reached} have responded";
    }, ct);

    /// <summary>Ends the requests, when the last has its answer.</summary>
    public async Task<PageReport> StopAsync()
    {
        await _ending.CancelAsync();
        var end = TimeProvider.System.GetElapsedTime(_begin);
        await _running;
        return new PageReport(_requests, end);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _thread.Dispose();
        _ending.Dispose();
    }

    private Task<int[]> AnsweredAsync() => _thread.RunAsync(() => Task.FromResult(_answered.ToArray()));

    private async Task RunAsync(int rate)
    {
        using var timer = new PeriodicTimer(Tick, TimeProvider.System);
        for (long next = 0; await timer.WaitForNextTickAsync() && !_ending.IsCancellationRequested;)
        {
            var elapsed = TimeProvider.System.GetElapsedTime(_begin);
            next = Math.Max(next, (long)((elapsed - MostLate).TotalSeconds * rate));
            for (; next < elapsed.TotalSeconds * rate; next++)
            {
                if (_open < MostAtOnce)
                {
                    _ = AskAsync((int)(next % _hosts.Length)); // deals with every failure itself
                }
            }
        }

        while (_open > 0)
        {
            await timer.WaitForNextTickAsync();
        }
    }

    private async Task AskAsync(int host)
    {
        _open++;
        var begin = TimeProvider.System.GetUtcNow();
        var start = TimeProvider.System.GetTimestamp();
        string? failure;
        try
        {
            failure = await FetchAsync(_hosts[host]);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            failure = e.Message;
        }

        _requests.Add(new PageRequest(_hosts[host].Address, begin, TimeProvider.System.GetElapsedTime(start), failure));
        _answered[host] += failure is null ? 1 : 0;
        _open--;
    }

    /// <summary>Null: it was answered in full. The server closes the connection behind its answer.</summary>
    private async Task<string?> FetchAsync(IPEndPoint host)
    {
        using var timeout = new CancellationTokenSource(Timeout, TimeProvider.System);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(host, timeout.Token);
        await socket.SendAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray(), timeout.Token);
        var answer = new byte[1024];
        int length = 0, more;
        while ((more = await socket.ReceiveAsync(answer.AsMemory(length), timeout.Token)) > 0)
        {
            length += more;
        }

        if (!answer.AsSpan().StartsWith("HTTP/1.1 200 "u8))
        {
            return $"an answer of {length} bytes";
        }

        // The page starts with the host name of its container.
        _servers.Add(Encoding.ASCII.GetString(answer, 0, length).Split("\r\n\r\n")[^1].Split(' ')[0]);
        return null;
    }
}

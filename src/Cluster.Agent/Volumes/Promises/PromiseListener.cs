using System.Net.Sockets;
using Cluster.Agent.Hosting;
using Cluster.Agent.Tasks;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Volumes.Promises;

/// <summary>Passes the datagrams of other nodes to the event loop, which alone calls it.</summary>
internal sealed partial class PromiseListener(AgentHostOptions options, Func<AgentEvent, CancellationToken, Task> post)
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private (CancellationTokenSource Ending, Task Work)? _running;

    public async Task SwitchAsync(bool isOn)
    {
        if (_running is { } running)
        {
            _running = null;
            await running.Ending.CancelAsync();
            await running.Work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            running.Ending.Dispose();
        }

        if (isOn && options.PeerDatagrams is { } datagrams)
        {
            LogListening(options.Logger);
            CancellationTokenSource ending = new();
            _running = (ending, ListenAsync(datagrams, ending.Token));
        }
    }

    private async Task ListenAsync(IPeerDatagrams datagrams, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                await foreach (byte[] datagram in datagrams.ReceiveAsync(ct))
                {
                    await post(new AgentEvent.DatagramReceived(datagram), ct);
                }
            }
            catch (SocketException e)
            {
                LogFailed(options.Logger, e.Message);
            }

            await Task.Delay(RetryPeriod, options.TimeProvider, ct);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "no leader responds: replicated volumes stay in use while all their nodes reach each other"
    )]
    private static partial void LogListening(ILogger logger);

    [LoggerMessage(LogLevel.Warning, "cannot listen to the other nodes of replicated volumes: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}

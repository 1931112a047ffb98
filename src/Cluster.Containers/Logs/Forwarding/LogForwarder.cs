using System.Net.Sockets;
using Cluster.Model.Time;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// Sends a task's stored log lines to its target, in order, until the task has ended and all are sent. While the target
/// is unreachable, lines wait in the log for as long as its size limit keeps them. Losses in transit, as with
/// datagrams, are not reported.
/// </summary>
internal sealed partial class LogForwarder(
    TaskId taskId, LogDirectory directory, LogTarget target, Func<ILogReceiver> connect, Func<LogTail?> tail, TimeProvider timeProvider,
    ILogger<LogForwarder> logger)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1), LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The minimum interval between warnings about an unreachable target, which may accept a line now and then.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(10);

    /// <summary>The number of lines between checkpoints of the position, while more lines are waiting.</summary>
    private const int LinesPerNote = 1000;

    private long _toldAt;

    public async Task RunAsync(CancellationToken ct)
    {
        TimeSpan pause = FirstPause;
        while (true)
        {
            try
            {
                using ILogReceiver receiver = connect();
                await SendAsync(receiver, () => pause = FirstPause, ct);
                ct.ThrowIfCancellationRequested(); // where this process ends, the task's log only seems to have ended
                File.Delete(directory.Target);
                return;
            }
            catch (Exception e) when (e is SocketException or IOException && !ct.IsCancellationRequested)
            {
                if (!Directory.Exists(directory.Path)) return;
                if (_toldAt == 0 || timeProvider.GetElapsedTime(_toldAt) > Silence)
                {
                    _toldAt = timeProvider.GetTimestamp();
                    LogUnreachable(taskId, target.Options.GetValueOrDefault("syslog-address", target.Driver), e.Message);
                }
            }

            await Task.Delay(pause, timeProvider, ct);
            pause = pause.DoubledUpTo(LongestPause);
        }
    }

    private async Task SendAsync(ILogReceiver receiver, Action onSent, CancellationToken ct)
    {
        LogReader reader = new(directory, tail);
        LogPlace sent = LogPlace.Read(directory);
        int unnoted = 0;
        await foreach ((ContainerLogLine? line, LogPlace after) in reader.ReadFromAsync(sent, follow: true, ct))
        {
            if (line is not null)
            {
                await receiver.SendAsync(line, ct);
                onSent();
            }

            if (line is not null && ++unnoted < LinesPerNote) continue;
            if (unnoted > 0) after.Write(directory);
            unnoted = 0;
        }
    }
}

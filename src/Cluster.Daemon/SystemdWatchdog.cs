using System.Globalization;
using System.Net.Sockets;
using Cluster.Agent.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon;

/// <summary>
/// Feeds systemd's watchdog (sd_notify(3)) while the event loops of the running roles respond. It runs on the thread
/// pool, so a frozen process or a blocked pool starves the watchdog too.
/// </summary>
/// <param name="socketPath">systemd's socket. A leading '@' means the abstract namespace.</param>
/// <param name="timeout">The unit's <c>WatchdogSec</c>.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Is told why the watchdog is not fed.</param>
internal sealed partial class SystemdWatchdog(string socketPath, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    /// <summary>A loop gets three timeouts for one step, such as loading a large snapshot on a busy machine.</summary>
    internal const int MaxStalledTicks = 3 * TicksPerTimeout;

    private const int TicksPerTimeout = 6;

    private Task _ping = Task.CompletedTask;
    private int _stalledTicks;

    internal Func<bool> WaitsForDisk { get; init; } =
        static () => ProcessActivity.Read(Environment.ProcessId).WaitsForDisk;

    /// <summary>
    /// Returns null if no watchdog watches this process. It must be called before any child starts, because it removes
    /// systemd's variables: with NOTIFY_SOCKET, runc would wait for each container to report that it is ready.
    /// </summary>
    public static SystemdWatchdog? TakeFromEnvironment(TimeProvider time, ILogger logger)
    {
        string socket = Take("NOTIFY_SOCKET");
        string pid = Take("WATCHDOG_PID");
        bool hasTimeout = long.TryParse(Take("WATCHDOG_USEC"), CultureInfo.InvariantCulture, out long microseconds);
        bool isEnabled = hasTimeout && microseconds > 0 && socket.Length > 0;
        bool isForThisProcess = pid.Length == 0 || pid == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        return isEnabled && isForThisProcess
            ? new(socket, TimeSpan.FromMicroseconds(microseconds), time, logger)
            : null;
    }

    /// <param name="pingAsync">Ends, in any way, when each loop has responded or has ended.</param>
    /// <param name="ct">Ends the feeding.</param>
    public async Task RunAsync(Func<CancellationToken, Task> pingAsync, CancellationToken ct)
    {
        while (true)
        {
            Tick(() => Task.Run(() => pingAsync(ct), ct));
            await Task.Delay(timeout / TicksPerTimeout, time, ct);
        }
    }

    internal void Tick(Func<Task> startPing)
    {
        if (_ping.IsCompleted)
        {
            _stalledTicks = 0;
            _ping = startPing();
        }
        else if (_stalledTicks > MaxStalledTicks || !WaitsForDisk()) // a restart would not make a disk faster
        {
            _stalledTicks++;
        }

        if (_stalledTicks > MaxStalledTicks)
        {
            LogStalled(logger);
            return;
        }

        Feed();
    }

    private static string Take(string variable)
    {
        string value = Environment.GetEnvironmentVariable(variable) ?? "";
        Environment.SetEnvironmentVariable(variable, null);
        return value;
    }

    private void Feed()
    {
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified)
            {
                Blocking = false,
            };
            string path = socketPath.StartsWith('@') ? $"\0{socketPath[1..]}" : socketPath;
            socket.SendTo("WATCHDOG=1"u8, new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException e)
        {
            LogNotFed(logger, e.Message);
        }
    }

    [LoggerMessage(LogLevel.Critical, "an event loop of clusterd hangs: systemd's watchdog will restart clusterd")]
    private static partial void LogStalled(ILogger logger);

    [LoggerMessage(LogLevel.Warning, "clusterd cannot notify systemd's watchdog and will retry: {Reason}")]
    private static partial void LogNotFed(ILogger logger, string reason);
}

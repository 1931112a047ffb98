using System.Net.Sockets;
using System.Text;
using Cluster.Daemon;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Daemon;

/// <summary>A socket of the test stands in for systemd.</summary>
public sealed class SystemdWatchdogTests : IDisposable
{
    private readonly string _name = $"cluster-test-{Path.GetRandomFileName()}";
    private readonly Socket _systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

    public SystemdWatchdogTests() => _systemd.Bind(new UnixDomainSocketEndPoint($"\0{_name}"));

    public void Dispose() => _systemd.Dispose();

    [Theory]
    [InlineData(false, 1 + SystemdWatchdog.MaxStalledTicks)]
    [InlineData(true, 100)]
    public void Stops_feeding_while_a_loop_hangs_unless_the_disk_is_slow(bool waitsForDisk, int expected)
    {
        SystemdWatchdog watchdog = new($"@{_name}", TimeSpan.FromMinutes(1), TimeProvider.System, NullLogger.Instance)
        {
            WaitsForDisk = () => waitsForDisk,
        };
        TaskCompletionSource loop = new();
        Assert.Equal(expected, CountFeeds(watchdog, loop.Task));
        loop.SetResult();
        Assert.Equal(100, CountFeeds(watchdog, loop.Task));
    }

    private int CountFeeds(SystemdWatchdog watchdog, Task ping)
    {
        int feeds = 0;
        byte[] message = new byte[64];
        for (int tick = 0; tick < 100; tick++)
        {
            watchdog.Tick(() => ping);
            if (_systemd.Available > 0)
            {
                Assert.Equal("WATCHDOG=1", Encoding.ASCII.GetString(message, 0, _systemd.Receive(message)));
                feeds++;
            }
        }

        return feeds;
    }
}

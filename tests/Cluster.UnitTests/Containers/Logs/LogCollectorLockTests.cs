using Cluster.Containers;
using Cluster.Containers.Logs;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

public sealed class LogCollectorLockTests
{
    [Theory]
    [InlineData("/usr/bin/clusterd --keep-logs /logs ", true)]
    [InlineData("flock --no-fork /logs /usr/bin/clusterd --keep-logs /logs ", false)]
    [InlineData("/usr/bin/clusterd --state-dir /logs ", false)]
    [InlineData("", false)]
    public void Knows_keepers_at_work_by_their_command_line(string commandLine, bool isCollector) =>
        Assert.Equal(isCollector, LogCollectorLock.IsCollector(commandLine.Replace(' ', '\0')));

    [Fact]
    public void One_at_a_time_has_the_lock_of_a_directory()
    {
        using TemporaryDirectory temporary = new();
        using (SafeFileHandle? first = Interop.TryLock(temporary.Path))
        {
            Assert.NotNull(first);
            Assert.Null(Interop.TryLock(temporary.Path));
            Assert.True(LogCollectorLock.HasOpen(Environment.ProcessId, Interop.RealPath(temporary.Path)));
            string link = temporary.File("link");
            Directory.CreateSymbolicLink(link, temporary.Path);
            Assert.Equal(Interop.RealPath(temporary.Path), Interop.RealPath(link));
        }

        Assert.False(LogCollectorLock.HasOpen(Environment.ProcessId, Interop.RealPath(temporary.Path)));

        using SafeFileHandle? next = Interop.TryLock(temporary.Path);
        Assert.NotNull(next);
    }
}

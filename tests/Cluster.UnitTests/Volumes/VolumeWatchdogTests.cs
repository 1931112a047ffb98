using System.Diagnostics;
using Cluster.Model.Ids;
using Cluster.Volumes.Fencing;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The watchdog's shell works on directories that look like cgroups, and on processes of the test.</summary>
public sealed class VolumeWatchdogTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("watchdog").FullName;
    private readonly List<Process> _processes = [];

    private string Leases => Path.Combine(_directory, "leases");

    [Fact]
    public async Task Kills_only_the_tasks_whose_time_has_come_also_when_the_daemon_is_gone()
    {
        (TaskId due, TaskId later, TaskId unknown) = (new(1), new(2), new(3));
        (Process first, Process second, Process third) = (Run(due), Run(later), Run(unknown));
        using (VolumeWatchdog before = new(Leases, () => [_directory]))
            before.Watch([(due, before.Now + TimeSpan.FromSeconds(2)), (later, before.Now + TimeSpan.FromHours(1))]);

        // A restarted daemon has no lease yet, and must leave the times as they are.
        using (VolumeWatchdog after = new(Leases, () => [_directory])) after.Watch(
            [(due, null), (later, null), (unknown, null)]);
        await first.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System);
        Assert.Equal((137, false, false), (first.ExitCode, second.HasExited, third.HasExited));
        Assert.Equal(2, (await File.ReadAllLinesAsync(Leases)).Length);
    }

    /// <summary>The shells end when their file is gone.</summary>
    public void Dispose()
    {
        File.Delete(Leases);
        foreach (Process process in _processes)
        {
            process.Kill();
            process.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private Process Run(TaskId task)
    {
        Process process = Process.Start("sleep", "600");
        _processes.Add(process);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_directory, $"{task}")).FullName,
            "cgroup.procs"), $"{process.Id}\n");
        return process;
    }
}

using System.Diagnostics;
using Cluster.Containers.Runtime;
using Cluster.Volumes.Snapshots;
using Xunit;

namespace Cluster.LabTests.Containers;

[Trait("Suite", "hosts")]
public sealed class ContainerFreezerTests
{
    private const string Version1 = "/sys/fs/cgroup/freezer";

    /// <summary>Does what runc does at the start of a health check, over and over: an exec with several threads.</summary>
    private const string Program = """
        import os, sys, threading, time
        for _ in range(8): threading.Thread(target=time.sleep, args=(60,)).start()
        os.execv(sys.executable, [sys.executable, '-S', '-c', sys.argv[1], sys.argv[1]])
        """;

    [Fact]
    public async Task Pauses_a_process_in_the_middle_of_an_exec()
    {
        bool isVersion1 = Directory.Exists(Version1);
        string name = $"cluster-freezer-test-{Environment.ProcessId}";
        string group = Directory.CreateDirectory(Path.Combine(isVersion1 ? Version1 : "/sys/fs/cgroup", name)).FullName;
        string file = Path.Combine(group, isVersion1 ? "freezer.state" : "cgroup.freeze");
        string notes = Directory.CreateTempSubdirectory("freezer-").FullName;
        using ContainerFreezer freezer = new(notes, new FreezeGate(), TimeProvider.System);
        using Process process = Process.Start("/usr/bin/python3", ["-S", "-c", Program, Program]);
        try
        {
            await File.WriteAllTextAsync(Path.Combine(group, "cgroup.procs"), $"{process.Id}", CancellationToken.None);

            // About one pause in a hundred meets an exec.
            for (int i = 0; i < 500; i++)
            {
                string state = "";
                freezer.WhileFrozen([file], static () => { }, _ => state = File.ReadAllText(file), default);
                Assert.Equal(isVersion1 ? "FROZEN" : "1", state.Trim());
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(group);
            Directory.Delete(notes, recursive: true);
        }
    }
}

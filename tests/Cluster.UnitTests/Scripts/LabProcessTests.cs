using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>When deploy/lab considers a process to have ended.</summary>
[Needs("git", "python3")]
public sealed class LabProcessTests
{
    /// <summary>The Python program prints a process id. It ends when its input is closed, at the script's end.</summary>
    private const string Setup = """
        source deploy/lab.d/processes.sh
        start_zombie() {
            coproc python3 -c "import ctypes, fcntl, os, signal, threading; $1"
            read -r pid <&"${COPROC[0]}"
            wait_until 300 grep -q '^State:.Z' "/proc/$pid/status"
        }
        """;

    [Fact]
    public async Task Waits_for_a_thread_that_outlives_the_main_thread()
    {
        const string Script = """
            start_zombie '
            fcntl.flock(os.open("lock", os.O_CREAT, 0o600), fcntl.LOCK_EX)
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            threading.Thread(target=os.read, args=(0, 1)).start()
            print(os.getpid(), flush=True)
            ctypes.CDLL(None).pthread_exit(None)'

            end_processes TERM 0 "$pid" || echo running
            flock --nonblock lock true || echo locked
            kill_processes python "$pid"
            flock --nonblock lock echo unlocked
            """;

        Assert.Equal(["running", "locked", "unlocked"], await ScratchRepository.RunAsync(Setup, Script));
    }

    [Fact]
    public async Task Does_not_wait_for_the_parent_to_collect_a_process()
    {
        const string Script = """
            start_zombie 'print(os.spawnlp(os.P_NOWAIT, "true", "true"), flush=True); os.read(0, 1)'
            end_processes TERM 0 "$pid" && echo ended
            """;

        Assert.Equal(["ended"], await ScratchRepository.RunAsync(Setup, Script));
    }

    [Fact]
    public async Task Does_not_wait_for_a_later_process_with_the_same_id()
    {
        const string Script = """
            earlier="$$ 0"
            have_ended "$earlier" && echo ended
            have_ended "$(echo "$earlier"; living_processes $$)" || echo running
            """;

        Assert.Equal(["ended", "running"], await ScratchRepository.RunAsync(Setup, Script));
    }
}

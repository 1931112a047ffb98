using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static System.FormattableString;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// Finds out which methods a native program enters. As a debugger would, it puts a breakpoint on each, and takes it away
/// when it is hit. The program is killed at the end. Only for x64.
/// </summary>
internal static partial class MethodTrace
{
    private const int PeekUser = 3, PokeUser = 6, Continue = 7, Seize = 0x4206, TraceClones = 0x8, KillOnExit = 0x100000;
    private const int OwnTracees = 0x60000000, Stopped = 0x7f, Trap = 5, InstructionPointer = 16 * sizeof(long);
    private const byte Breakpoint = 0xcc;

    /// <summary>Must run on a thread of its own, because the kernel ties a trace to a thread.</summary>
    /// <param name="process">The program's process.</param>
    /// <param name="methods">Their distances from the start of the program.</param>
    /// <param name="time">How long the program is watched.</param>
    public static HashSet<long> Entered(int process, IEnumerable<long> methods, TimeSpan time)
    {
        string directory = Invariant($"/proc/{process}");
        long start = long.Parse(File.ReadLines(directory + "/maps").First().Split('-')[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        foreach (string thread in Directory.GetDirectories(directory + "/task"))
        {
            if (ptrace(Seize, int.Parse(Path.GetFileName(thread), CultureInfo.InvariantCulture), 0, TraceClones | KillOnExit) < 0)
                throw new Win32Exception();
        }

        using SafeFileHandle memory = File.OpenHandle(directory + "/mem", access: FileAccess.ReadWrite);
        long[] all = [.. methods.Order()];
        byte[] code = new byte[all[^1] - all[0] + 1];
        RandomAccess.Read(memory, code, start + all[0]);
        byte[] marked = [.. code];
        foreach (long method in all) marked[method - all[0]] = Breakpoint;
        RandomAccess.Write(memory, marked, start + all[0]);

        using CancellationTokenSource end = new(time, TimeProvider.System);
        using CancellationTokenRegistration kill = end.Token.Register(() => Process.GetProcessById(process).Kill());
        HashSet<long> entered = [];
        for (int thread; (thread = waitpid(-1, out int status, OwnTracees)) > 0;)
        {
            if ((status & 0xff) != Stopped) continue;
            int signal = status >> 8; // events of the trace, such as a new thread, have further bits
            if (signal == Trap && !end.IsCancellationRequested)
            {
                long address = ptrace(PeekUser, thread, InstructionPointer, 0) - 1;
                entered.Add(address - start);
                RandomAccess.Write(memory, [code[address - start - all[0]]], address);
                _ = ptrace(PokeUser, thread, InstructionPointer, address);
            }

            _ = ptrace(Continue, thread, 0, signal is Trap or > 0xff ? 0 : signal);
        }

        return end.IsCancellationRequested ? entered : throw new InvalidOperationException("the program ended while it was watched");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial long ptrace(int request, int thread, long address, long data);

    [LibraryImport("libc")]
    private static partial int waitpid(int process, out int status, int options);
}

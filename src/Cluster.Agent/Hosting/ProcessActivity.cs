using System.Globalization;

namespace Cluster.Agent.Hosting;

/// <summary>What the threads of a process are doing at one moment, according to proc_pid_stat(5).</summary>
/// <param name="IsStopped">Whether a signal such as SIGSTOP has stopped the process.</param>
/// <param name="IsAsleep">Whether no thread runs, or waits for a CPU, a disk or a debugger.</param>
/// <param name="CpuTicks">The CPU time that its threads have used.</param>
public readonly record struct ProcessActivity(bool IsStopped, bool IsAsleep, long CpuTicks)
{
    // Positions among the fields that follow the command's name.
    private const int StateField = 0;
    private const int UserTimeField = 11;
    private const int SystemTimeField = 12;

    /// <summary>Whether a thread is in an uninterruptible sleep, which is usually a wait for a disk.</summary>
    public bool WaitsForDisk { get; init; }

    /// <summary>Counts as busy.</summary>
    public static ProcessActivity Unknown => default;

    public static ProcessActivity Read(int pid)
    {
        try
        {
            string[] threads = Directory.GetDirectories(FormattableString.Invariant($"/proc/{pid}/task"));
            return Parse(threads.Select(static thread => File.ReadAllText(Path.Combine(thread, "stat"))));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process or one of its threads has just ended, or it is in another PID namespace.
            return Unknown;
        }
    }

    /// <param name="threads">The content of each thread's <c>stat</c> file.</param>
    public static ProcessActivity Parse(IEnumerable<string> threads)
    {
        bool isStopped = false;
        bool isAsleep = true;
        bool waitsForDisk = false;
        long cpuTicks = 0;
        foreach (string stat in threads)
        {
            // The name may contain spaces and parentheses.
            string[] fields = stat[(stat.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length <= SystemTimeField)
            {
                return Unknown;
            }

            isStopped |= fields[StateField] == "T";
            isAsleep &= fields[StateField] == "S";
            waitsForDisk |= fields[StateField] == "D";
            cpuTicks += long.Parse(fields[UserTimeField], CultureInfo.InvariantCulture);
            cpuTicks += long.Parse(fields[SystemTimeField], CultureInfo.InvariantCulture);
        }

        return new ProcessActivity(isStopped, isAsleep, cpuTicks) { WaitsForDisk = waitsForDisk };
    }
}

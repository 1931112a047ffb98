using System.Globalization;

namespace Cluster.Containers.Runtime;

/// <summary>Measures a container's memory through its processes, for hosts without the memory cgroup controller.</summary>
internal static class ProcessMemory
{
    public static long BytesOf(IEnumerable<int> processes) => processes.Sum(BytesOf);

    /// <summary>
    /// The proportional set size counts shared pages once, but reading it needs CAP_SYS_PTRACE. Returns 0 for a process
    /// that has exited.
    /// </summary>
    private static long BytesOf(int pid) =>
        Read($"/proc/{pid}/smaps_rollup", "Pss:") ?? Read($"/proc/{pid}/status", "VmRSS:") ?? 0;

    /// <summary>Reads a line such as <c>Pss: 1204 kB</c>.</summary>
    private static long? Read(string file, string key)
    {
        try
        {
            string? line = File.ReadLines(file).FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal));
            string kibibytes = line?[key.Length..].Trim().Split(' ')[0] ?? "";
            return long.TryParse(kibibytes, CultureInfo.InvariantCulture, out long number) ? number * 1024 : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

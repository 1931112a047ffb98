using System.Diagnostics;
using System.Globalization;

namespace Cluster.Volumes.Snapshots;

/// <summary>Kills containers without giving them a chance to write anything more.</summary>
internal static class ContainerKiller
{
    /// <summary>How a cgroup lists a process of another PID namespace.</summary>
    private const string Invisible = "0";

    /// <param name="freezerFiles">A file in the cgroup of each container.</param>
    public static void Kill(IEnumerable<string> freezerFiles)
    {
        foreach (string processId in freezerFiles.SelectMany(ProcessesOf).Where(static id => id != Invisible))
        {
            try
            {
                using Process process = Process.GetProcessById(int.Parse(processId, CultureInfo.InvariantCulture));
                process.Kill();
            }
            catch (ArgumentException)
            {
                // The process has ended.
            }
        }
    }

    private static string[] ProcessesOf(string freezerFile)
    {
        string list = Path.Combine(Path.GetDirectoryName(freezerFile)!, "cgroup.procs");
        try
        {
            return File.ReadAllLines(list);
        }
        catch (IOException) when (!File.Exists(list))
        {
            return [];
        }
    }
}

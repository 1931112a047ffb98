using System.Globalization;
using Cluster.Benchmarks.Networks;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// The product's processes on one host of a lab: the daemon, containerd, shims, the proxy and helpers. They all share
/// the host's UTS namespace. The processes of containers have their own, so they are excluded.
/// </summary>
internal sealed record LabNode(string Name, string UtsNamespace)
{
    public static async Task<LabNode> FindAsync(BenchmarkLab lab, string host, CancellationToken ct)
    {
        string link = await lab.RunAsync(["exec", host, "readlink", "/proc/self/ns/uts"], ct);
        return new LabNode(host, link.Trim());
    }

    /// <summary>Reads something of each process, and skips those that exit meanwhile.</summary>
    public List<T> ReadProcesses<T>(Func<int, T> read)
    {
        List<T> results = [];
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out int process))
            {
                continue;
            }

            try
            {
                if (IsOnNode(directory))
                {
                    results.Add(read(process));
                }
            }
            catch (IOException)
            {
                // The process has exited.
            }
        }

        if (results.Count == 0)
        {
            throw new InvalidOperationException($"no process runs on {Name}");
        }

        return results;
    }

    /// <summary>The CPU time of the processes that are running now.</summary>
    public TimeSpan CpuTime() => ReadProcesses(ProcessorTime.Of).Aggregate((sum, time) => sum + time);

    private bool IsOnNode(string directory)
    {
        try
        {
            return new FileInfo($"{directory}/ns/uts").LinkTarget == UtsNamespace;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or is not ours to inspect.
            return false;
        }
    }
}

using System.Globalization;

namespace Cluster.Containers.Runtime;

/// <summary>The cgroups of this node's containers, in one unified hierarchy (v2) or one per controller (v1).</summary>
internal sealed class Cgroups(string containerNamespace, bool isV2, string mountPoint = "/sys/fs/cgroup")
{
    private readonly Lock _reserving = new();

    public bool IsV2 => isV2;

    public FreezeGate Gate { get; } = new();

    public string PathOf(TaskId taskId) => $"/cluster/{containerNamespace}/{taskId}";

    /// <summary>The cgroup that contains all of this node's containers.</summary>
    public Pressure.CgroupFiles ParentFiles => new(mountPoint, $"/cluster/{containerNamespace}", isV2);

    public Pressure.CgroupFiles FilesOf(TaskId taskId) => new(mountPoint, PathOf(taskId), isV2);

    /// <summary>
    /// Whether the kernel has killed a process of the container for lack of memory, and whether the node's memory ran
    /// out. <c>oom_kill</c> counts both kinds; <c>oom</c> counts only at the cgroup's limit, and only in version 2.
    /// </summary>
    public (bool WasKilled, bool WasNodeFull) ReadOutOfMemory(TaskId taskId)
    {
        const long noLimit = 1L << 62;
        string path = mountPoint + (isV2 ? "" : "/memory") + PathOf(taskId);
        try
        {
            string[] events = File.ReadAllLines(path + (isV2 ? "/memory.events" : "/memory.oom_control"));
            if (CountOf("oom_kill", events) == 0) return default;
            return (true, isV2 ? CountOf("oom", events) == 0 : BytesIn(path + "/memory.limit_in_bytes") >= noLimit);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default; // the cgroup is gone, or has no memory controller
        }
    }

    /// <summary>
    /// The <c>memory.low</c> of a container protects only as much as that of all cgroups above it, so these get the sum
    /// of their children. With "max" the kernel would share the rest among containers without a reservation.
    /// </summary>
    public void SumReservations()
    {
        if (!isV2) return; // a soft limit of version 1 counts by itself
        string all = mountPoint + "/cluster";
        try
        {
            lock (_reserving)
            {
                foreach (string parent in (string[])[$"{all}/{containerNamespace}", all])
                {
                    long sum = Directory.EnumerateDirectories(parent)
                        .Sum(static child => BytesIn(child + "/memory.low"));
                    if (sum != BytesIn(parent + "/memory.low"))
                        File.WriteAllText(parent + "/memory.low", sum.ToString(CultureInfo.InvariantCulture));
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OverflowException)
        {
            // No container has run yet, or the kernel has no memory controller.
        }
    }

    /// <summary>Returns whether the process belongs to the container.</summary>
    public bool Holds(TaskId taskId, int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cgroup").Contains(PathOf(taskId), StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // it has ended
        }
    }

    /// <summary>Returns the directories that contain the cgroups of the tasks.</summary>
    public IEnumerable<string> Parents() =>
        Hierarchies().Select(hierarchy => $"{hierarchy}/cluster/{containerNamespace}");

    /// <summary>Returns all processes in the container, however they were started.</summary>
    public IReadOnlyCollection<int> Processes(TaskId taskId)
    {
        HashSet<int> processes = [];
        foreach (string path in Hierarchies().Select(hierarchy => hierarchy + PathOf(taskId)).Where(Directory.Exists))
        {
            foreach (string list in Directory.EnumerateFiles(path, "cgroup.procs", SearchOption.AllDirectories))
            {
                processes.UnionWith(File.ReadLines(list).Select(line => int.Parse(line, CultureInfo.InvariantCulture)));
            }
        }

        return processes;
    }

    /// <summary>Returns the file that freezes a container, or null if the container has no processes.</summary>
    public string? FreezerOf(string containerId)
    {
        string path = $"{mountPoint}{(isV2 ? "" : "/freezer")}/cluster/{containerNamespace}/{containerId}";
        try
        {
            bool isRunning = Directory.EnumerateFiles(path, "cgroup.procs", SearchOption.AllDirectories)
                .Any(static list => File.ReadLines(list).Any());
            return isRunning ? path + (isV2 ? "/cgroup.freeze" : "/freezer.state") : null;
        }
        catch (IOException) when (!Directory.Exists(path))
        {
            return null;
        }
    }

    /// <summary>Removes the task's remaining cgroups, except those that still hold processes.</summary>
    public void Remove(TaskId taskId)
    {
        foreach (string hierarchy in Hierarchies()) RemoveTree(hierarchy + PathOf(taskId));
        SumReservations();
    }

    /// <summary>Removes this node's cgroups, and the parent directory of all nodes if this node was the last.</summary>
    public void RemoveAll()
    {
        foreach (string hierarchy in Hierarchies())
        {
            RemoveTree($"{hierarchy}/cluster/{containerNamespace}");
            RemoveEmpty(hierarchy + "/cluster");
        }
    }

    internal static long CountOf(string key, IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            int space = line.IndexOf(' ', StringComparison.Ordinal);
            if (space <= 0 || !line.AsSpan(0, space).SequenceEqual(key)) continue;
            return long.TryParse(line.AsSpan(space + 1), NumberStyles.None, CultureInfo.InvariantCulture, out long count) ? count : 0;
        }

        return 0;
    }

    /// <summary>Reads a file with one number of bytes; "max", and a cgroup that has just gone, count as 0.</summary>
    private static long BytesIn(string file)
    {
        try
        {
            return long.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out long bytes) ? bytes : 0;
        }
        catch (IOException)
        {
            return 0;
        }
    }

    private string[] Hierarchies() =>
        isV2 ? [mountPoint] : Directory.Exists(mountPoint) ? Directory.GetDirectories(mountPoint) : [];

    private static void RemoveTree(string path)
    {
        if (!Directory.Exists(path)) return;
        foreach (string child in Directory.EnumerateDirectories(path)) RemoveTree(child);
        RemoveEmpty(path);
    }

    private static void RemoveEmpty(string path)
    {
        // The files in a cgroup do not prevent rmdir, but .NET's removal would try to delete them.
        if (Directory.Exists(path)) Interop.RemoveDirectory(path);
    }
}

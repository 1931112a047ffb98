using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Cluster.Agent.Hosting;

namespace Cluster.Volumes.Fencing;

/// <summary>
/// Keeps a file of deadlines, and a shell in its own session that kills the cgroups whose deadline has passed. A shell
/// needs almost no memory, and neither an upgrade nor <c>killall clusterd</c> touches it. Each daemon starts its own,
/// and the one before ends when it sees the newer one. One thread uses an instance.
/// </summary>
/// <param name="file">In the run directory, which a reboot empties. Each line has a second of uptime and a
/// task.</param>
/// <param name="directories">Returns the directories that contain the cgroups of the tasks.</param>
internal sealed class VolumeWatchdog(string file, Func<IEnumerable<string>> directories) : IVolumeWatchdog, IDisposable
{
    /// <summary>
    /// The shell goes on killing for a minute after a deadline, because a start may have been under way. The kernel
    /// lists a process of another pid namespace as 0.
    /// </summary>
    private const string Script = """
        file=$1; shift
        echo $$ >"$file.pid"
        echo -1000 >/proc/self/oom_score_adj
        while :; do
          read -r now rest </proc/uptime; now=${now%.*}; needed=
          while read -r end task; do
            [ "$now" -gt $((end + 60)) ] || needed=yes
            [ "$now" -ge "$end" ] || continue
            for parent in "$@"; do
              for pid in $(find "$parent/$task" -name cgroup.procs -exec cat {} +); do
                [ "$pid" = 0 ] || kill -KILL "$pid"
              done
            done
          done <"$file"
          read -r newest <"$file.pid"
          [ -n "$needed" ] && [ "${newest:-$$}" = $$ ] || exit 0
          sleep 0.5
        done
        """;

    private Dictionary<string, long>? _deadlines;
    private Process? _shell;

    public TimeSpan Now => TimeSpan.FromSeconds(
        double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture));

    public void Watch(IReadOnlyList<(TaskId TaskId, TimeSpan? KillAt)> deadlines)
    {
        try
        {
            Dictionary<string, long> former = _deadlines ?? Read(), next = new(StringComparer.Ordinal);
            foreach ((TaskId id, TimeSpan? at) in deadlines)
            {
                long end = at is { } time ? (long)time.TotalSeconds : former.GetValueOrDefault(id.ToString());
                if (end > 0) next[id.ToString()] = end;
            }

            File.WriteAllLines(file + ".new",
                next.Select(static line => string.Create(CultureInfo.InvariantCulture, $"{line.Value} {line.Key}")));
            File.Move(file + ".new", file, overwrite: true);

            // A shell that has seen an empty file may be about to end.
            bool isNeeded = next.Count > 0 && (former.Count == 0 || _shell is not { HasExited: false });
            if (isNeeded) Launch();
            _deadlines = next;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or Win32Exception)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>The shell goes on.</summary>
    public void Dispose() => _shell?.Dispose();

    private Dictionary<string, long> Read() => (File.Exists(file) ? File.ReadAllLines(file) : [])
        .Select(static line => line.Split(' ')).Where(static parts => parts.Length == 2)
        .ToDictionary(static parts => parts[1], static parts => long.Parse(parts[0], CultureInfo.InvariantCulture),
        StringComparer.Ordinal);

    private void Launch()
    {
        _shell?.Dispose();
        _shell = new DetachedProcess("/bin/sh", ["-c", Script, "volume-watchdog", file, .. directories()]).Start();
    }
}

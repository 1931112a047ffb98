using System.Collections.Concurrent;
using Cluster.Model.Volumes;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes;

/// <summary>
/// Finds out what this node has at the paths that services mount. A path may be on a server that hangs, so each is read on
/// its own, and the node reports the last result meanwhile. Thread-safe.
/// </summary>
internal sealed class PathProbe(TimeProvider time)
{
    private const int TypeMask = 0xF000;
    private const int RegularFile = 0x8000;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    /// <summary>The network file systems that .NET does not count as such.</summary>
    private static readonly string[] RemoteFormats =
    [
        "ceph",
        "fuse.ceph-fuse",
        "fuse.glusterfs",
        "fuse.juicefs",
        "fuse.rclone",
        "fuse.s3fs",
        "fuse.seaweedfs",
        "fuse.sshfs",
        "gfs2",
        "lustre",
        "nfs4",
        "ocfs2",
    ];

    private readonly ConcurrentDictionary<string, HostPath> _found = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task> _reads = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private volatile Watched[] _watched = [];

    public event Action? Changed;

    /// <summary>Only a node that should have a path says that it is missing, or each new path would change all nodes.</summary>
    public IEnumerable<HostPath> List()
    {
        foreach (Watched watched in _watched)
        {
            if (
                _found.TryGetValue(watched.Path, out HostPath? path)
                && (watched.IsHome || path.State != HostPathState.Missing)
            )
            {
                yield return path;
            }
        }
    }

    public void Watch(NodeId self, IEnumerable<WatchedPath> paths)
    {
        Watched[] next = [.. paths.Select(path => new Watched(path.Path, path.Homes.Contains(self)))];

        // What was missing before the node became the path's home says nothing about the data.
        foreach (HostPath missing in _found.Values.Where(static path => path.State == HostPathState.Missing))
        {
            if (!_watched.Contains(new Watched(missing.Path, IsHome: true)))
            {
                _found.TryRemove(missing.Path, out _);
            }
        }

        _watched = next;
        foreach (string unwatched in _found.Keys.Except(next.Select(static watched => watched.Path)))
        {
            _found.TryRemove(unwatched, out _);
        }

        BeginReads();
        Changed?.Invoke();
    }

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(Period, time, ct);
            BeginReads();
        }
    }

    /// <summary>Returns null if the path cannot be read.</summary>
    internal static HostPath? Read(string path)
    {
        try
        {
            if (!Path.Exists(path))
            {
                return new HostPath(path, HostPathState.Missing);
            }

            DriveInfo drive = new(path);
            return new HostPath(path, StateOf(path))
            {
                IsRemote = drive.DriveType == DriveType.Network || RemoteFormats.Contains(drive.DriveFormat),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private static HostPathState StateOf(string path)
    {
        if (Directory.Exists(path))
        {
            // A new file system that is mounted there has no data yet.
            bool hasFiles = Directory
                .EnumerateFileSystemEntries(path)
                .Any(static entry => Path.GetFileName(entry) != "lost+found");
            return hasFiles ? HostPathState.Filled : HostPathState.Empty;
        }

        using SafeFileHandle root = Interop.OpenDirectoryPath("/");
        using SafeFileHandle? file = Interop.OpenInRoot(root, path.TrimStart('/'), Interop.OpenPath);
        if (file is null || Interop.InodeOf(file, "") is not { } status)
        {
            return HostPathState.Missing;
        }

        return (status.Mode & TypeMask) == RegularFile ? HostPathState.Filled : HostPathState.Special;
    }

    private void BeginReads()
    {
        lock (_lock)
        {
            foreach (
                string ended in _reads
                    .Where(static read => read.Value.IsCompleted)
                    .Select(static read => read.Key)
                    .ToArray()
            )
            {
                _reads.Remove(ended);
            }

            foreach (Watched watched in _watched.Where(watched => !_reads.ContainsKey(watched.Path)))
            {
                _reads[watched.Path] = Task.Run(() => Update(watched.Path));
            }
        }
    }

    private void Update(string path)
    {
        HostPath? before = _found.GetValueOrDefault(path);
        HostPath? now = Read(path);
        if (now == before)
        {
            return;
        }

        if (now is null)
        {
            _found.TryRemove(path, out _);
        }
        else
        {
            _found[path] = now;
        }

        Changed?.Invoke();
    }

    private readonly record struct Watched(string Path, bool IsHome);
}

using System.ComponentModel;
using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Containers.Files;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Pool;

/// <summary>
/// The directory for snapshots, and for the volumes that have copies. If its file system has no reflinks, an XFS image
/// is mounted there on first need. The image has no holes: a full disk keeps it from growing, but never fails a write
/// that XFS has accepted. Without an image, snapshots are plain copies in the same directory. Thread-safe.
/// </summary>
/// <param name="volumes">The directory of the node's volumes.</param>
/// <param name="usesImage">False forbids an image.</param>
internal sealed class VolumePool(string volumes, bool usesImage)
{
    public const string Name = VolumeStore.PoolName;

    private const long GiB = 1L << 30, FirstSize = 2 * GiB, LeastFree = GiB, MostFree = 32 * GiB, LeastStep = GiB / 8;

    /// <summary>The image leaves this much of the disk to the node's state and logs.</summary>
    private const long DiskReserve = GiB;

    private readonly Lock _lock = new(), _growing = new();
    private readonly string _image = Path.Combine(volumes, Name + ".img");
    private readonly TaskCompletionSource _firstUse = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _failure;
    private bool? _canShare;
    private bool _isOpen;
    private int _users;

    public string Root { get; } = Path.Combine(volumes, Name);

    public string Snapshots => Path.Combine(Root, "snapshots");

    /// <summary>The trees of volumes, to which links in the directory of volumes lead.</summary>
    public string Trees => Path.Combine(Root, "volumes");

    /// <summary>The trees of snapshots that containers have mounted.</summary>
    public string Views => Path.Combine(Root, "views");

    /// <summary>Completes when this process first works in the pool.</summary>
    public Task FirstUse => _firstUse.Task;

    public bool HasImage => File.Exists(_image);

    /// <summary>Whether the pool is another file system than the directory of volumes.</summary>
    public bool IsMounted => Directory.Exists(Root) && StatusOf(Root).FileSystem != StatusOf(volumes).FileSystem;

    public bool CanShare
    {
        get
        {
            lock (_lock) return _canShare ??= HasImage || Probe(IsMounted ? Root : volumes);
        }
    }

    /// <summary>Says why snapshots are plain copies, or null if they are not.</summary>
    public string? Lack => _failure ?? (CanShare ? null : WhyNoImage());

    /// <summary>Null while the node has no pool, or cannot read it.</summary>
    public PoolSpace? Space
    {
        get
        {
            try
            {
                if (!Directory.Exists(Root) || (HasImage && !IsMounted)) return null;
                DriveInfo pool = new(Root);
                return new PoolSpace(pool.TotalSize, pool.AvailableFreeSpace);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return null;
            }
        }
    }

    private string Work => Path.Combine(Root, "work");

    /// <summary>Mounts an existing image, so that the links to its volumes lead somewhere.</summary>
    public void Attach()
    {
        lock (_lock)
        {
            if (!HasImage || IsMounted) return;
            try
            {
                Mount(_image);
                _failure = null;
            }
            catch (IOException e)
            {
                throw new IOException(_failure = $"the volume pool {_image} cannot be mounted: {e.Message}", e);
            }
        }
    }

    /// <summary>
    /// Creates the pool if necessary, and returns an empty directory in it. The pool stays while that exists.
    /// </summary>
    public WorkDirectory Begin()
    {
        _firstUse.TrySetResult();
        lock (_lock)
        {
            Attach();
            if (!_isOpen)
            {
                if (!CanShare && WhyNoImage() is null) Create();
                PrivateDirectory.Ensure(Root);
                FileTrees.Delete(Work);
                foreach (string directory in (string[])[Snapshots, Trees, Views, Work])
                    Directory.CreateDirectory(directory);
                _isOpen = true;
            }

            string path = Directory.CreateDirectory(Path.Combine(Work, Manifest.NewId().ToString("N"))).FullName;
            Interlocked.Increment(ref _users);
            return new WorkDirectory(path, () => Interlocked.Decrement(ref _users));
        }
    }

    /// <summary>
    /// Grows the image, as far as the disk allows, so that it has its usual free space after these bytes.
    /// </summary>
    public void MakeRoom(long bytes)
    {
        lock (_growing)
        {
            if (!HasImage || !IsMounted) return;
            DriveInfo pool = new(Root);
            long free = pool.AvailableFreeSpace, wanted = Math.Clamp((pool.TotalSize - free) / 2, LeastFree, MostFree);
            InodeStatus image = StatusOf(_image);
            long step = free - bytes >= wanted
                ? 0
                : Math.Min(bytes + wanted - free + (wanted / 2), Spare()) & -LeastStep;

            // fstrim makes holes into the image.
            if (step <= 0 && image.Blocks * 512 >= image.Size) return;
            using (SafeFileHandle file = Interop.OpenFile(_image, writes: true))
                Interop.Allocate(file, image.Size + Math.Max(step, 0));
            Interop.Sync(_image);
            Run("losetup", "--set-capacity", Device());
            Run("xfs_growfs", "-d", Root);
        }
    }

    /// <summary>Refuses a large write that would leave live volumes without space.</summary>
    public void RequireRoom(long bytes)
    {
        MakeRoom(bytes);
        long free = new DriveInfo(Root).AvailableFreeSpace;
        if (bytes > 0 && free < bytes + LeastStep)
            throw new IOException(
                $"the disk of {volumes} is full: {bytes >> 20} MiB are needed, and {free >> 20} MiB are free");
    }

    /// <summary>Gives the disk space back if the pool holds nothing, or with everything in it if forced.</summary>
    public void Release(bool force = false)
    {
        lock (_lock)
        {
            if (!force && (Volatile.Read(ref _users) > 0 || (HasImage && !IsMounted) || !IsEmpty())) return;
            lock (_growing)
            {
                if (HasImage && IsMounted) Run("umount", force ? ["--lazy", Root] : [Root]);
                File.Delete(_image);
                if (!IsMounted) FileTrees.Delete(Root);
                (_isOpen, _canShare, _failure) = (false, null, null);
            }
        }
    }

    private bool IsEmpty() =>
        new[] { Snapshots, Trees, Views }.All(static path => !Directory.Exists(path) || VolumeStore.IsEmpty(path));

    private long Spare() => new DriveInfo(volumes).AvailableFreeSpace - DiskReserve;

    private string? WhyNoImage() =>
        !usesImage || !Environment.IsPrivilegedProcess || IsMounted ? $"the file system of {Root} does not support reflinks"
        : !Tool.IsInstalled("mkfs.xfs") ? "mkfs.xfs is missing (Debian: apt-get install xfsprogs)"
        : !File.Exists("/dev/loop-control") ? "the kernel has no loop devices"
        : !IsEmpty() ? $"{Root} has plain snapshots, and gets reflinks when they are removed"
        : Spare() < FirstSize ? $"the disk of {volumes} has less than {(FirstSize + DiskReserve) / GiB} GiB free"
        : null;

    /// <summary>
    /// The image gets its name only when it has been mounted. After a failure the pool is a plain directory.
    /// </summary>
    private void Create()
    {
        string unfinished = _image + ".new";
        try
        {
            FileTrees.Delete(Root);
            File.Delete(unfinished);
            using (SafeFileHandle directory = Interop.OpenDirectoryPath(volumes))
            using (SafeFileHandle file = Interop.CreateFile(directory, Path.GetFileName(unfinished)))
            {
                Interop.Allocate(file, FirstSize);
            }

            // Sectors of 4 KiB allow direct I/O on every disk, and -K keeps the space allocated.
            Run("mkfs.xfs", "-q", "-K", "-m", "reflink=1", "-s", "size=4096", "-d", "agcount=2", "-i", "maxpct=0",
                unfinished);
            Mount(unfinished);
            Interop.Rename(unfinished, _image);
            Interop.Sync(volumes);
            (_canShare, _failure) = (true, null);
        }
        catch (IOException e)
        {
            Interop.Unmount(Root);
            File.Delete(unfinished);
            _failure = $"an XFS image cannot be made for reflinks: {e.Message}";
        }
    }

    /// <summary>mount reuses a loop device that still has the image, and frees it with the last unmount.</summary>
    private void Mount(string image)
    {
        PrivateDirectory.Ensure(Root);
        Run("mount", "-t", "xfs", "-o", "loop", image, Root);
        try
        {
            Run("losetup", "--direct-io=on", Device());
        }
        catch (IOException)
        {
            // The disk's file system has no direct I/O, so pages are cached twice.
        }
    }

    private string Device() =>
        Run("findmnt", "--noheadings", "--first-only", "--output", "SOURCE", "--mountpoint", Root).Trim();

    private static bool Probe(string directory)
    {
        string one = Path.Combine(directory, ".probe"), other = one + "-clone";
        try
        {
            File.WriteAllBytes(one, [1]);
            File.WriteAllBytes(other, []);
            using SafeFileHandle source = Interop.OpenFile(one), target = Interop.OpenFile(other, writes: true);
            return Interop.TryClone(source, target) && Interop.ExtentsOf(target) is not null;
        }
        catch (IOException)
        {
            return false;
        }
        finally
        {
            File.Delete(one);
            File.Delete(other);
        }
    }

    private static InodeStatus StatusOf(string path)
    {
        using SafeFileHandle file = Interop.OpenFile(path);
        return Interop.InodeOf(file, "")!.Value;
    }

    private static string Run(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(
            program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = "/" };
        try
        {
            using Process process = Process.Start(start)!;
            string output = process.StandardOutput.ReadToEnd(), errors = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0
                ? output
                : throw new IOException($"{program}: {errors.Trim().ReplaceLineEndings(" ")}");
        }
        catch (Win32Exception e)
        {
            throw new IOException($"{program} cannot be started: {e.Message}", e);
        }
    }
}

/// <summary>A directory in the pool for the unfinished files of one operation.</summary>
internal sealed class WorkDirectory(string path, Action ended) : IDisposable
{
    public string Path => path;

    public void Dispose()
    {
        try
        {
            if (!Interop.RemoveDirectory(path)) FileTrees.Delete(path);
        }
        finally
        {
            ended();
        }
    }
}

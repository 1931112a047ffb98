using Cluster.Agent.Hosting;
using Cluster.Containers.Files;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Pool;

/// <summary>
/// The directory for snapshots, and for the volumes that have copies or a size limit. If its file system has no
/// reflinks, an XFS image is mounted there on first need. Without an image, snapshots are plain copies in the same
/// directory. Thread-safe.
/// </summary>
internal sealed class VolumePool
{
    public const string Name = VolumeStore.PoolName;

    /// <summary>The disk must have this much free for a new image.</summary>
    private const long LeastDiskFree = PoolBudget.FirstSolidSize + PoolBudget.DiskReserve;

    private readonly Lock _lock = new();
    private readonly string _volumes;
    private readonly bool _usesImage;
    private readonly PoolImage _image;
    private readonly DirectoryReserve _directoryReserve;
    private readonly TaskCompletionSource _firstUse = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _failure;
    private volatile bool _isOpen;
    private bool? _canShare;
    private int _users;
    private int _loans;

    /// <param name="volumes">The directory of the node's volumes.</param>
    /// <param name="usesImage">False forbids an image.</param>
    public VolumePool(string volumes, bool usesImage)
    {
        _volumes = volumes;
        _usesImage = usesImage;
        Root = Path.Combine(volumes, Name);
        _image = new PoolImage(Root);
        ImageSpace = new ImageSpace(_image, Root);
        _directoryReserve = new DirectoryReserve(Root);
    }

    public string Root { get; }

    public ImageSpace ImageSpace { get; }

    public ProjectQuotas Quotas { get; } = new();

    /// <summary>
    /// The feature level of the node's cluster, or null if it is not known. Below the third, the node may still be
    /// downgraded, so its image stays solid.
    /// </summary>
    public int? FeatureLevel { get; set; }

    public string Snapshots => Path.Combine(Root, "snapshots");

    /// <summary>The trees of volumes, to which links in the directory of volumes lead.</summary>
    public string Trees => Path.Combine(Root, "volumes");

    /// <summary>The trees of snapshots that containers have mounted.</summary>
    public string Views => Path.Combine(Root, "views");

    /// <summary>Completes when this process first works in the pool.</summary>
    public Task FirstUse => _firstUse.Task;

    public bool HasImage => _image.Exists;

    /// <summary>Whether the pool is another file system than the directory of volumes.</summary>
    public bool IsMounted => Directory.Exists(Root) && StatusOf(Root).FileSystem != StatusOf(_volumes).FileSystem;

    public bool CanShare
    {
        get
        {
            lock (_lock) return _canShare ??= HasImage || Probe(IsMounted ? Root : _volumes);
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

    /// <summary>Whether the pool has too little space to keep anything that only saves time.</summary>
    public bool IsAlmostFull => Space is { FreeBytes: < PoolBudget.Step };

    /// <summary>Whether the reserve is in use, so that snapshots must take as little space as they can.</summary>
    public bool IsReserveLent => Volatile.Read(ref _loans) > 0;

    private string Work => Path.Combine(Root, "work");

    /// <summary>Mounts an existing image, so that the links to its volumes lead somewhere.</summary>
    public void Attach()
    {
        lock (_lock)
        {
            if (!HasImage) return;
            bool wasMounted = IsMounted;
            if (!wasMounted) MountImage();
            ImageSpace.Start();

            // A sparse image that withholds nothing would promise more than the disk has.
            if (!wasMounted) ImageSpace.Balance();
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

    /// <summary>Deletes the work of an earlier process.</summary>
    public void DeleteLeftWork()
    {
        lock (_lock)
        {
            if (!_isOpen) FileTrees.Delete(Work);
        }
    }

    /// <summary>Lets the pool's free space follow the disk's, and builds up its reserve.</summary>
    public void Balance()
    {
        if (HasImage) ImageSpace.Balance();
        else if (_isOpen && CanShare) _directoryReserve.Fill();
    }

    /// <summary>Grows the image, as far as the disk allows, so that it has its usual free space after these bytes.</summary>
    public void MakeRoom(long bytes) => ImageSpace.Balance(coming: bytes);

    /// <summary>Refuses a large write that would leave live volumes without space.</summary>
    public void RequireRoom(long bytes)
    {
        if (bytes == 0) return;
        MakeRoom(bytes);
        long free = new DriveInfo(Root).AvailableFreeSpace;
        long margin = IsReserveLent ? 0 : PoolBudget.Step;
        if (free < bytes + margin)
            throw new IOException(
                $"the disk of {_volumes} is full: {bytes >> 20} MiB are needed, and {free >> 20} MiB are free", Interop.NoSpace);
    }

    /// <summary>
    /// Does the work while the reserve is free space. The caller must keep containers from taking it meanwhile.
    /// </summary>
    public async Task<T> WithReserveAsync<T>(Func<Task<T>> workAsync)
    {
        IPoolReserve reserve = HasImage ? ImageSpace : _directoryReserve;
        Interlocked.Increment(ref _loans);
        try
        {
            await Task.Run(reserve.Lend);
            return await workAsync();
        }
        finally
        {
            Interlocked.Decrement(ref _loans);
            TryTakeBack(reserve);
        }
    }

    /// <summary>Gives the disk space back if the pool holds nothing, or with everything in it if forced.</summary>
    public void Release(bool force = false)
    {
        lock (_lock)
        {
            if (!force && (Volatile.Read(ref _users) > 0 || (HasImage && !IsMounted) || !IsEmpty())) return;
            ImageSpace.Stop();
            if (HasImage && IsMounted) SystemProgram.Run("umount", force ? ["--lazy", Root] : [Root]);
            _image.Delete();
            (_isOpen, _canShare, _failure) = (false, null, null);
            _directoryReserve.Drop();
            if (!IsMounted) FileTrees.Delete(Root);
        }
    }

    private static void TryTakeBack(IPoolReserve reserve)
    {
        try
        {
            reserve.TakeBack();
        }
        catch (IOException)
        {
            // This must not fail work that is done. The next balance tries again, and reports the failure.
        }
    }

    private bool IsEmpty() =>
        new[] { Snapshots, Trees, Views }.All(static path => !Directory.Exists(path) || VolumeStore.IsEmpty(path));

    private string? WhyNoImage() =>
        !_usesImage || !Environment.IsPrivilegedProcess || IsMounted ? $"the file system of {Root} does not support reflinks"
        : !Tool.IsInstalled("mkfs.xfs") ? "mkfs.xfs is missing (Debian: apt-get install xfsprogs)"
        : !File.Exists("/dev/loop-control") ? "the kernel has no loop devices"
        : !IsEmpty() ? $"{Root} has plain snapshots, and gets reflinks when they are removed"
        : new DriveInfo(_volumes).AvailableFreeSpace < LeastDiskFree
            ? $"the disk of {_volumes} has less than {LeastDiskFree / PoolBudget.GiB} GiB free"
        : null;

    /// <summary>After a failure the pool is a plain directory.</summary>
    private void Create()
    {
        try
        {
            FileTrees.Delete(Root);
            _image.Create(maySparse: FeatureLevel is null or >= FeatureLevels.Third);
        }
        catch (IOException e)
        {
            _failure = $"an XFS image cannot be made for reflinks: {e.Message}";
            return;
        }

        (_canShare, _failure) = (true, null);
        ImageSpace.Start();
        ImageSpace.Balance();
    }

    private void MountImage()
    {
        try
        {
            // After a crash the log is replayed, which may need space on a disk that is full.
            ImageSpace.Stop();
            _image.Mount();
            _failure = null;
        }
        catch (IOException e)
        {
            throw new IOException(_failure = $"the volume pool {_image.FilePath} cannot be mounted: {e.Message}", e);
        }
    }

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

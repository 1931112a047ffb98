using Cluster.Containers.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using Cluster.Volumes.Backups;
using Cluster.Volumes.Fencing;
using Cluster.Volumes.Places;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Microsoft.Extensions.Logging;

namespace Cluster.Volumes;

/// <summary>
/// Adds snapshots, replication and fencing to the volumes of a container engine. Create it before the engine runs: it
/// mounts the pool that holds replicated volumes, and thaws the containers that a crash has left frozen.
/// </summary>
public sealed class VolumeEngine : IVolumeBackups, IDisposable
{
    private readonly ContainerFreezer _freezer;
    private readonly VolumeWatchdog _watchdog;
    private readonly VolumePool _pool;
    private readonly PoolKeeper _keeper;
    private readonly VolumeSnapshots _snapshots;
    private readonly VolumeInventory _inventory;
    private readonly TaskDataKeeper _taskData;
    private readonly PathProbe _paths;
    private readonly ResticImageKeeper _image = new();

    public VolumeEngine(ContainerEngine containers, TimeProvider timeProvider, ILoggerFactory loggers)
    {
        EngineParts parts = containers.Parts;
        string runDirectory = parts.Options.RunDirectory;
        _watchdog = new VolumeWatchdog(Path.Combine(runDirectory, "volume-leases"), parts.Cgroups.Parents);
        _freezer = new ContainerFreezer(runDirectory, parts.Cgroups.Gate, timeProvider);
        _pool = new VolumePool(parts.Paths.Volumes, usesImage: true);
        _snapshots = new VolumeSnapshots(
            parts.Volumes,
            _pool,
            _freezer,
            new ContainerPlaceUsers(parts),
            timeProvider,
            loggers.CreateLogger<VolumeSnapshots>()
        );
        _snapshots.IsPinned = volume => containers.Needs().Any(need => need.Volumes.Contains(volume));
        _snapshots.Resume();
        _inventory = new VolumeInventory(parts.Volumes, _snapshots);
        Services = new ClusterServiceLookup(timeProvider);
        _keeper = new PoolKeeper(_pool, () => Services.IsInCluster(), timeProvider, loggers.CreateLogger<PoolKeeper>());

        NamedVolumes volumes = new(parts.Volumes, parts.Client, () => containers.Needs()) { Snapshots = _snapshots };
        Store = volumes;
        _taskData = new TaskDataKeeper(parts, volumes, timeProvider, loggers.CreateLogger<TaskDataKeeper>());
        _paths = new PathProbe(timeProvider);
        _paths.Changed += RaiseChanged;
        parts.Volumes.Changed += RaiseChanged;
        parts.TaskVolumes.Origins.Changed += RaiseChanged;
        Runtime = new VolumeRuntime(_snapshots, _watchdog, parts.Volumes.Has, parts.Images.EnsureAsync);
        containers.Attach(this, _snapshots.Limits);
    }

    /// <summary>Raised when the node's inventory may have changed.</summary>
    public event Action? InventoryChanged;

    /// <summary>Lists, creates and removes the volumes of this node.</summary>
    public IVolumeStore Store { get; }

    /// <summary>What the agent needs to replicate and move volumes.</summary>
    public VolumeRuntime Runtime { get; }

    /// <summary>The snapshots of volumes, and their files.</summary>
    public IVolumeFiles Snapshots => _snapshots;

    /// <summary>The size and the free bytes of the pool. Null while the node has none, or cannot read it.</summary>
    public PoolSpace? PoolSpace => _pool.Space;

    /// <summary>The source of other nodes' snapshots. Null while this node is in no cluster.</summary>
    public ISnapshotSource? ClusterSnapshots
    {
        set => _snapshots.Source = value;
    }

    /// <summary>Returns this node's duties for volumes, or null while they are not known.</summary>
    public Func<IReadOnlyList<VolumeAssignment>?> Assignments
    {
        set => _snapshots.Assignments = value;
    }

    /// <summary>Tells which volumes the cluster's services name, so that they are not pruned.</summary>
    public ClusterServiceLookup Services { get; }

    internal TaskDataKeeper TaskData => _taskData;

    /// <summary>Adds the node's inventory.</summary>
    public async Task<NodeDescription> DescribeAsync(NodeDescription description, CancellationToken ct)
    {
        NodeInventory unnamed = new() { TaskData = [.. _taskData.List()], Paths = [.. _paths.List()] };
        return (await _inventory.ListAsync(ct)).AddTo(description with { Inventory = unnamed });
    }

    /// <summary>Sets the paths about which the inventory reports.</summary>
    public void WatchPaths(NodeId self, IEnumerable<WatchedPath> paths) => _paths.Watch(self, paths);

    /// <summary>Maintains the pool and scrubs replicas until cancelled. It must run for as long as the container engine.</summary>
    public Task RunAsync(CancellationToken ct) =>
        Task.WhenAll(
            _snapshots.RunAsync(ct),
            _snapshots.ScrubPeriodicallyAsync(ct),
            _keeper.RunAsync(ct),
            _taskData.RunAsync(ct),
            _paths.RunAsync(ct)
        );

    /// <summary>Tells the pool the cluster's feature level, which says whether the node can still be downgraded.</summary>
    public void UseFeatureLevel(int level) => _pool.FeatureLevel = level;

    public void Dispose()
    {
        _image.Dispose();
        _freezer.Dispose();
        _watchdog.Dispose();
    }

    Task IVolumeBackups.EnsureImageAsync(
        Func<Task<bool>> existsAsync,
        Func<Stream, Task> loadAsync,
        CancellationToken ct
    ) => _image.EnsureAsync(existsAsync, loadAsync, ct);

    Task IVolumeBackups.WaitUntilOpenAsync(string volume, CancellationToken ct) =>
        _snapshots.Gates.WaitUntilOpenAsync(volume, ct);

    Task<SnapshotView> IVolumeBackups.ViewAsync(string volume, TaskId container, CancellationToken ct) =>
        _snapshots.ViewAsync(volume, container, ct);

    private void RaiseChanged() => InventoryChanged?.Invoke();
}

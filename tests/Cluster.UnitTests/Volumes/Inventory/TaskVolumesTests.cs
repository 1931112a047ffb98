using Cluster.Agent.Runtime;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Logs;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Containers;
using Cluster.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>What becomes of the anonymous volumes of tasks on a node's disk.</summary>
public sealed class TaskVolumesTests : IDisposable
{
    private static readonly VolumeUse Named = new("rows", "/data", IsReadOnly: false, Copies: true);

    private readonly TemporaryDirectory _directory = new();
    private readonly ManualTime _time = new();
    private readonly VolumeStore _store;
    private readonly TaskVolumes _volumes;
    private readonly VolumeTakeovers _takeovers;

    public TaskVolumesTests()
    {
        _store = new VolumeStore(_directory.Path);
        _volumes = new TaskVolumes(_store, new VolumeOrigins(_directory.Path), _time);
        _takeovers = new VolumeTakeovers(_directory.Path, _store, _volumes);
    }

    public void Dispose()
    {
        _store.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Keeps_only_a_changed_volume_and_only_for_a_week()
    {
        Start(1, rows: "precious");
        Start(2, rows: null);

        await _volumes.RetireAsync(new TaskId(1), CancellationToken.None);
        await _volumes.RetireAsync(new TaskId(2), CancellationToken.None);

        TaskData kept = Assert.Single(new TaskVolumes(_store, new VolumeOrigins(_directory.Path), _time).List());
        Assert.Equal((TaskDataKind.Kept, "db", "/data"), (kept.Kind, kept.Service, kept.Target));
        Assert.Equal(
            "precious",
            await File.ReadAllTextAsync(Path.Combine(_store.PathOf(kept.Name), "rows"), CancellationToken.None)
        );
        Assert.Empty(_store.OfTasks());

        _time.Wall += TaskData.KeptFor;
        List<string> removed = [];
        await _volumes.ExpireAsync(name => Task.Run(() => removed.Add(name)), CancellationToken.None);
        Assert.Equal([kept.Name], removed);
    }

    [Fact]
    public async Task A_new_named_volume_takes_the_data_over_once_the_old_task_has_stopped()
    {
        Start(1, rows: "precious");
        Start(2, rows: null);
        Assert.True(_takeovers.IsDue(TaskOf(3), Named));
        await _store.CreateAsync("rows", Cluster.Agent.Volumes.VolumeSettings.None, CancellationToken.None);
        _takeovers.Plan(TaskOf(3), Named);

        // The runtime creates the mount points of other mounts first.
        string inner = Directory.CreateDirectory(Path.Combine(_store.PathOf("rows"), "inner")).FullName;
        await File.WriteAllTextAsync(Path.Combine(inner, "app.conf"), "", CancellationToken.None);

        Assert.Contains(
            "stop-first",
            Assert.Throws<RuntimeException>(() => _takeovers.Complete("rows", isRunning: _ => true)).Message,
            StringComparison.Ordinal
        );
        _takeovers.Complete("rows", isRunning: _ => false);

        string file = Path.Combine(_store.PathOf("rows"), "rows");
        Assert.Equal("precious", await File.ReadAllTextAsync(file, CancellationToken.None));
        Cluster.Containers.Mounts.FileTrees.Delete(inner);
        Array.ForEach(Directory.GetFiles(_store.PathOf("rows")), File.Delete);
        Assert.False(_takeovers.IsDue(TaskOf(4), Named));
    }

    [Fact]
    public void A_probe_tells_a_missing_directory_from_an_empty_and_a_filled_one()
    {
        string path = _directory.File("bound");
        Assert.Equal(HostPathState.Missing, PathProbe.Read(path)?.State);
        Directory.CreateDirectory(Path.Combine(path, "lost+found"));
        Assert.Equal(HostPathState.Empty, PathProbe.Read(path)?.State);
        File.WriteAllText(Path.Combine(path, "rows"), "");
        Assert.Equal(HostPathState.Filled, PathProbe.Read(path)?.State);
        Assert.Equal(HostPathState.Filled, PathProbe.Read(Path.Combine(path, "rows"))?.State);
        Assert.Equal(HostPathState.Special, PathProbe.Read("/dev/null")?.State);
    }

    private static LogSource TaskOf(uint id) => new(new TaskId(id), default, new ServiceId(9), "db", 1, Stack: "");

    /// <summary>Creates a task's volume with a file of its image, and writes the rows unless they are null.</summary>
    private void Start(uint id, string? rows)
    {
        string name = VolumeStore.Anonymous(new TaskId(id), 0);
        string path = Directory.CreateDirectory(_directory.File(name)).FullName;
        File.WriteAllText(Path.Combine(path, "of-image"), "");
        _volumes.Note(TaskOf(id), Named with { Name = name });

        // The file system's clock is coarser than the process's.
        DateTimeOffset createdAt = _volumes.Origins.All.Max(origin => origin.CreatedAt);
        while (rows is not null && TreeUsage.Of(path).ChangedAt <= createdAt)
        {
            File.WriteAllText(Path.Combine(path, "rows"), rows);
        }
    }
}

using System.Diagnostics;
using System.Globalization;
using Cluster.Agent.Runtime;
using Cluster.Model;
using Cluster.Volumes.Pool;
using Xunit;

namespace Cluster.UnitTests.Volumes.PoolImages;

/// <summary>A pool on a small disk. The tests call what the keeper's loops would, so no call means no clusterd.</summary>
[NeedsLoopDevices]
[Trait("Suite", "pools")]
public sealed class PoolSpaceTests : IDisposable
{
    private const string Copy = "copy-1";

    /// <summary>Leaves not one block or inode free.</summary>
    private const string FillVolume = """
        for size in 1G 64M 4M 256K 4K; do while fallocate -l $size "fill-$((++n))" 2>/dev/null; do :; done; done
        while mkdir "fill-$((++n))" 2>/dev/null; do :; done
        """;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly Stack<IDisposable> _created = [];
    private SmallDisk _disk = null!;
    private SnapshotNode _node = null!;

    private long PoolFreeMiB => _node.Pool.Space!.Value.FreeBytes >> 20;

    public void Dispose()
    {
        while (_created.TryPop(out IDisposable? created))
        {
            created.Dispose();
        }
    }

    [Fact]
    public async Task Takes_disk_space_only_for_what_a_volume_holds()
    {
        await StartAsync();
        long before = _disk.FreeMiB;
        Assert.InRange(before, 3400, 4096);
        Assert.InRange(PoolFreeMiB, before - 1024, before - 512);

        _node.Run("fallocate -l 2G table; echo kept >small");
        Settle();
        Assert.InRange(before - _disk.FreeMiB, 2048, 2100);

        _node.Run("truncate -s 0 table");
        SettleUntilDiskHas(before - 16);
        Assert.Equal("kept\n", _node.Run("fallocate -l 2G table; cat small"));
    }

    [Fact]
    public async Task Takes_over_a_solid_image_in_place()
    {
        await StartAsync(featureLevel: FeatureLevels.Second);
        _node.Run("head -c 3000000 /dev/urandom >table");
        string picture = _node.Picture();
        Settle();
        Assert.InRange(_disk.FreeMiB, 1024, 2048);

        _node.Pool.ImageSpace.MakeSparse();
        SettleUntilDiskHas(3400);

        Assert.Equal(picture, _node.Picture());
        _node.Run("fallocate -l 2300M large");
    }

    [Fact]
    public async Task Refuses_new_data_while_something_else_has_filled_the_disk()
    {
        await StartAsync();
        _node.Run("fallocate -l 8M log");
        Settle();
        _disk.Fill();
        _node.Pool.Balance();

        Assert.Contains("No space left", _node.Run("LC_ALL=C dd if=/dev/zero of=new bs=1M count=1 2>&1 || true"));
        _node.Run("dd if=/dev/urandom of=log bs=1M count=8 conv=notrunc,fsync status=none");

        _disk.RemoveFiller();
        _node.Pool.Balance();
        _node.Run("dd if=/dev/zero of=new bs=1M count=1 conv=fsync status=none");
    }

    [Fact]
    public async Task Loses_no_synced_write_when_the_disk_fills_without_clusterd_and_the_machine_crashes()
    {
        await StartAsync();
        SystemProgram.Run("fallocate", "-l", "5000K", Path.Combine(_disk.Root, "last-space"));
        _disk.Fill();
        File.Delete(Path.Combine(_disk.Root, "last-space"));
        string synced = _node.Run(
            """
            for n in $(seq 12); do
                if dd if=/dev/urandom of=$n bs=900K count=1 conv=fsync 2>/dev/null; then md5sum $n; fi
            done
            """
        );
        Assert.InRange(synced.Count(static character => character == '\n'), 1, 11);

        SystemProgram.Run("xfs_io", "-x", "-c", "shutdown", _node.Pool.Root);
        SystemProgram.Run("umount", _node.Pool.Root);
        _node.Pool.Attach();

        _node.Run($"md5sum --quiet --check <<<'{synced.TrimEnd()}'");
        Assert.Equal(0, PoolFreeMiB);
        SystemProgram.Run("umount", _node.Pool.Root);
        SystemProgram.Run("xfs_repair", "-n", "-f", _node.Pool.Root + ".img");
    }

    [Fact]
    public async Task Kills_the_containers_whose_write_error_a_snapshot_has_received()
    {
        await StartAsync();
        using Process database = Process.Start("sleep", "infinity");
        try
        {
            string cgroup = AddContainer();
            string processId = database.Id.ToString(CultureInfo.InvariantCulture);
            await File.WriteAllTextAsync(Path.Combine(cgroup, "cgroup.procs"), processId);
            _disk.Fill();
            _node.Run("head -c 20000000 /dev/urandom >table");

            RuntimeException failure = await Assert.ThrowsAsync<RuntimeException>(() =>
                _node.Snapshots.TakeAsync("db", "first", None)
            );

            Assert.Contains("lost writes", failure.Message);
            await database.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
        }
        finally
        {
            database.Kill();
            _disk.RemoveFiller();
        }
    }

    [Theory]
    [InlineData("ext4", FeatureLevels.Third)]
    [InlineData("ext4", FeatureLevels.Second)]
    [InlineData("xfs", FeatureLevels.Third)]
    public async Task Lets_a_volume_leave_the_pool_that_it_has_filled(string fileSystem, int featureLevel)
    {
        await StartAsync(fileSystem, featureLevel);
        _node.Run("for n in $(seq 50); do head -c 30000 /dev/urandom >small-$n; done");
        await _node.Snapshots.TakeAsync("db", "old", None);
        _node.Run("head -c 8M /dev/urandom >log; echo changed >>small-1");
        Settle();
        _node.Run(FillVolume);

        // A solid image now grows as far as the disk allows.
        Settle();
        _node.Run($"n=50000; {FillVolume}");
        string picture = _node.Run("cksum log small-*");
        string cgroup = AddContainer();

        await Assert.ThrowsAsync<RuntimeException>(() => _node.Snapshots.TakeAsync("db", "of-a-user", None));
        Assert.True((await _node.Snapshots.TakeAsync("db", Copy, None)).IsConsistent);
        Assert.StartsWith("THAWED", await File.ReadAllTextAsync(Path.Combine(cgroup, "freezer.state")));
        Assert.InRange(PoolFreeMiB, 0, 32);

        // The container fills the pool again before it stops. Then the move fails, and the volume returns.
        _node.Run($"n=100000; {FillVolume}");
        _node.Running.Clear();
        await _node.Snapshots.RemoveAsync("db", "old", None);
        await _node.Snapshots.RetireAsync("db", "copy-2", None);
        Assert.False(_node.Store.Has("db"));
        await _node.Snapshots.RestoreAsync("db", "copy-2", null, None);
        Assert.Equal(picture, _node.Run("cksum log small-*"));
    }

    private async Task StartAsync(string fileSystem = "ext4", int featureLevel = FeatureLevels.Third)
    {
        _disk = new SmallDisk(fileSystem);
        _created.Push(_disk);
        _node = new SnapshotNode(usesImage: true, Directory.CreateDirectory($"{_disk.Root}/volumes").FullName);
        _created.Push(_node);
        _node.Pool.FeatureLevel = featureLevel;
        await _node.Snapshots.PrepareAsync("db", None);
        Settle();
    }

    private void Settle()
    {
        _node.Pool.Balance();
        _node.Pool.ImageSpace.Settle(None);
    }

    /// <summary>A trim returns before the disk has freed the blocks.</summary>
    private void SettleUntilDiskHas(long freeMiB)
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(1));
        while (_disk.FreeMiB < freeMiB)
        {
            Assert.False(deadline.IsCancellationRequested, $"the disk has only {_disk.FreeMiB} MiB free");
            Settle();
        }

        Settle();
    }

    /// <summary>Returns the directory that stands for the cgroup of a running container.</summary>
    private string AddContainer()
    {
        string cgroup = Directory.CreateDirectory(Path.Combine(_node.RunDirectory, "container")).FullName;
        string freezer = Path.Combine(cgroup, "freezer.state");
        File.WriteAllText(freezer, "THAWED");
        _node.Running.Add(freezer);
        return cgroup;
    }
}

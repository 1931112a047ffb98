using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers;
using Cluster.Model.Specs;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>With CLUSTER_TEST_POOL=1 and as root, the same tests run on pools of XFS.</summary>
[Trait("Suite", "unit")]
[Trait("Suite", "pools")]
public sealed class VolumeSnapshotsTests : IDisposable
{
    private const string OddTree = """
        mkdir -p a/b empty; echo one >a/b/file; ln a/b/file same; ln -s /etc/passwd out; ln -s gone a/dangling
        mkfifo pipe; echo raw >$'\xff\xfe name'; mkdir $'\xe9'; : >$'\xe9/nothing'
        truncate -s 40M sparse; echo middle | dd of=sparse bs=1 seek=20000000 conv=notrunc status=none
        [ "$(id -u)" != 0 ] || chown -h 70:71 a/b/file out .
        chmod 4750 a/b/file; chmod 1777 empty; chmod 750 .; touch -d '2001-02-03 04:05:06.123456789' a a/b/file
        """;

    private static readonly bool UsesImage = Environment.GetEnvironmentVariable("CLUSTER_TEST_POOL") == "1";
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SnapshotNode _one = new(UsesImage), _other = new(UsesImage);

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task Keeps_every_kind_of_file_on_the_way_to_another_node()
    {
        await _one.Store.CreateAsync("db", new VolumeSettings(Labels.From([new("team", "wéb")]), null), None);
        _one.Run(OddTree);
        using (SafeFileHandle root = Interop.OpenDirectoryPath(_one.Store.PathOf("db")))
            Interop.SetAttribute(root, "same", "user.note", [0, 255]);
        await _one.Snapshots.TakeAsync("db", "first", None);
        await _other.FetchAsync(_one, "first");
        await _other.Snapshots.RestoreAsync("db", "first", null, None);

        Assert.Equal(_one.Picture(), _other.Picture());
        Assert.Equal("wéb", _other.Store.SettingsOf("db").Labels.Get("team"));
        Assert.InRange(_other.Fetched, 1, 100_000);
        Assert.Equal("small\n", _other.Run("[ $(du -k sparse | cut -f1) -lt 1000 ] && echo small"));
        using SafeFileHandle copy = Interop.OpenDirectoryPath(_other.Store.PathOf("db"));
        Assert.Equal([0, 255], Assert.Single(
            Interop.AttributesOf(copy, "same", new byte[64 << 10]), one => one.Name == "user.note").Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sends_only_what_has_changed(bool isPrepared)
    {
        _one.Run("head -c 20000100 /dev/urandom >table; head -c 300000 /dev/urandom >log; echo old >gone; mkdir was");
        if (isPrepared) await _one.Snapshots.PrepareAsync("db", None);
        Assert.Equal(isPrepared && UsesImage, _one.Store.IsLinked("db"));
        string[] changes =
        [
            "true",
            "echo new | dd of=table bs=1 seek=5000000 conv=notrunc status=none; rm gone; rmdir was; echo file >was",
            "echo more >>table; truncate -s 10001 log; chmod 600 was",
            "fallocate --punch-hole --offset 1M --length 2M table; truncate -s 200000 log",
            "truncate -s 18000000 table; head -c 8192 /dev/zero | dd of=log conv=notrunc status=none",
        ];
        for (int i = 0; i < changes.Length; i++)
        {
            _one.Run(changes[i]);
            if (i == 2) _one.Restart();
            await _one.Snapshots.TakeAsync("db", $"s{i}", None);
            await _other.FetchAsync(_one, $"s{i}");
            await _one.Snapshots.RemoveAsync("db", $"s{i - 1}", None);
            await _other.Snapshots.RemoveAsync("db", $"s{i - 1}", None);
            await _other.Snapshots.RestoreAsync("db", $"s{i}", null, None);
            Assert.Equal(_one.Picture(), _other.Picture());
            Assert.InRange(_other.Fetched, i == 0 ? 20_000_000 : 0, i == 0 ? 21_000_000 : 200_000);
        }

        Assert.Equal(3, Directory.GetFiles(Path.Combine(_other.Pool.Snapshots, "db", ".contents")).Length);
    }

    [Fact]
    public async Task Restores_and_retires_and_keeps_the_former_content()
    {
        _one.Run("echo 1 >file");
        VolumeSnapshot first = await _one.Snapshots.TakeAsync("db", "first", None);
        _one.Run("echo 2 >file; echo 2 >more");
        Assert.Equal(first, await _one.Snapshots.TakeAsync("db", "first", None));
        for (int repeated = 0; repeated < 2; repeated++) await _one.Snapshots.RestoreAsync("db", "first", "lost", None);
        await _one.Snapshots.RestoreAsNewAsync("db", "lost", "found", None);
        Assert.Equal("1\n", _one.Run("cat *"));
        Assert.Equal("2\n2\n", _one.Run("cat *", "found"));

        for (int repeated = 0; repeated < 2; repeated++) await _one.Snapshots.RetireAsync("db", "last", None);
        await _one.Snapshots.RetireAsync("found", null, None);
        Assert.Empty(_one.Store.Named());
        Assert.Equal(["first", "lost", "last"], (await _one.Snapshots.ListAsync(None)).Select(static one => one.Name));
        foreach (string name in (string[])["first", "lost", "last"]) await _one.Snapshots.RemoveAsync("db", name, None);
        _one.Pool.Release();
        Assert.Equal([Path.Combine(_one.Root, ".tombstones")], Directory.GetFileSystemEntries(_one.Root));
    }

    [Fact]
    public async Task A_retry_keeps_what_was_written_after_a_failed_retirement()
    {
        _one.Run("echo 1 >file");
        _one.Snapshots.IsPinned = _one.Snapshots.HasAny; // a container is created during the snapshot
        await Assert.ThrowsAsync<RuntimeException>(() => _one.Snapshots.RetireAsync("db", "last", None));
        Assert.Empty(await _one.Snapshots.ListAsync(None));

        _one.Run("echo 2 >>file");
        await _one.Restart().RetireAsync("db", "last", None);
        await _one.Snapshots.RestoreAsync("db", "last", null, None);
        Assert.Equal("1\n2\n", _one.Run("cat file"));
    }

    [Fact]
    public async Task Leaves_a_volume_alone_that_a_container_uses_and_thaws_the_container()
    {
        _one.Run("echo 1 >file");
        string running = Path.Combine(_one.Root, "freezer.state"), paused = Path.Combine(_one.Root, "paused.state");
        await File.WriteAllTextAsync(running, "THAWED");
        await File.WriteAllTextAsync(paused, "FROZEN");
        _one.Running.AddRange([running, paused]);
        Assert.True((await _one.Snapshots.TakeAsync("db", "first", None)).IsConsistent);
        Assert.Equal("THAWED\nFROZEN", await File.ReadAllTextAsync(running) + await File.ReadAllTextAsync(paused));

        _one.Run("echo 2 >file");
        await Assert.ThrowsAsync<RuntimeException>(() => _one.Snapshots.RestoreAsync("db", "first", null, None));
        await Assert.ThrowsAsync<RuntimeException>(() => _one.Snapshots.RetireAsync("db", null, None));
        Assert.Equal("2\n", _one.Run("cat file"));
    }

    [Fact]
    public async Task Takes_a_group_in_one_pause_or_not_at_all()
    {
        _one.Run(": >n");
        _one.Run(": >n", "wal");
        _one.StartWriter(Path.Combine(_one.Root, "db", "n"), Path.Combine(_one.Root, "wal", "n"));

        await Assert.ThrowsAsync<RuntimeException>(() => _one.Snapshots.TakeAsync([new("db", "all"), new("gone", "all")], None));
        Assert.Empty(await _one.Snapshots.ListAsync(None));
        IReadOnlyList<VolumeSnapshot> taken = await _one.Snapshots.TakeAsync([new("db", "all"), new("wal", "all")], None);

        _one.Running.Clear();
        await _one.Snapshots.RestoreAsync("db", "all", null, None);
        await _one.Snapshots.RestoreAsync("wal", "all", null, None);
        Assert.Equal(taken[0].TakenAt, taken[1].TakenAt);
        Assert.NotEmpty(_one.Run("cat n"));
        Assert.Equal(_one.Run("cat n"), _one.Run("cat n", "wal"));
    }

    [Fact]
    public async Task Snapshots_follow_a_volume_and_only_those_that_have_arrived_are_removed()
    {
        foreach (string name in (string[])["first", "lost-1", "taken", "last"])
        {
            _one.Run($"echo {name} >file");
            await _one.Snapshots.TakeAsync("db", name, None);
        }

        _other.Run("echo other >file");
        await _other.Snapshots.TakeAsync("db", "taken", None);
        _other.Snapshots.Source = _one;
        _one.Snapshots.Source = _other;

        await _other.Snapshots.CarryAsync("db", default, _other, None);
        await _one.Snapshots.RetireAsync("db", "late", None);
        await _one.Snapshots.RemoveCarriedAsync("db", default, None);

        Assert.Equal(["lost-1", "taken", "late"], (await _one.Snapshots.ListAsync(None)).Select(static one => one.Name));
        foreach ((string name, string content) in new[] { ("first", "first"), ("last", "last"), ("taken", "other") })
        {
            await _other.Snapshots.RestoreAsync("db", name, null, None);
            Assert.Equal(content + "\n", _other.Run("cat file"));
        }
    }

    [Fact]
    public async Task Says_that_the_snapshots_stay_on_a_node_of_an_older_version()
    {
        _one.ListsSnapshots = false;
        _other.Snapshots.Source = _one;

        RuntimeException refusal = await Assert.ThrowsAsync<RuntimeException>(() => _other.Snapshots.CarryAsync("db", default, _other, None));

        Assert.Equal("the other node runs an older version of clusterd, so the snapshots stay where they are", refusal.Message);
    }

    [Fact]
    public async Task Thaws_what_a_crash_has_left_frozen()
    {
        string file = Path.Combine(_one.Root, "cgroup.freeze");
        await File.WriteAllTextAsync(file, "1");
        await File.WriteAllLinesAsync(
            Path.Combine(_one.Root, "frozen"), [file, Path.Combine(_one.Root, "ended", "cgroup.freeze")]);
        _one.Restart();
        Assert.Equal("0", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task Keeps_nothing_of_a_transfer_that_breaks_off()
    {
        _one.Run("head -c 100000 /dev/urandom >file");
        await _one.Snapshots.TakeAsync("db", "first", None);
        _one.Tamper = static bytes => bytes[..^1];
        await Assert.ThrowsAsync<RuntimeException>(() => _other.FetchAsync(_one, "first"));
        Assert.Empty(await _other.Snapshots.ListAsync(None));
        _one.Tamper = static bytes => bytes;
        Assert.Equal(100_000, (await _other.FetchAsync(_one, "first")).SizeBytes);
    }

    [Theory]
    [InlineData("zzzz", "../z")]
    [InlineData("zzzz", "link")]
    public async Task Writes_nothing_outside_its_tree_for_a_damaged_snapshot(string name, string forged)
    {
        string outside = Directory.CreateDirectory(Path.Combine(_other.Root, "outside")).FullName;
        _one.Run($"ln -s {outside} link; mkdir {name}; echo 1 >{name}/file");
        await _one.Snapshots.TakeAsync("db", "first", None);
        _one.SendsOldFormat = true; // else the manifest's checksum would refuse it first
        _one.Tamper = bytes =>
            Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace(name, forged, StringComparison.Ordinal));
        await Assert.ThrowsAsync<RuntimeException>(async () =>
        {
            await _other.FetchAsync(_one, "first");
            await _other.Snapshots.RestoreAsync("db", "first", null, None);
        });
        Assert.Equal(["outside"], _other.Store.Named().Select(static volume => volume.Name));
        Assert.Empty(Directory.GetFileSystemEntries(outside));
    }

    [Fact]
    public async Task Saves_and_loads_archives()
    {
        _one.Run(OddTree);
        await _one.Snapshots.TakeAsync("db", "first", None);
        foreach (string? snapshot in (string?[])[null, "first"])
        {
            using MemoryStream archive = new();
            await _one.Snapshots.SaveAsync("db", snapshot, archive, None);
            await _other.Snapshots.LoadAsync(snapshot ?? "live", new MemoryStream(archive.ToArray()), None);
            Assert.Equal(_one.Picture(), _other.Picture(snapshot ?? "live"));
            await Assert.ThrowsAsync<RuntimeException>(
                () => _other.Snapshots.LoadAsync("live", new MemoryStream(archive.ToArray()), None));
        }

        using MemoryStream text = new(Encoding.ASCII.GetBytes(new string('x', 3000)));
        await Assert.ThrowsAsync<RuntimeException>(() => _other.Snapshots.LoadAsync("bad", text, None));
        Assert.False(_other.Store.Has("bad"));
    }

    [Fact]
    public void Finds_the_ranges_that_two_files_do_not_share()
    {
        List<Extent> wanted = [new(0, 10, 100), new(10, 5, 500), new(20, 10, 120), new(30, 5, Extent.Unknown)];
        List<Extent> present = [new(0, 25, 100), new(30, 5, Extent.Unknown)];
        Assert.Equal(
            [new(10, 5, false), new(15, 5, true), new(25, 8, false)],
            FileRanges.Join(FileRanges.Unshared(wanted, present, 33)));
    }
}

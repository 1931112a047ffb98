using System.Diagnostics;
using System.Globalization;
using System.IO.MemoryMappedFiles;
using Cluster.Client.CommandLine;
using Cluster.Client.Ssh;
using Cluster.Import.Data;
using Cluster.Model.Specs;
using Cluster.UnitTests.Volumes;
using Xunit;

namespace Cluster.UnitTests.Import.Data;

/// <summary>Copies with real rsync, from a local shell through a real manager. As root, the receiver has its chroot.</summary>
[Needs("rsync", "setfacl", "setfattr")]
public sealed class VolumeSyncTests : IClassFixture<SyncCluster>, IDisposable
{
    private const int MiB = 1 << 20;

    private static int _volumes;

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(3), TimeProvider.System);
    private readonly SnapshotNode _source = new();
    private readonly string _volume = $"v{Interlocked.Increment(ref _volumes)}";
    private readonly SyncCluster _cluster;
    private Action<long>? _onProgress;

    public VolumeSyncTests(SyncCluster cluster)
    {
        _cluster = cluster;
        _source.Run("true");
        FakeProgram("id", "echo 0");

        // All files look old enough to be skipped, without a wait.
        FakeProgram("date", "echo 99999999999");
    }

    private CancellationToken Token => _timeout.Token;

    private string SourcePath => Path.Combine(_source.Root, "db");

    public void Dispose()
    {
        _cluster.Node.Running.Clear();
        _source.Dispose();
        _timeout.Dispose();
    }

    [Fact]
    public async Task Creates_a_volume_that_the_managers_know()
    {
        _source.Run("mkdir empty; echo 1 >file; chmod 710 .");

        // Without its chroot, rsync rewrites links that lead outside.
        _source.Run(Environment.IsPrivilegedProcess ? "ln -s /missing a; ln -s ../up b" : "ln -s file a; ln -s a b");
        VolumeSync sync = NewSync();

        SyncCheck check = await sync.CheckAsync(Token);
        Assert.Equal((3, false), (check.Files, check.TargetHasFiles));
        Assert.False(_cluster.Node.Store.Has(_volume));
        await AssertFinalCopyAsync(sync);

        Assert.Contains(await _cluster.Manager.NodesAsync(), node =>
            node.Description?.Volumes.Contains(_volume) == true
        );
        Assert.Equal(sync.Labels, _cluster.Node.Store.SettingsOf(_volume).Labels);
        Assert.True((await sync.CheckAsync(Token)).TargetHasFiles);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Follows_random_changes(int seed)
    {
        RandomChanges changes = new(seed);
        VolumeSync sync = NewSync();
        for (int round = 0; round < 4; round++)
        {
            _source.Run(changes.Next(60));
            await sync.CopyLiveAsync(Token);
            _source.Run(changes.Next(30));
            await AssertFinalCopyAsync(sync);
        }
    }

    [Theory]
    [InlineData("echo 3 >a/f; touch -d @5 a/f")]
    [InlineData("mv a c; mv b a; mv c b")]
    [InlineData("rm link; cp -a a/f link")]
    [InlineData("rm link; echo other >link")]
    [InlineData("ln -f b/f link")]
    [InlineData("rm -r a b link")]
    [InlineData("rm -r a; truncate -s 1M a")]
    public async Task Notices_changes_that_size_and_time_do_not_show(string change)
    {
        _source.Run("mkdir a b; echo 1 >a/f; echo 2 >b/f; touch -d @5 a/f b/f; ln a/f link");
        VolumeSync sync = NewSync();
        await sync.CopyLiveAsync(Token);

        _source.Run(change);

        await AssertFinalCopyAsync(sync);
    }

    [Fact]
    public async Task Notices_a_second_write_to_a_mapped_page()
    {
        WriteRandom("mapped", 4096);
        using MemoryMappedFile file = MemoryMappedFile.CreateFromFile(Path.Combine(SourcePath, "mapped"));
        using MemoryMappedViewAccessor page = file.CreateViewAccessor();
        VolumeSync sync = NewSync();
        page.Write(0, 1L);
        await sync.CopyLiveAsync(Token);

        page.Write(0, 2L);

        await AssertFinalCopyAsync(sync);
    }

    [Fact]
    public async Task Sends_only_the_changed_blocks_of_changed_and_renamed_files()
    {
        WriteRandom("table", 4 * MiB);
        WriteRandom("wal1", 2 * MiB);
        VolumeSync sync = NewSync();
        Assert.InRange((await sync.CopyLiveAsync(Token)).SentBytes, 2 * MiB, 7 * MiB);

        _source.Run("echo row | dd of=table bs=8k seek=99 conv=notrunc status=none; mv wal1 wal2");

        Assert.InRange((await AssertFinalCopyAsync(sync)).SentBytes, 1, 20_000);
    }

    [Fact]
    public async Task Keeps_holes_and_copies_new_zeros()
    {
        _source.Run("truncate -s 8M disk; seq 999 >>disk; ln disk link");
        VolumeSync sync = NewSync();
        await sync.CopyLiveAsync(Token);

        _source.Run("truncate -s 8M disk; truncate -s 16M disk");

        await AssertFinalCopyAsync(sync);
        Assert.InRange(int.Parse(InVolume("stat -c %b disk"), CultureInfo.InvariantCulture), 0, 64);
    }

    [Fact]
    public async Task Reports_and_overwrites_changes_in_the_volume()
    {
        _source.Run("mkdir d; echo 1 >d/f; echo 1 >other; touch -d @5 d/f");
        VolumeSync sync = NewSync();
        long mark = (await sync.CopyLiveAsync(Token)).Mark;
        Assert.Equal(0, (await ChangesAsync()).Count);

        InVolume("echo 2 >d/f; touch -d @5 d/f");

        VolumeChanges changes = await ChangesAsync();
        Assert.Equal((1, 2, "/d/f"), (changes.Count, changes.SizeBytes, Assert.Single(changes.Examples)));
        await AssertFinalCopyAsync(sync);

        Task<VolumeChanges> ChangesAsync() =>
            VolumeSync.ChangesSinceAsync(_cluster.Daemon, _cluster.NodeId, _volume, mark, Token);
    }

    [Fact]
    public async Task Replaces_links_in_the_volume_instead_of_following_them()
    {
        _source.Run("mkdir d; echo new >d/f; echo new >f");
        string neighbor = _cluster.Node.Run("echo old >f; pwd", "neighbor").Trim();
        string before = _cluster.Node.Picture("neighbor");
        InVolume($"ln -s {neighbor} d; ln -s {neighbor}/f f");

        await AssertFinalCopyAsync(NewSync());

        Assert.Equal(before, _cluster.Node.Picture("neighbor"));
    }

    [Fact]
    public async Task Resumes_an_interrupted_pass_and_leaves_no_process()
    {
        WriteRandom("table", 64 * MiB);
        using CancellationTokenSource interrupt = CancellationTokenSource.CreateLinkedTokenSource(Token);
        OnceAfter(56 * MiB, interrupt.Cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => NewSync().CopyLiveAsync(interrupt.Token));

        while (ProcessesIn(SourcePath).Length + ProcessesIn(_cluster.Node.Store.PathOf(_volume)).Length > 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token);
        }

        Assert.InRange((await AssertFinalCopyAsync(NewSync())).SentBytes, 1, 56 * MiB);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Fails_when_rsync_is_killed(bool atSource)
    {
        WriteRandom("table", 64 * MiB);
        VolumeSync sync = NewSync();
        string directory = atSource ? SourcePath : _cluster.Node.Store.PathOf(_volume);
        OnceAfter(MiB, () => _source.Run($"kill -9 {ProcessesIn(directory)} 2>/dev/null || true"));

        await AssertFailsAsync($"source: copying {SourcePath} to volume {_volume}", sync.CopyLiveAsync);

        await AssertFinalCopyAsync(sync);
    }

    [Fact]
    public async Task Tolerates_files_that_vanish_or_shrink_during_the_live_pass()
    {
        WriteRandom("a", 16 * MiB);
        _source.Run("mkdir c d; touch b c/f d/f e");
        VolumeSync sync = NewSync();
        OnceAfter(MiB, () => _source.Run("rm -r b c d e; touch d; mkdir e; : >a"));

        await sync.CopyLiveAsync(Token);

        await AssertFinalCopyAsync(sync);
    }

    [Fact]
    public async Task Fails_when_the_source_changes_during_the_final_pass()
    {
        _source.Run("echo 1 >log");
        OnceAfter(0, () => _source.Run("echo 2 >>log"));

        await AssertFailsAsync("/db/log has changed during the final copy", NewSync().CopyFinalAsync);
    }

    [Fact]
    public async Task Leaves_a_volume_alone_that_a_container_uses()
    {
        InVolume("echo mine >file");
        string before = _cluster.Node.Picture(_volume);
        _cluster.Node.Running.Add("container");

        await AssertFailsAsync($"volume {_volume} is in use", NewSync().CopyFinalAsync);

        Assert.Equal(before, _cluster.Node.Picture(_volume));
    }

    [Fact]
    public async Task Copies_one_file_without_its_neighbours_and_keeps_the_copy_if_it_vanishes()
    {
        _source.Run("echo old >'a [*] b'; chmod 640 'a [*] b'; echo other >'a x b'; mkdir sub", "db");
        VolumeSync sync = NewSync(file: "a [*] b");
        Assert.Equal(1, (await sync.CheckAsync(Token)).Files);
        await sync.CopyLiveAsync(Token);

        _source.Run("echo new >'a [*] b'; truncate -s 1M 'a [*] b'", "db");
        await sync.CopyFinalAsync(Token);

        const string Describe = "stat -c '%n %a %s' 'a [*] b'; sha256sum 'a [*] b'";
        string expected = _source.Run(Describe, "db");
        Assert.Equal(expected, InVolume(Describe));
        Assert.Equal("a [*] b", InVolume("ls -A").Trim());

        _source.Run("rm 'a [*] b'", "db");
        await AssertFailsAsync("a [*] b is missing, or not a file", sync.CopyLiveAsync);
        Assert.Equal(expected, InVolume(Describe));
    }

    [Fact]
    public async Task Keeps_the_copy_if_the_directory_vanishes()
    {
        WriteRandom("table", 1000);
        VolumeSync sync = NewSync();
        await sync.CopyLiveAsync(Token);
        string before = _cluster.Node.Picture(_volume);

        Directory.Delete(SourcePath, recursive: true);

        await AssertFailsAsync("it is missing, or not a directory", sync.CopyFinalAsync);
        Assert.Equal(before, _cluster.Node.Picture(_volume));
    }

    [Fact]
    public async Task Says_what_prevents_a_copy()
    {
        await AssertFailsAsync("runs an older version", NewSync(SyncCluster.OldVolume).CheckAsync);
        await AssertFailsAsync("runs an older version", NewSync(SyncCluster.OldVolume).CopyFinalAsync);
        await AssertFailsAsync("is not a valid name", NewSync("a/b").CopyFinalAsync);

        FakeProgram("find", @"printf '%s\0' 'd 1 1 1.0 0 0 ' 'f 1 2 1.0 1 9000000000000000 huge'");
        await AssertFailsAsync($"volume {_volume} needs ", NewSync().CheckAsync);

        Directory.Delete(SourcePath);
        await AssertFailsAsync("it is missing, or not a directory", NewSync().CheckAsync);
        await AssertFailsAsync("it is missing, or not a directory", NewSync().CopyLiveAsync);

        FakeProgram("rsync", "exit 1");
        await AssertFailsAsync("rsync is too old", NewSync().CheckAsync);
        Assert.False(_cluster.Node.Store.Has(_volume));
    }

    private static string Picture(SnapshotNode node, string volume) =>
        node.Picture(volume)
        + node.Run("find . -print0 | LC_ALL=C sort -z | xargs -0 getfattr -hd -m '^(user|system)'", volume);

    private VolumeSync NewSync(string? volume = null, string? file = null)
    {
        ProcessStartInfo start = new("sh");
        start.Environment["PATH"] = $"{_source.Root}/bin:{start.Environment["PATH"]}";
        HostShell shell = new("source", () => PipedProcess.Start(start), SudoPassword.None, TimeProvider.System);
        return new VolumeSync(
            shell,
            SourcePath,
            _cluster.Daemon,
            _cluster.NodeId,
            volume ?? _volume,
            TimeProvider.System
        )
        {
            Labels = Labels.Empty.With("team", "shop"),
            File = file,
            Progress = sent => _onProgress?.Invoke(sent),
        };
    }

    private async Task<SyncResult> AssertFinalCopyAsync(VolumeSync sync)
    {
        string expected = Picture(_source, "db");
        SyncResult result = await sync.CopyFinalAsync(Token);
        string actual = Picture(_cluster.Node, _volume);
        Assert.True(expected == actual, $"The source has:\n{expected}\nThe volume has:\n{actual}");
        return result;
    }

    private async Task AssertFailsAsync(string message, Func<CancellationToken, Task> action)
    {
        CliException failure = await Assert.ThrowsAsync<CliException>(() => action(Token));
        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
    }

    private void OnceAfter(long sentBytes, Action action) =>
        _onProgress = sent =>
        {
            if (sent > sentBytes)
            {
                _onProgress = null;
                action();
            }
        };

    /// <summary>The ids of the processes that work in one of this test's directories.</summary>
    private string ProcessesIn(string directory) =>
        _source.Run(
            $"for p in /proc/[0-9]*; do if [ $p/cwd -ef {directory} ]; then printf '%s ' ${{p##*/}}; fi; done",
            "bin"
        );

    private string InVolume(string script) => _cluster.Node.Run(script, _volume);

    private void FakeProgram(string name, string script) =>
        _source.Run($"printf '#!/bin/sh\\n%s\\n' {ShellText.Quote(script)} >{name}; chmod +x {name}", "bin");

    private void WriteRandom(string name, int length)
    {
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        File.WriteAllBytes(Path.Combine(SourcePath, name), content);
    }
}

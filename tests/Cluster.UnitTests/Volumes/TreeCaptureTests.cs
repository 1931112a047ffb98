using System.IO.MemoryMappedFiles;
using Cluster.Containers;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class TreeCaptureTests : IDisposable
{
    /// <summary>Enough entries for a scan on several threads.</summary>
    private const string Tree = """
        mkdir -p many/{a,b} deep/er/est swap/{one,two}
        (cd many/a; seq 2100 | xargs mkfifo); (cd many/b; seq 2100 | xargs mkfifo)
        echo 1111 | tee deep/er/est/file gone mapped many/b/last swap/one/file >first; echo 2222 >swap/two/file
        mkdir names; ln first names/second; ln first names/third; ln -s first link
        """;

    private const string Changes = """
        touch -r deep/er/est/file .time; echo 3333 >deep/er/est/file; touch -r .time deep/er/est/file
        rm gone many/a/7; mkdir gone; echo new >many/b/new; chmod 600 many/b/2000; echo more >>many/b/last
        mv swap/one swap/tmp; mv swap/two swap/one; mv swap/tmp swap/two
        mv names a-names; ln -sfn other link
        """;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SnapshotNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task The_frozen_pass_sees_each_change_since_the_pass_before()
    {
        _node.Run(Tree);
        await CaptureAsync(() => _node.Run(Changes));

        Assert.Equal(_node.Picture(), _node.Picture("copy"));
    }

    [Fact]
    public async Task The_frozen_pass_sees_a_write_through_a_memory_map()
    {
        _node.Run("mkdir dir; echo 1111 >dir/mapped");
        string path = Path.Combine(_node.Store.PathOf("db"), "dir", "mapped");
        using (SafeFileHandle file = Interop.OpenFile(path))
        {
            // A file system in memory writes no page back, and so does not date such writes.
            if (Interop.ExtentsOf(file) is null)
            {
                return;
            }
        }

        using (MemoryMappedFile map = MemoryMappedFile.CreateFromFile(path))
        using (MemoryMappedViewAccessor view = map.CreateViewAccessor())
        {
            // The page is dirty before the first pass, so the second write faults only if that has written it back.
            view.Write(0, (byte)'2');
            await CaptureAsync(() => view.Write(1, (byte)'3'));
        }

        Assert.Equal("2311\n", _node.Run("cat dir/mapped", "copy"));
    }

    [Fact]
    public async Task Flags_and_preallocated_space_reach_another_node()
    {
        using SnapshotNode other = new();
        _node.Run("mkdir dir; touch dir/plain; fallocate -l 3M reserved; truncate -s 3M sparse");
        _node.Run("echo data | dd of=reserved bs=1 seek=1000000 conv=notrunc status=none");
        string[] names = ["dir", "dir/plain", "reserved"];
        foreach (string name in (string[])["dir", "reserved"])
        {
            using SafeFileHandle file = Open(_node, name);
            Assert.True(Interop.TryAddFlag(file, InodeFlags.NoDump));
        }

        await _node.Snapshots.TakeAsync("db", "first", None);
        await other.FetchAsync(_node, "first");
        await other.Snapshots.RestoreAsync("db", "first", null, None);

        Assert.Equal(_node.Picture(), other.Picture());
        Assert.Equal([InodeFlags.NoDump, InodeFlags.None, InodeFlags.NoDump], names.Select(FlagsOf));
        Assert.Equal("3\n0\n", other.Run("for file in reserved sparse; do echo $(($(stat -c %b $file) / 2048)); done"));

        InodeFlags FlagsOf(string name)
        {
            using SafeFileHandle file = Open(other, name);
            return KeptFlags.Of(file);
        }
    }

    private static SafeFileHandle Open(SnapshotNode node, string name) =>
        Interop.OpenFile(Path.Combine(node.Store.PathOf("db"), name));

    /// <summary>Changes the volume between a running and a frozen pass, and restores the result as "copy".</summary>
    private async Task CaptureAsync(Action change)
    {
        using WorkDirectory work = _node.Pool.Begin();
        SnapshotStore shelf = new(Path.Combine(_node.Pool.Snapshots, "db"), TimeProvider.System);
        using TreeCapture capture = new(
            _node.Store.PathOf("db"),
            work.Path,
            shelf,
            former: null,
            known: new Dictionary<ulong, KnownFile>(),
            _node.Pool,
            new LaterClock()
        );

        // The clock calls every file settled, which is true only once the kernel's coarse time has moved on.
        _node.Run("touch before after; until [ after -nt before ]; do touch after; done", ".clock");
        capture.Pass(Writers.Running, None);
        change();
        capture.Pass(Writers.Frozen, None);

        ManifestHead head = new(Manifest.NewId(), DateTimeOffset.UnixEpoch, 0, IsConsistent: true);
        shelf.Commit("first", new Manifest(head, _node.Store.SettingsOf("db").Labels, capture.Entries), work.Path);
        await _node.Snapshots.RestoreAsNewAsync("db", "first", "copy", None);
    }

    private sealed class LaterClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddMinutes(1);
    }
}

using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers;
using Cluster.Model.Specs;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Volumes.PoolImages;

/// <summary>The copy of a volume on its node. As root, the node has a pool with reflinks.</summary>
[Trait("Suite", "pools")]
public sealed class VolumeCloneTests : IDisposable
{
    private const int TableBytes = 20 << 20;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly Labels Owner = Labels.Empty.With("owner", "try");

    private readonly SnapshotNode _node = new(usesImage: true);

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Makes_an_equal_volume_whose_changes_leave_the_original_alone()
    {
        _node.Run("mkdir -m 700 base; seq 100000 >base/rows; ln base/rows hard; ln -s base soft");
        string original = _node.Picture();

        await _node.Snapshots.CloneAsync([("db", "copy")], Owner, ISharedPause.None, None);

        Assert.Equal(original, _node.Picture("copy"));
        Assert.Equal(Owner, _node.Store.SettingsOf("copy").Labels);
        Assert.NotEqual(_node.Snapshots.IdentityOf("db").Id, _node.Snapshots.IdentityOf("copy").Id);
        Assert.Empty(await _node.Snapshots.ListAsync(None));
        _node.Run("echo changed 1<>hard", "copy");
        await _node.Snapshots.RetireAsync("copy", keepAs: null, None);
        Assert.Equal(original, _node.Picture());
    }

    [Fact]
    public async Task Copies_several_volumes_at_one_instant()
    {
        _node.Run(": >n");
        _node.Run(": >n", "wal");
        _node.Unused.UnionWith(["db2", "wal2"]);
        _node.StartWriter(Path.Combine(_node.Root, "db", "n"), Path.Combine(_node.Root, "wal", "n"));

        await _node.Snapshots.CloneAsync([("db", "db2"), ("wal", "wal2")], Owner, ISharedPause.None, None);

        Assert.NotEmpty(_node.Run("cat n", "db2"));
        Assert.Equal(_node.Run("cat n", "db2"), _node.Run("cat n", "wal2"));
    }

    [Fact]
    public async Task Never_replaces_a_volume()
    {
        _node.Run("echo new >rows");
        _node.Run("echo old >rows", "copy");

        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() =>
            _node.Snapshots.CloneAsync([("db", "copy")], Owner, ISharedPause.None, None)
        );

        Assert.Equal("volume copy already exists on this node", error.Message);
        Assert.Equal("old\n", _node.Run("cat rows", "copy"));
    }

    [Fact]
    [NeedsLoopDevices]
    public async Task Shares_the_blocks_of_a_volume_in_the_pool()
    {
        await _node.Snapshots.PrepareAsync("db", None);
        _node.Run($"seq 9000000 | head -c {TableBytes} >table; sync table");
        await _node.Snapshots.TakeAsync("db", "earlier", None);

        await _node.Snapshots.CloneAsync([("db", "copy")], Owner, ISharedPause.None, None);

        long shared = ExtentsOf("db").Sum(one => ExtentsOf("copy").Sum(other => Overlap(one, other)));
        Assert.InRange(shared, TableBytes - (1 << 20), TableBytes);

        static long Overlap(Extent one, Extent other) =>
            Math.Max(
                0,
                Math.Min(one.Address + one.Length, other.Address + other.Length) - Math.Max(one.Address, other.Address)
            );
    }

    private List<Extent> ExtentsOf(string volume)
    {
        using SafeFileHandle table = File.OpenHandle(Path.Combine(_node.Root, volume, "table"));
        return Interop.ExtentsOf(table)!.FindAll(static extent => extent.Address != Extent.Unknown);
    }
}

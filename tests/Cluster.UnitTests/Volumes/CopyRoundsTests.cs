using Cluster.Containers;
using Cluster.Model.Volumes;
using Cluster.Volumes.Snapshots;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>One copy follows another, as for a database. As root, the nodes have pools with reflinks.</summary>
public sealed class CopyRoundsTests : IDisposable
{
    private const int Page = 8 << 10, Size = 20 << 20;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SnapshotNode _one = new(usesImage: true), _other = new(usesImage: true);
    private readonly Random _random = new(35);

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task Each_copy_equals_the_volume_whatever_has_changed_and_whichever_node_writes()
    {
        (SnapshotNode writer, SnapshotNode follower) = (_one, _other);
        await FillAsync();
        for (int round = 1; round <= 12; round++)
        {
            using (SafeFileHandle table = Open(writer, "table")) Change(table);
            await CopyAsync(writer, follower, round);
            await follower.Snapshots.RestoreAsync("db", NameOf(round), null, None);
            Assert.Equal(writer.Picture(), follower.Picture());
            Assert.All([writer, follower], node => Assert.Equal(round > 1 && node.Pool.CanShare ? 1 : 0, SparesOf(node).Length));
            if (round % 4 == 0) (writer, follower) = (follower, writer);
        }
    }

    [Fact]
    public async Task A_file_follows_a_source_that_changes_between_its_map_and_the_reflinks()
    {
        await FillAsync();
        _one.Run(": >draft");
        using SafeFileHandle table = Open(_one, "table"), draft = Open(_one, "draft");
        SharedFile shared = new();
        for (int pass = 1; pass <= 30; pass++)
        {
            bool isStill = pass % 3 == 0;
            Change(table);
            (List<Extent>? extents, long size) = (Interop.ExtentsOf(table), RandomAccess.GetLength(table));
            if (extents is null) return; // a file system in memory
            if (!isStill) Change(table);
            shared.Update(table, extents, draft, size, isLast: pass % 15 == 0, None);
            if (isStill) _one.Run("cmp table draft");
        }
    }

    [Fact]
    public async Task A_spare_goes_when_no_copy_follows()
    {
        await FillAsync();
        await _one.Snapshots.TakeAsync("db", "first", None);
        using (SafeFileHandle table = Open(_one, "table")) Change(table);
        await _one.Snapshots.TakeAsync("db", "second", None);
        ManualTime time = new();
        SnapshotStore shelf = new(Path.Combine(_one.Pool.Snapshots, "db"), time);
        shelf.Remove("first", keepsSpares: true);
        Assert.Single(SparesOf(_one));

        time.Advance(TimeSpan.FromMinutes(2));
        shelf.Collect();
        Assert.Empty(SparesOf(_one));
    }

    [Fact]
    public async Task Text_travels_compressed()
    {
        _one.Run("yes 'a row of a table' | head -c 5000000 >table");
        await CopyAsync(_one, _other, 1);
        Assert.Equal(5_000_000, _other.Fetched);
        Assert.InRange(_one.Sent, 1, 500_000);
    }

    private static string NameOf(int round) => CopyStamp.Prefix + round;

    private static SafeFileHandle Open(SnapshotNode node, string name) =>
        Interop.OpenFile(Path.Combine(node.Store.PathOf("db"), name), writes: true);

    private static string[] SparesOf(SnapshotNode node) =>
        Path.Combine(node.Pool.Snapshots, "db", ".spares") is var spares && Directory.Exists(spares) ? Directory.GetFiles(spares) : [];

    private static async Task CopyAsync(SnapshotNode from, SnapshotNode to, int round)
    {
        await from.Snapshots.TakeAsync("db", NameOf(round), None);
        await to.FetchAsync(from, NameOf(round));
        await from.Snapshots.RemoveAsync("db", NameOf(round - 1), None);
        await to.Snapshots.RemoveAsync("db", NameOf(round - 1), None);
    }

    private async Task FillAsync()
    {
        await _one.Snapshots.PrepareAsync("db", None);
        _one.Run($"seq 9999999 | head -c {Size} >table");
    }

    /// <summary>Writes pages, makes holes, and moves the end of the file.</summary>
    private void Change(SafeFileHandle file)
    {
        byte[] bytes = new byte[3 * Page];
        for (int i = 0; i < 40; i++)
        {
            _random.NextBytes(bytes);
            long at = _random.Next(2) == 0 ? _random.Next(Size) : Size - _random.Next(1 << 20);
            switch (_random.Next(10))
            {
                case 0: RandomAccess.SetLength(file, Size - _random.Next(1 << 20)); break;
                case 1: FileRanges.Clear(file, at, _random.Next(1, 40 * Page)); break;
                default: RandomAccess.Write(file, bytes.AsSpan(0, _random.Next(1, bytes.Length)), at); break;
            }
        }
    }
}

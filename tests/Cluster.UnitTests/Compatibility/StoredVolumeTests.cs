using System.Globalization;
using Cluster.Agent.Volumes;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Volumes;
using Cluster.Volumes.Snapshots;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

public sealed class SecondReleaseVolumeTests() : StoredVolumeTests("d3ed8b64");

public sealed class ThirdReleaseVolumeTests() : StoredVolumeTests("3f94be66");

public sealed class FourthReleaseVolumeTests() : StoredVolumeTests("bb074d12");

/// <summary>
/// Opens the replicated volume that a release stored on two nodes. Restoring a snapshot needs root to set file owners,
/// so the live upgrade test covers that.
/// </summary>
public abstract class StoredVolumeTests : IDisposable
{
    private const string Volume = "db";

    private readonly StoredData _stored;
    private readonly SnapshotNode _primary = new();
    private readonly SnapshotNode _replica = new();

    protected StoredVolumeTests(string release)
    {
        _stored = new(release);
        Unpack("primary.tar.gz", _primary);
        Unpack("replica.tar.gz", _replica);
    }

    public void Dispose()
    {
        _replica.Dispose();
        _primary.Dispose();
        _stored.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void The_primary_keeps_its_files_and_labels()
    {
        Assert.True(_primary.Store.IsLinked(Volume));
        Assert.Equal("orders", _primary.Store.SettingsOf(Volume).Labels.Get("purpose"));
        Assert.Equal("first\nsecond\n", File.ReadAllText(Path.Combine(_primary.Store.PathOf(Volume), "orders")));
    }

    [Fact]
    public void The_primary_gets_an_identity_in_place()
    {
        string before = _primary.Picture();

        VolumeIdentity identity = _primary.Snapshots.IdentityOf(Volume);
        Assert.False(identity.IsNone);
        Assert.Equal(identity, _primary.Restart().IdentityOf(Volume));
        Assert.Equal(before, _primary.Picture());
    }

    [Fact]
    public async Task A_snapshot_without_an_identity_takes_the_assigned_one()
    {
        // A snapshot of the same format, whose files belong to the user who runs the test.
        using SnapshotNode node = new();
        node.Run("echo 1 >file");
        await node.Snapshots.TakeAsync(Volume, "new", CancellationToken.None);
        SnapshotStore shelf = new(Path.Combine(node.Pool.Snapshots, Volume), TimeProvider.System);
        using (HeldSnapshot held = shelf.Hold("new")!)
        {
            using Cluster.Volumes.Pool.WorkDirectory work = node.Pool.Begin();
            shelf.Commit("old", held.Manifest with { Labels = Cluster.Model.Specs.Labels.Empty }, work.Path);
        }

        VolumeIdentity assigned = new(Id: 7, Generation: 20);
        await node.Snapshots.RestoreReplicaAsync(Volume, "old", null, assigned, 0, CancellationToken.None);
        Assert.Equal(assigned, node.Snapshots.IdentityOf(Volume));
    }

    [Fact]
    public void A_snapshot_keeps_the_earlier_contents() => AssertSnapshot(_primary, "before", "first\n");

    [Fact]
    public async Task The_replica_is_the_one_that_the_managers_recorded()
    {
        VolumeRecord record = Assert.Single(_stored.Log().Volumes);
        string name = Assert.Single(record.Holders).Copy!.Stamp.NameFor(record.Id);

        IReadOnlyList<VolumeSnapshot> snapshots = await _replica.Snapshots.ListAsync(CancellationToken.None);
        Assert.True(Assert.Single(snapshots, snapshot => snapshot.Name == name).IsConsistent);
        AssertSnapshot(_replica, name, "first\nsecond\n");
    }

    [Fact]
    public async Task A_transfer_reuses_the_files_of_the_stored_replica()
    {
        await _replica.FetchAsync(_primary, "before");

        AssertSnapshot(_replica, "before", "first\n");
        Assert.InRange(_replica.Fetched, 0, "first\n".Length);
    }

    private static void AssertSnapshot(SnapshotNode node, string name, string orders)
    {
        SnapshotStore shelf = new(Path.Combine(node.Pool.Snapshots, Volume), TimeProvider.System);
        using HeldSnapshot? snapshot = shelf.Hold(name);
        Assert.NotNull(snapshot);
        Assert.Equal("orders", snapshot.Manifest.Labels.Get("purpose"));

        string[] expected =
        [
            "./empty 40750 0:0 ",
            "./key 100600 1000:1001 private\n",
            "./key2 100600 1000:1001 private\n",
            "./latest 120777 0:0 orders",
            $"./orders 100644 0:0 {orders}",
        ];
        IReadOnlyList<TreeEntry> entries = snapshot.Manifest.Entries;
        Assert.Equal(expected, entries.Skip(1).Select(Describe).Order(StringComparer.Ordinal));
        Assert.Single(entries, entry => entry.LinkTo != 0);

        string Describe(TreeEntry entry)
        {
            TreeEntry inode = entry.LinkTo == 0 ? entry : entries[entry.LinkTo];
            string mode = Convert.ToString(inode.Mode, toBase: 8);
            string contents = inode.IsFile ? ReadFile(shelf, inode) : inode.Target;
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{entry.Path} {mode} {inode.Uid}:{inode.Gid} {contents}"
            );
        }
    }

    private static string ReadFile(SnapshotStore shelf, TreeEntry file)
    {
        using StreamReader reader = new(new FileStream(shelf.Open(file.Content), FileAccess.Read));
        return reader.ReadToEnd();
    }

    private void Unpack(string archive, SnapshotNode node)
    {
        node.Run($"tar -xzf '{_stored.PathOf(archive)}'", volume: ".");
        node.Restart();
    }
}

using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Cluster.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>How the identity of a volume follows its data on real disks.</summary>
public sealed class StoredIdentityTests : IDisposable
{
    private const string Db = "db";
    private const string FirstReplica = "copy-0000000001-1-1";

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly SnapshotNode _one = new();
    private readonly SnapshotNode _other = new();
    private readonly VolumeIdentity _first;

    public StoredIdentityTests()
    {
        _one.Run("echo 1 >file");
        _first = IdentityOn(_one);
    }

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
    }

    [Fact]
    public void Is_stored_where_the_application_does_not_see_it()
    {
        using VolumeStore restarted = new(_one.Root);

        Assert.False(_first.IsNone);
        Assert.Equal(_first, restarted.IdentityOf(Db).Identity);
        Assert.Equal("file\n", _one.Run("ls -A"));
    }

    [Fact]
    public void Is_new_for_a_directory_that_was_created_again()
    {
        _one.Run("rm -r db; mkdir db", ".");

        Assert.NotEqual(_first.Id, IdentityOn(_one).Id);
    }

    [Fact]
    public void Returns_with_its_directory()
    {
        _one.Run("mv db .away", ".");
        Assert.True(IdentityOn(_one).IsNone);
        _one.Run("mkdir db", ".");
        Assert.NotEqual(_first.Id, IdentityOn(_one).Id);

        _one.Run("rmdir db; mv .away db", ".");
        Assert.Equal(_first, IdentityOn(_one));
    }

    [Fact]
    public void Survives_a_copy_of_the_state_directory()
    {
        FileTrees.Copy(_one.Root, _other.Root);
        Assert.Equal(_first, IdentityOn(_other));

        _other.Run("rm -r db; mkdir db", ".");
        Assert.NotEqual(_first.Id, IdentityOn(_other).Id);
    }

    [Fact]
    public async Task Does_not_pass_to_a_new_volume_in_a_copy_that_lacks_the_data()
    {
        FileTrees.Copy(_one.Root, _other.Root);
        _other.Run("rm -r db", ".");

        await _other.Store.CreateAsync(Db, VolumeSettings.None, None);
        Assert.NotEqual(_first.Id, IdentityOn(_other).Id);
    }

    [Fact]
    public void Stays_with_the_former_content_if_a_swap_is_interrupted()
    {
        VolumeIdentities identities = new(_one.Root, static _ => default);
        string spare = _one.Store.CreateSpare(trees: null);
        StoredIdentity next = StoredIdentity.New();

        Assert.Throws<IOException>(() => identities.Replace(Db, spare, next, () => throw new IOException()));
        Assert.Equal(_first, IdentityOn(_one));

        Assert.Throws<IOException>(() => identities.Replace(Db, spare, next, SwapAndFail));
        Assert.Equal(next.Identity, IdentityOn(_one));

        void SwapAndFail()
        {
            Cluster.Containers.Interop.Exchange(spare, _one.Store.PathOf(Db));
            throw new IOException();
        }
    }

    [Fact]
    public async Task Stays_with_a_link_into_a_pool_that_is_not_mounted()
    {
        _other.Run("mkdir -p .pool/volumes/1; ln -s .pool/volumes/1 db", ".");
        VolumeIdentity linked = IdentityOn(_other);
        _other.Run("mv .pool .unmounted", ".");

        Assert.Equal(linked, IdentityOn(_other));
        await Assert.ThrowsAsync<RuntimeException>(() => MountAsync(_other, expected: null));
        await Assert.ThrowsAsync<RuntimeException>(() => _other.Store.CreateAsync(Db, VolumeSettings.None, None));
        Assert.True(_other.Store.IsLinked(Db));

        _other.Run("mv .unmounted .pool", ".");
        await MountAsync(_other, linked);
    }

    [Fact]
    public async Task Is_mounted_only_if_it_is_the_expected_data()
    {
        await AssertWaitsAsync(_one, _first.Next(0), "is older than");
        await AssertWaitsAsync(_one, StoredIdentity.New().Identity, "is a different volume");
        await AssertWaitsAsync(_other, _first, "is missing");
        await AssertWaitsAsync(_other, expected: default, "is missing");
        Assert.False(_other.Store.Has(Db));

        await MountAsync(_one, _first);
        await MountAsync(_one, default(VolumeIdentity));
    }

    [Fact]
    public async Task Gets_its_next_generation_at_the_first_use_after_a_move()
    {
        await _one.Snapshots.TakeAsync(Db, FirstReplica, None);
        await _one.Snapshots.RetireAsync(Db, FirstReplica, None);
        await _other.FetchAsync(_one, FirstReplica);
        await _other.Snapshots.RestoreReplicaAsync(Db, FirstReplica, null, default, nextGeneration: 500, None);
        Assert.Equal(_first, IdentityOn(_other));
        Assert.Empty(_other.Store.SettingsOf(Db).Labels.Items);
        Assert.Empty(_one.Store.Tombstones());

        // A move that is given up in between changes nothing.
        await _other.Snapshots.RetireAsync(Db, "sealed", None);
        await _other.Snapshots.RestoreReplicaAsync(Db, "sealed", null, default, nextGeneration: 0, None);
        Assert.Equal(_first, IdentityOn(_other));

        int changes = 0;
        _other.Store.Changed += () => changes++;
        await MountAsync(_other, _first);
        await MountAsync(_other, _first);
        Assert.Equal(_first with { Generation = 500 }, IdentityOn(_other));
        Assert.Equal(1, changes);
    }

    [Fact]
    public async Task Raises_its_generation_once_after_an_adoption()
    {
        await MountAsync(_one, _first, pendingGeneration: 500);
        await MountAsync(_one, _first, pendingGeneration: 500);

        Assert.Equal(_first with { Generation = 500 }, IdentityOn(_one));
    }

    [Fact]
    public async Task Keeps_its_id_and_raises_its_generation_in_a_restore_by_a_user()
    {
        await _one.Snapshots.TakeAsync(Db, "one", None);
        await _one.Snapshots.RestoreAsync(Db, "one", "before", None);
        AssertSupersedes(_first, IdentityOn(_one));

        await _other.FetchAsync(_one, "one");
        await _other.Snapshots.RestoreAsync(Db, "one", null, None);
        AssertSupersedes(_first, IdentityOn(_other));

        await _one.Snapshots.RestoreAsNewAsync(Db, "one", "copy", None);
        Assert.NotEqual(_first.Id, _one.Snapshots.IdentityOf("copy").Id);
    }

    [Fact]
    public async Task Is_taken_from_the_label_that_an_older_release_has_restored()
    {
        string label = new StoredIdentity(_first).AddTo(Db, Labels.Empty).Get(StoredIdentity.Label)!;
        string note = $$$"""{"labels":{"{{{StoredIdentity.Label}}}":"{{{label}}}"},"options":{}}""";
        foreach (string name in (string[])[Db, "renamed"])
        {
            _other.Run("echo 1 >file", name);
            await File.WriteAllTextAsync(Path.Combine(_other.Root, $".about-{name}"), note, None);
        }

        Assert.Equal(_first, IdentityOn(_other));
        Assert.NotEqual(_first.Id, _other.Snapshots.IdentityOf("renamed").Id);
        Assert.Equal(VolumeSettings.None, _other.Store.SettingsOf(Db));
    }

    [Fact]
    public async Task Leaves_a_tombstone_until_the_data_is_restored()
    {
        await _one.Snapshots.TakeAsync(Db, "one", None);
        await _one.Store.RemoveAsync(Db, static _ => Task.FromResult<IReadOnlyList<string>>([]), None);
        Assert.Equal([new HeldVolume(Db, _first, HeldVolumeKind.Removed)], await ReportOfAsync(_one));

        await _one.Snapshots.RestoreAsync(Db, "one", null, None);
        _one.Run("rm -r db", ".");
        Assert.Empty(await ReportOfAsync(_one));
    }

    [Fact]
    public void Keeps_only_the_newest_tombstones()
    {
        VolumeTombstones tombstones = new(_one.Root);
        for (int number = 0; number <= VolumeTombstones.MaxCount; number++)
        {
            Assert.True(tombstones.TryAdd($"v{number}", _first));
        }

        Assert.Equal(VolumeTombstones.MaxCount, tombstones.List().Count);
        Assert.DoesNotContain(tombstones.List(), static volume => volume.Name == "v0");
    }

    [Fact]
    public async Task Is_reported_alike_in_every_round_of_replication()
    {
        HeldVolume live = new(Db, _first) { Snapshot = "copy-0000000001-" };
        foreach (string snapshot in (string[])[FirstReplica, "copy-0000000001-1-2"])
        {
            await _one.Snapshots.TakeAsync(Db, snapshot, None);
            await _other.FetchAsync(_one, snapshot);

            Assert.Equal([live], await ReportOfAsync(_one));
            Assert.Equal([live with { Kind = HeldVolumeKind.Replica }], await ReportOfAsync(_other));
        }
    }

    [Fact]
    public void A_report_that_is_too_long_keeps_the_live_volumes()
    {
        HeldVolume[] live =
        [
            .. Enumerable.Range(0, NodeInventory.MaxVolumes).Select(number => new HeldVolume($"v{number}", _first)),
        ];
        VolumeSnapshot replica = new("a", FirstReplica, DateTimeOffset.UnixEpoch, 1) { Identity = _first };

        NodeDescription description = new VolumeHoldings(live, [replica], []).AddTo(new NodeDescription());
        Assert.True(description.Inventory.IsIncomplete);
        Assert.Equal(live.OrderBy(static volume => volume.Name, StringComparer.Ordinal), description.Inventory.Volumes);
    }

    [Fact]
    public async Task Only_replicas_that_an_assignment_covers_are_protected_from_users()
    {
        VolumeAssignment assignment = new(new VolumeId(1), Db, 1, VolumeDuty.Write);
        await _one.Snapshots.TakeAsync(Db, FirstReplica, None);
        _one.Snapshots.Source = _other;

        AssertProtected(assignments: null, isVolume: true, isSnapshot: true);
        AssertProtected([assignment], isVolume: true, isSnapshot: true);
        AssertProtected([assignment with { Duty = VolumeDuty.Follow }], isVolume: false, isSnapshot: true);
        AssertProtected([assignment with { Id = new VolumeId(2) }], isVolume: true, isSnapshot: false);
        AssertProtected([], isVolume: false, isSnapshot: false);

        void AssertProtected(VolumeAssignment[]? assignments, bool isVolume, bool isSnapshot)
        {
            _one.Snapshots.Assignments = () => assignments;
            Assert.Equal(isVolume, _one.Snapshots.IsCopied(Db));
            Assert.Equal(isSnapshot, _one.Snapshots.IsManaged(Db, FirstReplica));
        }
    }

    private static VolumeIdentity IdentityOn(SnapshotNode node) => node.Snapshots.IdentityOf(Db);

    private static void AssertSupersedes(VolumeIdentity before, VolumeIdentity after)
    {
        Assert.True(after.Satisfies(before));
        Assert.False(before.Satisfies(after));
    }

    private static async Task<HeldVolume[]> ReportOfAsync(SnapshotNode node)
    {
        VolumeHoldings holdings = await new VolumeInventory(node.Store, node.Snapshots).ListAsync(None);
        NodeDescription description = holdings.AddTo(new NodeDescription());
        Assert.True(description is { IdentifiesVolumes: true, Inventory.IsIncomplete: false });
        return [.. description.Inventory.Volumes];
    }

    private static async Task AssertWaitsAsync(SnapshotNode node, VolumeIdentity expected, string reason)
    {
        RuntimeException refusal = await Assert.ThrowsAsync<RuntimeException>(() => MountAsync(node, expected));
        Assert.True(refusal.IsTemporary);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static Task<string> MountAsync(SnapshotNode node, VolumeIdentity? expected, long pendingGeneration = 0)
    {
        VolumeUse use = new(Db, "/data", IsReadOnly: false, Copies: false)
        {
            Expected = expected is { } identity
                ? new ExpectedVolume(Db, identity) { PendingGeneration = pendingGeneration }
                : null,
        };
        return node.Store.EnsureAsync(use, new OverlayMount("", []), "", None);
    }
}

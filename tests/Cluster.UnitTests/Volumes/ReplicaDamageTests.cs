using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Volumes;
using Cluster.Volumes.Snapshots;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>A disk damages the snapshots of a replicated volume. As root, the nodes have pools with reflinks.</summary>
public sealed class ReplicaDamageTests : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    /// <summary>The table is shared by reflinks, the log is copied by its block hashes, and the note is compared.</summary>
    private const string Files = """
        seq 9999999 | head -c 17000001 >table; seq 999999 | head -c 2000000 >log; echo good-data >note
        """;

    private const string Writes = """
        for file in table log; do echo $RANDOM | dd of=$file bs=1 seek=100 conv=notrunc status=none; done
        """;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly VolumeId Id = new(7);

    private readonly SnapshotNode _primary = new(usesImage: true);
    private readonly SnapshotNode _replica = new(usesImage: true);
    private int _round;

    private string Newest => new CopyStamp(1, _round).NameFor(Id);

    public async Task InitializeAsync()
    {
        await _primary.Snapshots.PrepareAsync("db", None);
        _primary.Run(Files);
        await ReplicateAsync();
    }

    public Task DisposeAsync()
    {
        _primary.Dispose();
        _replica.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_damaged_replica_is_not_restored_until_it_is_fetched_again()
    {
        foreach (Damage damage in Enum.GetValues<Damage>())
        {
            _replica.Inflict(damage, Newest, "log");

            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(RestoreOnReplicaAsync);
            Assert.Contains("snapshot", error.Message, StringComparison.Ordinal);
            Assert.Contains("is damaged", error.Message, StringComparison.Ordinal);
            Assert.False(_replica.Store.Has("db"));
            Assert.True(Assert.Single(await _replica.Snapshots.ListAsync(None)).IsDamaged);

            Assert.False((await _replica.FetchAsync(_primary, Newest)).IsDamaged);
            await AssertReplicaIsExactAsync();
        }
    }

    [Fact]
    public async Task Verify_reports_and_repairs_each_kind_of_damage()
    {
        foreach (Damage damage in Enum.GetValues<Damage>())
        {
            _replica.Inflict(damage, Newest, "table");

            Assert.Equal(SnapshotCondition.Damaged, (await VerifyReplicaAsync(repairs: false)).Condition);
            Assert.Equal(SnapshotCondition.Repaired, (await VerifyReplicaAsync(repairs: true)).Condition);
            Assert.Equal(SnapshotCondition.Sound, (await VerifyReplicaAsync(repairs: false)).Condition);
        }

        await AssertReplicaIsExactAsync();
    }

    [Fact]
    public async Task Later_rounds_keep_damage_detectable_and_a_move_fetches_only_the_damaged_part()
    {
        _replica.Inflict(Damage.FlippedByte, Newest, "table");
        for (int round = 0; round < 2; round++)
        {
            _primary.Run(Writes);
            await ReplicateAsync();
            Assert.InRange(_replica.Fetched, 1, 200_000);
        }

        SnapshotVerdict verdict = await VerifyReplicaAsync(repairs: false);
        Assert.Equal("file /table does not match its checksum", verdict.Detail);

        _replica.Snapshots.SetMoving("db", true);
        await ReplicateAsync();
        Assert.Equal(MiB, _replica.Fetched);
        await AssertReplicaIsExactAsync();
    }

    [Fact]
    public async Task A_check_counts_only_for_the_move_that_made_it()
    {
        _replica.Snapshots.SetMoving("db", true);
        await ReplicateAsync();
        _replica.Snapshots.SetMoving("db", false);
        _replica.Inflict(Damage.FlippedByte, Newest, "note");

        await Assert.ThrowsAsync<RuntimeException>(RestoreOnReplicaAsync);
    }

    [Fact]
    public async Task The_next_round_repairs_missing_files_damaged_manifests_and_what_a_scrub_finds()
    {
        foreach (Damage damage in Enum.GetValues<Damage>())
        {
            _replica.Inflict(damage, Newest, "log");
            if (damage == Damage.FlippedByte)
            {
                await _replica.Snapshots.ScrubAsync(None);
            }

            _primary.Run(Writes);
            await ReplicateAsync();
            await AssertReplicaIsExactAsync();
        }
    }

    [Fact]
    public async Task A_volume_is_not_given_up_for_a_snapshot_that_reuses_damaged_content()
    {
        foreach (Damage damage in Enum.GetValues<Damage>())
        {
            _primary.Inflict(damage, Newest, "log");
            _primary.Run(Writes);
            string picture = _primary.Picture();

            _round++;
            await _primary.Snapshots.RetireAsync("db", Newest, None);
            await _primary.Snapshots.RestoreAsync("db", Newest, null, None);
            Assert.Equal(picture, _primary.Picture());
        }
    }

    [Fact]
    public async Task A_damaged_snapshot_of_the_primary_does_not_spread_and_the_next_one_is_sound()
    {
        await _replica.Snapshots.RemoveAsync("db", Newest, None);
        _primary.Inflict(Damage.FlippedByte, Newest, "log");

        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() =>
            _replica.FetchAsync(_primary, Newest)
        );
        Assert.Contains("file /log does not match its checksum", error.Message, StringComparison.Ordinal);
        Assert.Empty(await _replica.Snapshots.ListAsync(None));

        await ReplicateAsync();
        await AssertReplicaIsExactAsync();
    }

    [Fact]
    public async Task Verify_repairs_the_primary_from_those_files_of_the_volume_that_are_unchanged()
    {
        VolumeVerification request = new("db") { Id = Id, Repairs = true };
        _primary.Inflict(Damage.FlippedByte, Newest, "table");
        _primary.Inflict(Damage.Missing, Newest, "note");
        Assert.Equal(
            SnapshotCondition.Repaired,
            Assert.Single(await _primary.Snapshots.VerifyAsync(request, None)).Condition
        );

        _primary.Inflict(Damage.FlippedByte, Newest, "log");
        _primary.Run(Writes);
        SnapshotVerdict verdict = Assert.Single(await _primary.Snapshots.VerifyAsync(request, None));
        Assert.Equal(SnapshotCondition.Damaged, verdict.Condition);
        Assert.StartsWith("file /log does not match its checksum; the next", verdict.Detail, StringComparison.Ordinal);

        await ReplicateAsync();
        await AssertReplicaIsExactAsync();
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("accept")]
    [InlineData("move")]
    public async Task A_replica_keeps_its_data_before_it_gets_the_damage_of_the_primarys_disk(string cause)
    {
        string intact = _primary.Picture();

        // The live file and the snapshot share the bad block.
        _primary.Inflict(Damage.FlippedByte, Newest, "log");
        _primary.Run("printf X | dd of=log bs=1 seek=1000000 conv=notrunc status=none");
        _primary.Snapshots.SetMoving("db", cause == "move");
        if (cause == "verify")
        {
            await _primary.Snapshots.VerifyAsync(new("db") { Id = Id, Repairs = true }, None);
        }
        else if (cause == "accept")
        {
            await _primary.Snapshots.AcceptDamageAsync("db", Newest, None);
            await _replica.Snapshots.VerifyAsync(
                new("db")
                {
                    Id = Id,
                    Primary = new NodeId(1),
                    Repairs = true,
                },
                None
            );
        }

        // A slow replica skips the first of these rounds.
        _round++;
        await _primary.Snapshots.TakeAsync("db", Newest, None);
        await ReplicateAsync();
        await ReplicateAsync();

        VolumeSnapshot kept = Assert.Single(await _replica.Snapshots.ListAsync(None), static one =>
            !VolumeSnapshotNames.IsCopy(one.Name)
        );
        await _replica.Snapshots.RestoreAsNewAsync("db", kept.Name, "found", None);
        Assert.Equal(intact, _replica.Picture("found"));
        await _replica.Snapshots.RestoreAsNewAsync("db", Newest, "current", None);
        Assert.Equal(_primary.Picture(), _replica.Picture("current"));
        Assert.Empty(_replica.Store.SettingsOf("current").Labels.Items);
    }

    [Fact]
    public async Task A_replica_of_an_older_primary_makes_its_own_checksums()
    {
        _primary.SendsOldFormat = true;
        await _replica.Snapshots.RemoveAsync("db", Newest, None);
        await ReplicateAsync();
        _replica.Inflict(Damage.FlippedByte, Newest, "log");
        _primary.Run(Writes);
        await ReplicateAsync();
        Assert.InRange(_replica.Fetched, 1, 200_000);
        await Assert.ThrowsAsync<RuntimeException>(RestoreOnReplicaAsync);

        await ReplicateAsync();
        await AssertReplicaIsExactAsync();
    }

    [Fact]
    public async Task The_first_round_after_an_upgrade_repairs_older_damage()
    {
        foreach (SnapshotNode node in (SnapshotNode[])[_primary, _replica])
        {
            node.RemoveChecksums(Newest);
            node.Restart();
        }

        _replica.Inflict(Damage.FlippedByte, Newest, "note");
        _replica.Inflict(Damage.FlippedByte, Newest, "table");
        await ReplicateAsync();

        await AssertReplicaIsExactAsync();
    }

    [Fact]
    public async Task An_older_version_reads_a_stored_manifest()
    {
        byte[] stored = await File.ReadAllBytesAsync(Path.Combine(_replica.Pool.Snapshots, "db", Newest));
        using BinaryReader reader = new(new MemoryStream(stored));

        Assert.Equal(["log", "note", "table"], Manifest.Read(reader).Files.Select(static file => file.Name));
    }

    private async Task ReplicateAsync()
    {
        string former = Newest;
        _round++;
        await _primary.Snapshots.TakeAsync("db", Newest, None);
        await _replica.FetchAsync(_primary, Newest);
        await _primary.Snapshots.RemoveAsync("db", former, None);
        await _replica.Snapshots.RemoveAsync("db", former, None);
    }

    private Task RestoreOnReplicaAsync() => _replica.Snapshots.RestoreAsync("db", Newest, null, None);

    private async Task AssertReplicaIsExactAsync()
    {
        await RestoreOnReplicaAsync();
        Assert.Equal(_primary.Picture(), _replica.Picture());
        await _replica.Snapshots.RetireAsync("db", null, None);
    }

    private async Task<SnapshotVerdict> VerifyReplicaAsync(bool repairs)
    {
        VolumeVerification request = new("db")
        {
            Id = Id,
            Primary = new NodeId(1),
            Repairs = repairs,
        };
        return Assert.Single(await _replica.Snapshots.VerifyAsync(request, None));
    }
}

using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>Which cluster backup is restored, and which expire. The tags are a stored format.</summary>
public sealed class BackupCatalogTests
{
    private const string Own = "own";
    private const ulong Original = 1;
    private const ulong Restored = 1_800_000_000;

    private static readonly DateTimeOffset Monday = new(2027, 3, 1, 3, 0, 0, TimeSpan.Zero);

    private readonly List<VolumeBackup> _snapshots = [];

    private BackupCatalog Catalog => new(_snapshots);

    [Fact]
    public void Chooses_the_newest_complete_backup()
    {
        Add("a", day: 0);
        Add("b", day: 1);
        Add("c", day: 2);
        Add("d", day: 3, errors: 1);
        Add("e", day: 4, errors: null);
        _snapshots.RemoveAll(snapshot => snapshot.Id == "c-data");

        Assert.Equal(
            ["complete", "complete", "damaged", "failed", "unfinished"],
            Catalog.Backups.Select(one => one.Status)
        );
        Assert.Equal("b", Catalog.Choose(null).Id);
        Assert.Equal("d", Catalog.Choose("d").Id);
    }

    [Fact]
    public void A_drill_takes_a_damaged_backup_and_warns_of_its_age_and_of_newer_ones()
    {
        Add("a", day: 0);
        Add("b", day: 1);
        Add("c", day: 2, errors: 1);
        Add("d", day: 3, cluster: "other");
        _snapshots.RemoveAll(snapshot => snapshot.Id == "b-data");
        BackupCatalog catalog = Catalog;

        ClusterBackup chosen = DrillSource.Choose(catalog, Own, Original, id: null);

        Assert.Equal("b", chosen.Id);
        Assert.Equal(
            ["there is a newer backup, c (failed)", "the backup is 3 days old"],
            DrillSource.FindWarnings(catalog, chosen, new(), Monday.AddDays(4))
        );
    }

    [Fact]
    public void Does_not_choose_between_clusters()
    {
        Add("a", day: 0);
        Add("b", day: 1, cluster: "other");

        Assert.Contains(
            "--backup",
            Assert.Throws<CliException>(() => Catalog.Choose(null)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Keeps_the_newest_backup_of_each_period()
    {
        for (int day = 0; day < 17; day++)
        {
            Add($"{day}", day);
        }

        Expire("daily=2,weekly=3");

        Assert.Equal(["6", "13", "15", "16"], Catalog.Backups.Select(one => one.Id));
        Assert.Equal(4 * 3, _snapshots.Count);
    }

    [Fact]
    public void Failed_runs_do_not_expire_the_last_complete_backup()
    {
        Add("good", day: 0);
        Add("bad", day: 1, errors: 1);
        Add("cut", day: 2, errors: null);

        Expire("last=1");

        Assert.Equal("good", Catalog.Choose(null).Id);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(null)]
    public void A_volume_keeps_its_backups_when_it_is_replaced_or_gone(int? successor)
    {
        Add("a", day: 0);
        Add("b", day: 1);
        for (int day = 2; day < 6; day++)
        {
            Add($"{day}", day, volumeId: successor);
        }

        Expire("daily=2");

        Assert.Equal(["4", "5"], Catalog.Backups.Select(one => one.Id));
        Assert.Equal(["a-data", "b-data"], _snapshots.Where(one => one.About.Identity.Id == 1).Select(one => one.Id));
    }

    [Fact]
    public void Expires_nothing_of_others()
    {
        Add("theirs", day: 0, cluster: "other");
        _snapshots.Add(new VolumeBackup("single", "data", Monday, ["series=volume", .. TagsOf(1)]));
        Add("a", day: 1);
        Add("b", day: 2);

        IEnumerable<string> expired = Catalog
            .FindExpired(Own, Original, RetentionPolicy.Parse("last=1"))
            .Select(one => one.Id);

        Assert.Equal(["a-data", "a-record", "a-state"], expired.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_rehearsal_and_its_original_expire_only_their_own_backups()
    {
        AddRehearsal();

        Expire("last=1", Restored);

        Assert.Equal(["a", "b", "rehearsal-2"], Catalog.Backups.Select(one => one.Id));

        Expire("last=1", Original);

        Assert.Equal(["b-data", "rehearsal-2-data"], _snapshots.Where(one => one.IsOfVolume).Select(one => one.Id));
        Assert.All(Catalog.Backups, one => Assert.True(one.IsComplete));
    }

    [Fact]
    public void Neither_a_restore_nor_a_drill_takes_a_rehearsal_for_the_original()
    {
        AddRehearsal();

        Assert.Equal("b", DrillSource.Choose(Catalog, Own, Original, id: null).Id);
        Assert.Contains(
            "the original one has made backup b, and one that was restored from it, as in a rehearsal, has made rehearsal-2",
            Assert.Throws<CliException>(() => Catalog.Choose(null)).Message,
            StringComparison.Ordinal
        );

        Add("c", day: 4, incarnation: Original);
        Add("d", day: 5, incarnation: Original);

        Assert.Equal("d", Catalog.Choose(null).Id);
    }

    [Fact]
    public void A_restored_cluster_takes_over_the_backups_of_the_lost_one()
    {
        Add("released", day: 0);
        Add("lost", day: 1, incarnation: Original);

        Assert.Equal("lost", DrillSource.Choose(Catalog, Own, Restored, id: null).Id);

        Add("new", day: 2, incarnation: Restored);

        Assert.Equal("new", Catalog.Choose(null).Id);
        Assert.Empty(Catalog.FindExpired(Own, Restored, RetentionPolicy.Parse("last=1")));

        Add("next", day: 3, incarnation: Restored);
        Expire("last=1", Restored);

        Assert.Equal(["next"], Catalog.Backups.Select(one => one.Id));
    }

    [Fact]
    public void A_volume_that_a_run_lacks_comes_from_an_earlier_backup_of_its_id()
    {
        Add("a", day: 0);
        Add("namesake", day: 1, volumeId: 2);
        Add("failed", day: 2, errors: 1, volumeId: null);
        Add("later", day: 3);
        SavedVolume missing = new("data", "node", "w1", new VolumeIdentity(1, 0).IdText, ["db"]);

        Assert.Equal("a-data", Catalog.FindSnapshot(Catalog.Choose("failed"), missing)?.Id);
        Assert.Null(Catalog.FindSnapshot(Catalog.Choose("failed"), missing with { Id = "" }));
    }

    [Fact]
    public void Reads_the_first_format_of_records()
    {
        BackupRecord record = BackupRecord.Parse(
            """
            {"Format": 1, "Images": [{"Name": "web:1", "Digest": "sha256:0"}], "Errors": [],
             "Volumes": [{"Name": "data", "NodeId": "n", "Node": "w1", "Id": "i", "Services": ["db"], "Snapshot": "s"}]}
            """u8,
            "a"
        );

        Assert.Equal("s", BackupRecord.Parse(record.ToJson(), "a").Volumes[0].Snapshot);
        Assert.Throws<CliException>(() => BackupRecord.Parse((record with { Format = 2 }).ToJson(), "a"));
        Assert.Throws<CliException>(() => BackupRecord.Parse("{}"u8, "a"));
    }

    private static IEnumerable<string> TagsOf(int volumeId) =>
        new BackupTags(new VolumeIdentity((UInt128)volumeId, 1), 10, Cluster.Model.Specs.Labels.Empty).Format();

    private void Expire(string policy, ulong incarnation = Original)
    {
        IReadOnlyList<VolumeBackup> expired = Catalog.FindExpired(Own, incarnation, RetentionPolicy.Parse(policy));
        _snapshots.RemoveAll(expired.Contains);
    }

    private void AddRehearsal()
    {
        Add("a", day: 0, incarnation: Original);
        Add("rehearsal-1", day: 1, incarnation: Restored);
        Add("b", day: 2, incarnation: Original);
        Add("rehearsal-2", day: 3, incarnation: Restored);
    }

    /// <summary>Adds a run. Without a number of errors it has no record, and without a volume id no volume.</summary>
    private void Add(
        string id,
        int day,
        int? errors = 0,
        int? volumeId = 1,
        string cluster = Own,
        ulong? incarnation = null
    )
    {
        DateTimeOffset time = Monday.AddDays(day);
        string[] tags = [$"backup={id}", $"cluster={cluster}"];
        string[] state = incarnation is null
            ? ["file=cluster.backup"]
            : ["file=cluster.backup", $"incarnation={incarnation}"];
        _snapshots.Add(new($"{id}-state", "(cluster)", time, [.. tags, .. state]) { IsOfVolume = false });
        if (volumeId is { } volume)
        {
            _snapshots.Add(
                new($"{id}-data", "data", time.AddMinutes(1), [.. tags, "series=cluster", .. TagsOf(volume)])
            );
        }

        if (errors is not null)
        {
            string[] result = ["file=backup.json", $"errors={errors}", $"snapshots={(volumeId is null ? 1 : 2)}"];
            _snapshots.Add(
                new($"{id}-record", "(cluster)", time.AddMinutes(2), [.. tags, .. result]) { IsOfVolume = false }
            );
        }
    }
}

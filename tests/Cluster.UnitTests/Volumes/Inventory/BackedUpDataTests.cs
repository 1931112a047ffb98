using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Volumes;
using Cluster.Control.Api;
using Cluster.Control.Problems;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>What backups, restores and drills make of the inventory.</summary>
public sealed class BackedUpDataTests
{
    private const string Site = """
        services:
          php: {image: "postgres:15", volumes: ["/srv/site:/www"]}
          cron: {image: app:1, volumes: ["/srv/site/uploads:/uploads"]}
          web: {image: app:1, volumes: ["/srv/site/public:/www:ro"]}
        """;

    private static readonly BackupScope All = new("s3:backups", HasAllData: true);

    private readonly DataScene _scene = new();
    private readonly DataOperations _commands;

    public BackedUpDataTests()
    {
        _scene.AddNode("a");
        _commands = new DataOperations(_scene);
    }

    [Fact]
    public void Saves_a_nested_path_once()
    {
        _scene.Deploy(Site);
        SavedState state = _commands.Save();

        SavedVolume[] saved = _commands.Select(state, All);

        Assert.Equal(
            ["bind mount /srv/site: prod_cron prod_php", "anonymous volume prod_php.1:/image: prod_php"],
            saved.Select(one => $"{one.Label}: {string.Join(' ', one.Services)}")
        );
        Assert.Empty(state.FindOmissions(saved));
    }

    [Fact]
    public void Saves_a_source_that_is_named_like_a_socket_if_its_node_has_files_there()
    {
        _scene.Deploy("services: {db: {image: app:1, volumes: ['/srv/shop.sock:/data']}}");
        _scene.Write(_scene.Running("prod_db")[0], "/data", "rows");
        _scene.Settle();

        SavedVolume saved = Assert.Single(_commands.Select(_commands.Save(), All));

        Assert.Equal("bind mount /srv/shop.sock", saved.Label);
    }

    [Fact]
    public void Leaves_out_the_repository_and_says_so()
    {
        _scene.Deploy(Site);

        Omission omission = Assert.Single(
            new BackupScope("/srv/site/backups", HasAllData: true).FindOmissions(_commands.Save().Data)
        );

        Assert.Equal(
            "/www of service prod_php is a bind mount: it overlaps the repository's directory",
            omission.ToString()
        );
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(BackupScope.AllData, 0)]
    public void A_schedule_that_leaves_out_data_is_a_problem(string data, int problems)
    {
        _scene.Deploy(Site);
        Labels labels = Labels.Empty.With(BackupLabels.Schedule, "true").With(BackupScope.Label, data);
        _scene.Control.AddService("cluster-backup", 0, spec => spec with { Labels = labels });

        ProblemPass pass = new ProblemLoop(_scene.Control.State).Run(
            _scene.Control.State,
            _scene.Control.Now,
            _scene.Control.Now
        );

        Assert.Equal(problems, pass.Problems.Count(problem => problem.Kind == ProblemKinds.BackupIncomplete));
    }

    [Fact]
    public void A_drill_mounts_the_saved_data_instead_of_the_paths_of_production()
    {
        _scene.Deploy(Site);
        SavedState state = _commands.Save();
        DrillMounts mounts = new(state, _commands.Select(state, All));

        Mount[] converted =
        [
            .. state
                .Services.OrderBy(one => one.Spec.Name, StringComparer.Ordinal)
                .SelectMany(one => mounts.Convert(one).Spec.Container.Mounts),
        ];

        Assert.Equal(
            ["/uploads uploads", "/www ", "/image ", "/www public"],
            converted.Select(mount => $"{mount.Target} {mount.Subpath}")
        );
        Assert.Equal(
            mounts.Volumes.Select(volume => volume.Name).ToHashSet(),
            converted.Select(mount => mount.Source.Replace("{{.Task.Slot}}", "1", StringComparison.Ordinal)).ToHashSet()
        );
    }

    [Theory]
    [InlineData(new[] { 5, 0 }, true)]
    [InlineData(new[] { 5, 0, 0 }, true)]
    [InlineData(new[] { 5, 0, 0, 0, 0 }, false)]
    [InlineData(new[] { 0, 0 }, false)]
    [InlineData(new[] { 5, 1 }, false)]
    public void A_drill_suspects_a_volume_that_has_recently_become_empty(int[] sizesEveryThirdDay, bool isSuspect)
    {
        BackupCatalog catalog = new([.. sizesEveryThirdDay.SelectMany(SnapshotsOf)]);

        Assert.Equal(
            isSuspect,
            DrillSource.FindEarlierData(catalog, catalog.Backups[^1], catalog.Snapshots[^1]) is not null
        );

        static VolumeBackup[] SnapshotsOf(int size, int run)
        {
            DateTimeOffset time = DateTimeOffset.UnixEpoch.AddDays(3 * run);
            string id = $"{ClusterBackup.IdTag}{run}";
            return
            [
                new($"state{run}", BackupCatalog.Host, time, [id, ClusterBackup.TagOfFile(ClusterBackup.StateFile)]),
                new($"data{run}", "data", time, [id, $"size={size}", $"{ClusterBackup.PlaceTag}data"]),
            ];
        }
    }

    [Fact]
    public void Reads_the_record_of_an_earlier_version()
    {
        BackupRecord record = BackupRecord.Parse(
            """{"Format":1,"Volumes":[{"Name":"db","NodeId":"1","Node":"a","Id":"","Services":["db"],"Snapshot":"s"}],"Images":[],"Errors":[]}"""u8,
            "old"
        );

        Assert.Equal("volume db", Assert.Single(BackupRecord.Parse(record.ToJson(), "again").Volumes).Label);
    }

    [Fact]
    public void A_volume_that_is_named_after_its_node_gets_the_name_of_the_new_one()
    {
        _scene.Deploy(
            "services: {db: {image: app:1, volumes: ['own:/data']}}\nvolumes: {own: {name: 'pn-{{.Node.Hostname}}'}}"
        );
        _scene.Write(_scene.Running("prod_db")[0], "/data", "rows");

        _commands.Restore(All, "x");

        Assert.Equal("rows", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/data"));
    }

    [Fact]
    public void A_restore_starts_a_service_with_the_restart_condition_none()
    {
        _scene.Deploy("services: {db: {image: app:1, deploy: {restart_policy: {condition: none}}}}");

        _commands.Restore(All, "x");

        Assert.Equal("x", _scene.Control.State.GetNode(Assert.Single(_scene.Running("prod_db")).NodeId)!.Name);
    }

    [Fact]
    public void Earlier_revisions_name_the_new_nodes_after_a_restore()
    {
        _scene.Deploy("services: {db: {image: app:1, deploy: {placement: {constraints: [node.hostname==a]}}}}");
        _scene.Deploy("services: {db: {image: app:2, deploy: {placement: {constraints: [node.hostname==a]}}}}");

        _commands.Restore(All, "x");

        ServiceSpec[] earlier =
        [
            _scene.Control.State.FindServiceByName("prod_db")!.PreviousSpec!,
            .. _scene.Control.State.Revisions.SelectMany(revision => revision.Services),
        ];
        Assert.Contains(earlier, spec => spec.Container.Image == "app:1");
        Assert.All(earlier, spec => Assert.Equal(["node.hostname==x"], spec.Placement.Constraints));
    }

    [Fact]
    public void Giving_up_a_directory_that_no_backup_has_keeps_the_restored_volume()
    {
        _scene.Deploy("services: {db: {image: app:1, volumes: ['/srv/db:/data', 'rows:/rows']}}\nvolumes: {rows: {}}");
        _scene.Write(_scene.Running("prod_db")[0], "/rows", "rows");
        _commands.Restore(All with { HasAllData = false }, "x", "y");
        Assert.Contains(
            "had its data in directory /srv/db",
            _scene.Current("prod_db")[0].Status.Error,
            StringComparison.Ordinal
        );

        ServiceRecord service = _scene.Control.State.FindServiceByName("prod_db")!;
        _scene.Control.Do(tx =>
            ServiceCommands.Update(tx, service.Id, service.Meta.Version, service.Spec, releasesVolumes: true)
        );

        Assert.False(_scene.Control.State.GetVolumeClaim(new("prod_db", 1, "prod_rows"))!.NodeId.IsNone);
        _scene.Settle();
        Assert.Equal("rows", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/rows"));
    }

    [Fact]
    public void A_plan_names_the_service_whose_directory_another_would_take()
    {
        _scene.AddNode("b");
        _scene.Deploy(
            """
            services:
              one: {image: app:1, volumes: ["/srv/same:/same"], deploy: {placement: {constraints: [node.hostname==a]}}}
              two: {image: app:1, volumes: ["/srv/same:/same"], deploy: {placement: {constraints: [node.hostname==b]}}}
            """
        );
        SavedState state = _commands.Save();

        Cluster.Backups.Restoring.RestorePlan plan = new(
            state,
            _commands.Select(state, All),
            [state.Nodes[0]],
            new("backup"),
            state.Services
        );

        Assert.Equal("prod_two", Assert.Single(plan.Obstacles).Key);
    }

    [Fact]
    public void A_directory_that_was_saved_empty_does_not_hold_its_service_back()
    {
        _scene.Deploy("services: {db: {image: app:1, volumes: ['/srv/db:/data']}}");

        _commands.Restore(All, "x", "y");

        Assert.Single(_scene.Running("prod_db"));
    }
}

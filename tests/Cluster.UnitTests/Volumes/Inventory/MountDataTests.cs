using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>Where tasks with bind mounts and shared volumes run, and what the data key allows.</summary>
public sealed class MountDataTests
{
    private const string Bound = "services: {db: {image: app:1, volumes: ['/srv/db:/data']}}";

    private readonly DataScene _scene = new();
    private readonly NodeId _first;
    private readonly NodeId _second;

    public MountDataTests()
    {
        _first = _scene.AddNode("a");
        _second = _scene.AddNode("b");
    }

    [Fact]
    public void A_task_waits_for_its_directory_until_the_user_has_moved_it()
    {
        DeployBound();

        Drain(_first);

        string reason = Assert.Single(_scene.Current("prod_db")).Status.Error;
        Assert.Contains("has its data in directory /srv/db", reason, StringComparison.Ordinal);
        Assert.Contains("--release-volumes prod_db", reason, StringComparison.Ordinal);
        Assert.DoesNotContain((_second, "/srv/db"), _scene.Disks.Keys);

        _scene.Put(_second, "/srv/db", "rows");
        _scene.Settle();

        Assert.Equal("rows", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/data"));
    }

    [Fact]
    public void An_adopted_directory_is_not_replaced_by_its_old_copy()
    {
        DeployBound();
        _scene.Deploy(Bound.Replace("app:1", "app:1, deploy: {replicas: 0}", StringComparison.Ordinal));
        _scene.Put(_second, "/srv/db", "newer rows");
        _scene.Control.Do(tx => VolumeAdoption.Adopt(tx, "/srv/db", _second, ""));
        _scene.Deploy(Bound);
        Assert.Equal("newer rows", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/data"));

        Drain(_second);

        Assert.Empty(_scene.Running("prod_db"));
    }

    [Fact]
    public void A_directory_that_has_vanished_is_not_created_again()
    {
        DeployBound();
        _scene.Disks.Remove((_first, "/srv/db"));

        _scene.Deploy(Bound.Replace("app:1", "app:2", StringComparison.Ordinal));

        Assert.Empty(_scene.Running("prod_db"));
        Assert.Empty(_scene.Disks);
    }

    [Fact]
    public void Warns_that_one_volume_takes_over_one_of_several()
    {
        const string Plain =
            "services: {db: {image: 'postgres:15', deploy: {replicas: 2}}}\nvolumes: {rows: {x-cluster-data: shared}}";
        _scene.Deploy(Plain);

        IReadOnlyList<string> warnings = _scene.Deploy(
            Plain.Replace("deploy:", "volumes: ['rows:/image'], deploy:", StringComparison.Ordinal)
        );

        Assert.Contains("takes over only one", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_release_starts_the_task_without_its_directory()
    {
        DeployBound();
        Drain(_first);

        ServiceRecord service = _scene.Control.State.FindServiceByName("prod_db")!;
        _scene.Control.Do(tx =>
            ServiceCommands.Update(tx, service.Id, service.Meta.Version, service.Spec, releasesVolumes: true)
        );
        _scene.Settle();

        Assert.Equal(_second, Assert.Single(_scene.Running("prod_db")).NodeId);
    }

    [Fact]
    public void A_task_does_not_take_the_directory_of_another_service()
    {
        DeployBound();
        _scene.Deploy("services: {db: {image: app:1, volumes: ['/srv/db:/data']}}", "other");
        TaskRecord other = Assert.Single(_scene.Running("other_db"));
        Assert.Equal(_second, other.NodeId);
        _scene.Write(other, "/data", "other rows");

        Drain(_first);

        Assert.Empty(_scene.Running("prod_db"));
    }

    [Fact]
    public void Exclusive_data_moves_only_by_adoption()
    {
        DeployBound(
            "services: {db: {image: app:1, volumes: [{type: bind, source: /srv/db, target: /data, x-cluster-data: exclusive}]}}"
        );
        Assert.Contains("has nothing at /srv/db", _scene.Control.Refuses(Adopt).Message, StringComparison.Ordinal);
        _scene.Put(_second, "/srv/db", "copy");
        Assert.Contains("still uses /srv/db on a", _scene.Control.Refuses(Adopt).Message, StringComparison.Ordinal);

        Drain(_first);
        Assert.Empty(_scene.Running("prod_db"));

        Assert.Equal(["prod_db"], _scene.Control.Do(Adopt));
        _scene.Settle();
        Assert.Equal("copy", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/data"));

        Cluster.Model.Result<IReadOnlyList<string>> Adopt(Cluster.Store.WorkingTransaction tx) =>
            VolumeAdoption.Adopt(tx, "/srv/db", _second, "");
    }

    [Theory]
    [InlineData("'/srv/db:/data:ro'")]
    [InlineData("'/var/log/app:/data'")]
    [InlineData("{type: bind, source: /srv/db, target: /data, x-cluster-data: scratch}")]
    [InlineData("{type: volume, source: cache, target: /data, x-cluster-data: scratch}")]
    public void What_is_no_data_holds_no_task(string mount)
    {
        DeployBound($"services: {{db: {{image: app:1, volumes: [{mount}]}}}}\nvolumes: {{cache: {{}}}}");
        Assert.Empty(_scene.Control.State.DataOf([.. _scene.Control.State.Services]).Places);

        Drain(_first);

        Assert.Equal(_second, Assert.Single(_scene.Running("prod_db")).NodeId);
    }

    [Fact]
    public void New_replicas_join_the_shared_volume()
    {
        static string Site(int replicas) =>
            $"services: {{web: {{image: app:1, volumes: ['uploads:/up'], deploy: {{replicas: {replicas}}}}}}}\n"
            + "volumes: {uploads: {x-cluster-data: shared}}";
        Assert.Empty(_scene.Deploy(Site(2)));
        _scene.Write(_scene.Running("prod_web")[0], "/up", "photo");

        _scene.Deploy(Site(4));

        Assert.Equal(
            ["photo", "photo", "photo", "photo"],
            _scene.Running("prod_web").Select(task => _scene.Read(task, "/up"))
        );
    }

    [Fact]
    public void Start_first_warns_of_two_writers()
    {
        IReadOnlyList<string> warnings = _scene.Deploy(
            "services: {db: {image: app:1, volumes: ['rows:/data'], deploy: {update_config: {order: start-first}}}}\nvolumes: {rows: {}}"
        );

        Assert.Contains("two tasks write to volume prod_rows", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("src=rows,dst=/data,data=exclusive", 1, true, "use stop-first")]
    [InlineData("src=rows,dst=/data,data=exclusive", 2, false, "several tasks would write to rows")]
    [InlineData("dst=/data,data=shared", 2, false, "each task gets a new one")]
    [InlineData("type=tmpfs,dst=/data,data=scratch", 1, false, "for volumes and bind mounts")]
    public void Refuses_a_promise_that_the_service_cannot_keep(
        string mount,
        int replicas,
        bool startsFirst,
        string reason
    )
    {
        ServiceSpec spec = new()
        {
            Name = "db",
            Replicas = replicas,
            Container = new() { Image = "app:1", Mounts = [MountSyntax.Parse(mount).Value] },
        };
        spec = spec with
        {
            Update = spec.Update with { Order = startsFirst ? UpdateOrder.StartFirst : UpdateOrder.StopFirst },
        };

        Assert.Contains(reason, ServiceSpecValidator.Validate(spec)?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Warns_of_a_second_service_on_exclusive_data()
    {
        IReadOnlyList<string> warnings = _scene.Deploy(
            """
            services:
              db: {image: app:1, volumes: ["rows:/data"]}
              repair: {image: app:1, volumes: ["rows:/data"]}
              report: {image: app:1, volumes: ["rows:/data:ro"]}
            volumes: {rows: {x-cluster-data: exclusive}}
            """
        );

        Assert.StartsWith(
            "services prod_db and prod_repair both write",
            Assert.Single(warnings),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_clone_gets_an_empty_volume_for_a_scratch_directory()
    {
        _scene.Deploy(
            "services: {db: {image: app:1, volumes: [{type: bind, source: /srv/db, target: /data, x-cluster-data: scratch}]}}"
        );

        new DataOperations(_scene).Clone();

        Assert.StartsWith(
            "task-",
            _scene.PlacesOf(Assert.Single(_scene.Running("try_db")))["/data"],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Names_the_allowed_values_of_the_key() =>
        Assert.Contains(
            "data: 'yes' is not allowed: exclusive, shared or scratch",
            MountSyntax.Parse("src=a,dst=/a,data=yes").Error?.Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Finds_a_volume_among_two_thousand()
    {
        foreach (int number in Enumerable.Range(0, 2000))
        {
            _scene.Disks[(_second, $"a{number}")] = "";
        }

        _scene.Put(_second, "prod_rows", "rows");
        _scene.Deploy(
            "services: {ballast: {image: app:1, deploy: {replicas: 6, placement: {constraints: [node.hostname==b]}}}}",
            "other"
        );

        _scene.Deploy("services: {db: {image: app:1, volumes: ['rows:/data']}}\nvolumes: {rows: {}}");

        Assert.Equal("rows", _scene.Read(Assert.Single(_scene.Running("prod_db")), "/data"));
        NodeDescription stored = _scene.Control.State.GetNode(_second)!.Description;
        Assert.Equal(
            stored.Inventory,
            Cluster.Api.Codec.NodeCodec.ToModel(Cluster.Api.Codec.NodeCodec.ToProto(stored)).Inventory
        );
    }

    private void DeployBound(string file = Bound)
    {
        _scene.Deploy(file);
        TaskRecord task = Assert.Single(_scene.Running("prod_db"));
        Assert.Equal(_first, task.NodeId);
        _scene.Write(task, "/data", "rows");
    }

    private void Drain(NodeId node)
    {
        _scene.Control.Drain(node);
        _scene.Settle();
    }
}

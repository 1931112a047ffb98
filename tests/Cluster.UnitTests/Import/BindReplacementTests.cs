using System.Text.Json.Nodes;
using Cluster.Import.Planning;
using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Xunit;
using static Cluster.UnitTests.Import.ImportScene;

namespace Cluster.UnitTests.Import;

/// <summary>What the plan makes of bind mounts when the cluster is on other machines.</summary>
public sealed class BindReplacementTests
{
    private readonly ImportScene _scene = new();

    public BindReplacementTests()
    {
        _scene.Mounts.Clear();
        _scene.Map["a"] = "m1";
        _scene.Map["b"] = "w1";
    }

    [Fact]
    public void A_directory_and_the_paths_in_it_become_one_volume()
    {
        Bind("/data", Folder(B, "/srv/db"));
        Bind("/wal", Folder(B, "/srv/link") with { RealPath = "/srv/db/wal" });
        Bind("/conf", SmallFile(B, "/srv/db/conf"), isReadOnly: true);

        ImportPlan plan = PlanWithoutObstacles();

        Assert.True(
            Assert.Single(plan.Record.Volumes)
                is { Name: "shop_srv_db", Directory: "/srv/db", File: null, Node: "w1", SourceNodeId: "id-of-b" }
        );
        ValueList<Mount> mounts = plan.Services.Single().Container.Mounts;
        Assert.Equal(
            ["/conf conf True", "/data  False", "/wal wal False"],
            mounts.Select(mount => $"{mount.Target} {mount.Subpath} {mount.ReadOnly}")
        );
        Assert.All(mounts, mount =>
            Assert.True(mount is { Type: MountType.Volume, Source: "shop_srv_db", NoCopy: true })
        );
        Assert.Empty(plan.Record.RequiredPaths);
    }

    [Fact]
    public void A_small_read_only_file_becomes_a_secret_that_a_resume_can_create_again()
    {
        Bind("/etc/db.conf", SmallFile(B, "/srv/conf"), isReadOnly: true);
        _scene.Source = _scene.Source with
        {
            Objects = _scene.Source.Objects with { Secrets = [Json("""{"Spec": {"Name": "shop_db.conf"}}""")] },
        };

        ImportPlan plan = PlanWithoutObstacles();

        ContainerSpec container = plan.Services.Single().Container;
        Assert.Empty(container.Mounts);
        Assert.Equal(
            new(SecretKind.Secret, "shop_db.conf_2", default, "/etc/db.conf", 7, 8, 0b100_100_000),
            Assert.Single(container.Secrets)
        );
        TranslatedFile again = Assert.Single(plan.Record.Files).Translate(isStack: true);
        Assert.Equal(("shop_db.conf_2", B.Id, "/srv/conf"), (again.Spec.Name, again.NodeId, again.HostPath));
        Assert.Equal(Assert.Single(plan.Stacks[0].Files).Spec.Labels, again.Spec.Labels);
    }

    [Fact]
    public void A_writable_file_gets_a_volume_without_its_neighbours()
    {
        Bind("/state.json", SmallFile(B, "/srv/state"));

        ImportPlan plan = PlanWithoutObstacles();

        Assert.True(Assert.Single(plan.Record.Volumes) is { Directory: "/srv/", File: "state", Path: "/srv/state" });
        Assert.Equal("state", Assert.Single(plan.Services.Single().Container.Mounts).Subpath);
    }

    [Fact]
    public void Files_that_differ_between_nodes_stay_apart()
    {
        _scene.Service["Spec"]!["Mode"] = Json("""{"Global": {}}""");
        _scene.Source = _scene.Source with
        {
            Containers = [TaskOn(A), TaskOn(B, slot: 2)],
            Paths = [SmallFile(A, "/srv/id") with { Digest = "other" }],
        };
        Bind("/id", SmallFile(B, "/srv/id"), isReadOnly: true);

        Assert.Equal(
            ["id-of-a m1", "id-of-b w1"],
            PlanWithoutObstacles().Record.Volumes.Select(copy => $"{copy.SourceNodeId} {copy.Node}")
        );
    }

    [Fact]
    public void A_global_service_runs_only_where_its_directory_was_copied()
    {
        _scene.Service["Spec"]!["Mode"] = Json("""{"Global": {}}""");
        Bind("/data", Folder(B, "/srv/db"));

        Assert.Equal(
            "node.hostname in w1",
            Assert.Single(PlanWithoutObstacles().Services.Single().Placement.Constraints)
        );
    }

    [Fact]
    public void Accepted_and_system_paths_are_not_copied_and_must_exist()
    {
        _scene.Constrain("node.hostname==b");
        Bind("/data", Folder(B, "/srv/db"));
        Bind("/etc/timezone", SmallFile(B, "/etc/timezone"), isReadOnly: true);

        ImportPlan plan = PlanWithoutObstacles("/srv");

        Assert.Empty(plan.Record.Volumes);
        Assert.Empty(plan.Files);
        Assert.Equal(
            [new("shop_db", "w1", "/srv/db"), new RequiredPath("shop_db", "w1", "/etc/timezone")],
            plan.Record.RequiredPaths
        );
        Assert.Contains(
            "service shop_db: the bind mount /srv/db is not copied: it must exist on the nodes that run the service",
            plan.Findings.Differences
        );
    }

    [Fact]
    public void Dockers_socket_is_an_obstacle_only_for_a_service_with_tasks()
    {
        Bind("/var/run/docker.sock", new SourcePath(B, "/var/run/docker.sock", "/run/docker.sock"));
        AssertObstacle("--accept-bind /var/run/docker.sock (it belongs to the node's system)");

        _scene.Service.At("Spec.Mode.Replicated")!["Replicas"] = JsonNode.Parse("0");
        ImportPlan plan = PlanWithoutObstacles();
        Assert.Empty(plan.Record.RequiredPaths);
        Assert.Contains(plan.Findings.Differences, line =>
            line.Contains("'clusterd --docker-socket /var/run/docker.sock'", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("/srv/db", "nfs", "which other machines may share")]
    [InlineData("/var/lib/docker/volumes", "xfs", "it belongs to the node's system")]
    public void Copies_no_share_and_no_link_into_the_system(string realPath, string fileSystem, string reason)
    {
        Bind("/data", Folder(B, "/srv/db") with { RealPath = realPath, FileSystem = fileSystem });

        AssertObstacle(reason);
    }

    [Fact]
    public void Does_not_guess_which_directory_of_a_stopped_service_has_the_data()
    {
        _scene.Source = _scene.Source with { Containers = [], Paths = [Folder(A, "/srv/db")] };
        Bind("/data", Folder(B, "/srv/db"));

        AssertObstacle("no task shows which node has the data");
    }

    [Fact]
    public void Refuses_a_directory_to_which_another_container_keeps_writing()
    {
        SourceContainer other = WithBind(TaskOn(B, slot: 2), "/srv") with { Service = "backup" };
        _scene.Source = _scene.Source with { Containers = [TaskOn(B), other], Paths = [Folder(B, "/srv")] };
        Bind("/data", Folder(B, "/srv/db"));

        AssertObstacle("/srv/db on b is also used by backup, which would keep running");
    }

    [Fact]
    public void Notices_a_task_that_has_moved_and_an_original_that_has_vanished()
    {
        _scene.Source = _scene.Source with
        {
            Containers = [WithBind(TaskOn(B), "/srv/db")],
            Paths = [Folder(A, "/srv/db")],
        };
        Bind("/data", Folder(B, "/srv/db"));
        ImportRecord record = PlanWithoutObstacles().Record with { Phase = ImportPhase.Stopping };
        Assert.Null(ResumeRules.FindObstacle(record, _scene.Source, _scene.Target));
        Assert.Null(ResumeRules.FindUndoObstacle(record, _scene.Source));

        SourceState moved = _scene.Source with { Containers = [WithBind(TaskOn(A), "/srv/db")] };
        Assert.Contains(
            "now shop_db uses /srv/db on a",
            ResumeRules.FindObstacle(record, moved, _scene.Target),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "has been removed",
            ResumeRules.FindUndoObstacle(record, _scene.Source with { Paths = [] }),
            StringComparison.Ordinal
        );
    }

    private static SourcePath Folder(SourceNode node, string path) => new(node, path, path) { IsDirectory = true };

    private static SourcePath SmallFile(SourceNode node, string path) =>
        new(node, path, path) { File = new(6, 7, 8, 0b110_100_000), Digest = "same" };

    private static SourceContainer WithBind(SourceContainer container, string path)
    {
        container.Json["Mounts"] = new JsonArray(
            new JsonObject
            {
                ["Type"] = "bind",
                ["Source"] = path,
                ["RW"] = true,
            }
        );
        return container;
    }

    private void Bind(string target, SourcePath path, bool isReadOnly = false)
    {
        _scene.Mounts.Add(
            Json(
                $$"""{"Type": "bind", "Source": "{{path.Path}}", "Target": "{{target}}", "ReadOnly": {{(isReadOnly ? "true" : "false")}}}"""
            )
        );
        _scene.Source = _scene.Source with { Paths = [.. _scene.Source.Paths, path] };
    }

    private ImportPlan PlanWithoutObstacles(params string[] acceptedBinds)
    {
        ImportPlan plan = _scene.Plan(acceptedBinds: acceptedBinds);
        Assert.Empty(plan.Findings.Obstacles);
        Assert.Null(ServiceSpecValidator.Validate(plan.Services.Single()));
        return plan;
    }

    private void AssertObstacle(string text) =>
        Assert.Contains(text, Assert.Single(_scene.Plan().Findings.Obstacles), StringComparison.Ordinal);
}

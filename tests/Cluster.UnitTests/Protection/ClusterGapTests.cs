using Cluster.Control.Git;
using Cluster.Control.Volumes;
using Cluster.Model.Alerts;
using Cluster.Model.Backups;
using Cluster.Model.Encryption;
using Cluster.Model.Git;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Model;
using Xunit;

namespace Cluster.UnitTests.Protection;

/// <summary>The gaps of the whole cluster: settings, managers, alerts, backups and drills.</summary>
public sealed class ClusterGapTests
{
    private const string LocalRepository =
        "local-repository: repository /srv/backup: cluster backup schedule --to REPOSITORY";

    private readonly ProtectedScene _scene = new();

    [Fact]
    public void The_four_steps_leave_nothing_unprotected_not_even_the_clusters_own_jobs()
    {
        _scene.Run("web", static spec => spec);
        _scene.AssertGaps();
    }

    [Fact]
    public void Traffic_is_clear_until_the_nodes_send_through_their_tunnels()
    {
        const string Clear = "clear-traffic: cluster: cluster node update --encrypt-traffic";
        _scene.Control.Change(static transaction =>
            transaction.Put(transaction.Cluster! with { Encryption = EncryptionStage.Accepting })
        );
        _scene.AssertGaps(Clear);

        _scene.Set(static _ => new());
        _scene.AssertGaps("production-off: cluster: cluster node update --production", Clear);
    }

    [Fact]
    public void Missing_managers_come_from_the_workers_or_else_from_new_machines()
    {
        _scene.Control.SetNode(_scene.Nodes[2], static node => node with { Manager = null });
        _scene.AssertGaps("few-managers: cluster: cluster node promote m3");

        _scene.Control.Change(transaction => transaction.Delete(transaction.GetNode(_scene.Nodes[1])!));
        _scene.AssertGaps("few-managers: cluster: cluster node add --role manager ssh://HOST1 ssh://HOST2");
    }

    [Fact]
    public void A_worker_that_a_service_needs_as_such_is_not_promoted()
    {
        _scene.Control.SetNode(_scene.Nodes[2], static node =>
            node with
            {
                Manager = null,
                Certificate = node.Certificate with { Role = Cluster.Model.States.NodeRole.Worker },
            }
        );
        _scene.Run("db", static spec => spec with { Placement = new() { Constraints = ["node.role==worker"] } });

        _scene.AssertGaps("few-managers: cluster: cluster node add --role manager ssh://HOST1");
    }

    [Fact]
    public void Neither_a_heartbeat_nor_a_receiver_of_one_stack_hears_of_the_cluster()
    {
        _scene.Control.Change(static transaction => transaction.Delete(transaction.Receivers.Single()));
        _scene.AddReceiver(new() { Name = "beat", Type = ReceiverType.Heartbeat });
        _scene.AddReceiver(
            new()
            {
                Name = "shop",
                Type = ReceiverType.Slack,
                Stacks = ["shop"],
            }
        );
        _scene.AssertGaps("no-receiver: cluster: cluster alert add --webhook URL NAME");
    }

    [Fact]
    public void Lists_what_a_restore_has_paused_but_not_what_a_user_has()
    {
        _scene.AddReceiver(new() { Name = "beat", Type = ReceiverType.Heartbeat }, isPaused: true);
        AddGitStack("shop");
        _scene.Control.Change(GitSourceCommands.PauseAfterRestore);
        AddGitStack("blog");

        _scene.AssertGaps(
            "receiver-paused: receiver beat: cluster alert resume beat",
            "git-paused: stack shop: cluster stack git resume shop"
        );
        Assert.Equal(["", "shop"], _scene.Find().Select(static gap => gap.Stack));
    }

    [Fact]
    public void Without_backups_their_schedule_is_the_only_gap()
    {
        _scene.Edit(_scene.Backup, static job => job with { Removing = true });
        _scene.Edit(_scene.Drill, static job => job with { Removing = true });
        _scene.AssertGaps("no-backup-schedule: cluster: cluster backup schedule --to REPOSITORY");
    }

    [Fact]
    public void A_backup_and_a_drill_must_be_scheduled_and_have_succeeded()
    {
        _scene.Edit(_scene.Backup, Fail);
        _scene.Edit(_scene.Drill, Fail);
        _scene.AssertGaps(
            "no-backup-schedule: cluster: cluster backup schedule --schedule @daily",
            "no-backup: cluster: cluster backup run",
            "no-drill-schedule: cluster: cluster backup verify --schedule @weekly",
            "no-passed-drill: cluster: cluster backup verify --name all"
        );

        _scene.Edit(_scene.Drill, static job => job with { Removing = true });
        Assert.Equal("cluster backup verify", _scene.Find()[^1].Fix);

        static ServiceRecord Fail(ServiceRecord job) =>
            job with
            {
                Spec = job.Spec with { Schedule = null },
                Job = new() { Runs = [new() { Run = 1, State = JobRunState.Failed }] },
            };
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(3, false, false)]
    public void A_directory_is_a_local_repository_unless_nodes_share_it(int holders, bool isRemote, bool isGap)
    {
        _scene.LabelBackup(BackupLabels.Address, "/srv/backup/");
        string path = Assert.Single(PathClaims.Watched(_scene.Control.State)).Path;
        foreach (NodeId node in _scene.Nodes.Take(holders))
        {
            _scene.Report(node, new() { Paths = [new(path, HostPathState.Filled) { IsRemote = isRemote }] });
        }

        _scene.AssertGaps(isGap ? [LocalRepository] : []);
    }

    private void AddGitStack(string name)
    {
        GitSync git = new RandomModel(0).Next<GitSync>() with { PausedBecause = "on request", Attempt = null };
        _scene.Control.Change(transaction =>
            transaction.Put(
                new StackRecord
                {
                    Id = new(_scene.Control.Ids.Next()),
                    Name = name,
                    Git = git,
                }
            )
        );
    }
}

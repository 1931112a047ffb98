using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Model;
using Cluster.Model.Git;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Git;

/// <summary>The decisions about a stack that follows Git. The tests play the leader's polls and builds.</summary>
public sealed class GitSyncTests
{
    private const string First = "aaaa";
    private const string Second = "bbbb";
    private const string Third = "cccc";

    private static readonly Labels Member = Labels.Empty.With(StackRecord.Label, "app");
    private static readonly GitSource Source = new() { Url = "https://git.test/app.git", Files = ["compose.yml"] };

    private readonly ControlScene _scene = new();
    private readonly NodeId _leader;

    public GitSyncTests()
    {
        _leader = _scene.AddNode();
        Follow(Source);
        _scene.Settle();
    }

    private StackRecord Stack => _scene.State.FindStackByName("app")!;

    private GitSync Sync => Stack.Git!;

    private ServiceRecord Web => _scene.State.FindServiceByName("app_web")!;

    [Fact]
    public void Deploys_the_first_commit_as_revision_one()
    {
        Assert.False(Stack.Removing);
        Release(First, Spec("web:1"));
        Assert.Equal((1, First), (Stack.Revision.Number, Stack.Release!.Commit));
        Assert.Empty(_scene.State.RevisionsOf(Stack.Id.Value));
        Assert.Equal(("synced", First), (Sync.State, Sync.Synced!.Commit));
        Assert.Equal(Stack, Stack.ToProto().ToModel());

        ulong version = _scene.State.Version;
        Assert.False(Poll(First));
        Monitor();
        Assert.Equal(version, _scene.State.Version);
    }

    [Fact]
    public void Needs_feature_level_three()
    {
        ControlScene older = new(featureLevel: FeatureLevels.Second);
        ClusterError error = older.Refuses(tx => GitSourceCommands.Follow(tx, "app", Source, older.Ids));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Needs_feature_level_four_for_tags_and_for_a_user_name()
    {
        ControlScene older = new(featureLevel: FeatureLevels.Third);
        GitSource[] sources = [Source with { Branch = "v*" }, Source with { Url = "https://team@git.test/app" }];
        Assert.All(sources, source =>
            Assert.Contains(
                "until all managers",
                older.Refuses(tx => GitSourceCommands.Follow(tx, "app", source, older.Ids)).Message,
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public void Records_a_new_tag_of_the_same_commit_without_a_revision()
    {
        Follow(Source with { Branch = "v*" });
        foreach (string tag in (string[])["v1", "v2"])
        {
            Assert.True(Poll(First, tag));
            Deploy(Spec("web:1"));
            Converge();
            Assert.False(Poll(First, tag));
            Assert.Equal(("synced", tag, 1), (Sync.State, Sync.Synced!.Tag, Stack.Revision.Number));
        }

        Assert.True(Poll(Second, "v3"));
        Fail(mayBeTransient: false);
        Assert.Equal(("commit bbbb (tag v3) failed: broken", "v2"), (Sync.Problem, Sync.Synced!.Tag));
        Assert.Equal(Stack, Stack.ToProto().ToModel());
    }

    [Fact]
    public void Does_not_repeat_a_broken_commit_but_deploys_the_next()
    {
        Release(First, Spec("web:1"));
        Assert.True(Poll(Second));
        Fail(mayBeTransient: false);
        Assert.Equal("commit bbbb failed: broken", Sync.Problem);
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.False(Poll(Second));
        Assert.Equal("web:1", Web.Spec.Container.Image);

        Release(Third, Spec("web:3"));
        Assert.Equal(("synced", ""), (Sync.State, Sync.Problem));
    }

    [Fact]
    public void Retries_a_transient_fault_a_few_times_after_a_delay()
    {
        int attempts = 0;
        while (Poll(First))
        {
            attempts++;
            Fail(mayBeTransient: true);
            Assert.False(Poll(First));
            _scene.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(1 + GitSyncCommands.MaxRetries, attempts);
        _scene.Do(tx => GitSourceCommands.Sync(tx, Stack.Id, prune: false));
        Assert.True(Poll(First));
    }

    [Fact]
    public void In_production_a_rollback_keeps_a_port_private()
    {
        PortSpec open = new(PortProtocol.Tcp, 80, 81, PublishMode.Ingress);
        PortSpec narrowed = open with { IsLoopbackOnly = true };
        _scene.Change(static tx => tx.Put(tx.Cluster! with { Spec = tx.Cluster!.Spec with { Production = true } }));
        Follow(Source with { DeployTimeout = TimeSpan.FromSeconds(30) });
        Release(First, Publishing("web:1", open));
        Assert.True(Poll(Second));
        Deploy(Publishing("web:2", narrowed));

        _scene.Advance(TimeSpan.FromSeconds(30));
        Monitor();

        ServiceSpec web = _scene.State.FindServiceByName("app_web")!.Spec;
        Assert.Equal(("web:1", narrowed), (web.Container.Image, Assert.Single(web.Ports)));
        Assert.EndsWith(
            "kept the limits of the failed update",
            _scene.State.FindStackByName("app")!.Git!.Attempt!.Error,
            StringComparison.Ordinal
        );

        StackSpec Publishing(string image, PortSpec port) =>
            Spec(image) with
            {
                Services = [Spec(image).Services[0] with { Ports = [port] }],
            };
    }

    [Fact]
    public void A_rollback_says_what_it_reopens()
    {
        StackSpec open = Spec("web:1");
        Follow(Source with { DeployTimeout = TimeSpan.FromSeconds(30) });
        Release(
            First,
            open with
            {
                Services = [open.Services[0] with { Ports = [new(PortProtocol.Tcp, 80, 81, PublishMode.Ingress)] }],
            }
        );
        Assert.True(Poll(Second));
        Deploy(Spec("web:2"));

        _scene.Advance(TimeSpan.FromSeconds(30));
        Monitor();

        Assert.EndsWith(
            "revision 1; warning: service app_web: port 81:80/tcp becomes public",
            Sync.Problem,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Rolls_back_a_release_that_never_runs()
    {
        Follow(Source with { DeployTimeout = TimeSpan.FromSeconds(30) });
        Release(First, Spec("web:1", key: 1));
        Assert.True(Poll(Second));
        Deploy(Spec("web:2", key: 2));
        Assert.Equal(Stack, Stack.ToProto().ToModel());
        _scene.Advance(TimeSpan.FromSeconds(29));
        Monitor();
        Assert.Equal("web:2", Web.Spec.Container.Image);

        _scene.Advance(TimeSpan.FromSeconds(1));
        Monitor();
        Assert.Equal("web:1", Web.Spec.Container.Image);
        Assert.Equal(1, _scene.State.FindSecretByName(SecretKind.Secret, "app_key")!.Content[0]);
        Assert.Matches("^commit bbbb failed: not running after 30s.*rolled back to revision 1$", Sync.Problem);
        Assert.Equal(ReleaseState.Failed, _scene.State.GetRevision(new(Stack.Id.Value, 2))!.Release!.State);
        Assert.Empty(Sync.Drift);
        Assert.False(Sync.IsPaused);
        Assert.False(Poll(Second));
        Assert.True(Poll(Third));
    }

    [Fact]
    public void A_new_leader_repeats_the_build_and_shuts_out_the_former_one()
    {
        Assert.True(Poll(First));
        ulong interrupted = Sync.Attempt!.Number;
        Assert.True(Poll(First));
        _scene.Refuses(tx => GitSyncCommands.Deploy(tx, Spec("web:1"), interrupted, _scene.Ids));
        _scene.Change(tx => GitSyncCommands.RecordFailure(tx, Stack.Id, interrupted, new("late", false)));
        Deploy(Spec("web:1"));
        Converge();
        Assert.Equal("synced", Sync.State);
    }

    [Fact]
    public void Gives_up_a_build_that_ends_every_leader()
    {
        for (int attempt = 0; attempt <= GitSyncCommands.MaxRetries; attempt++)
        {
            Assert.True(Poll(First));
        }

        Assert.False(Poll(First));
        Assert.Equal("failed", Sync.State);
    }

    [Fact]
    public void Builds_again_when_the_images_were_lost_with_the_former_leader()
    {
        Release(First, Spec("web:1"));
        NodeId former = _scene.AddNode("m2");
        _scene.Drain(former);
        _scene.Change(tx => GitSyncCommands.RecordPoll(tx, Stack, Second, [], former));
        Deploy(Spec("web:2"));
        _scene.SetState(former, NodeState.Down);
        _scene.Settle();
        TaskRecord task = _scene.TasksOf(Web.Id).Single(one => one.Template == Web.Template);
        _scene.Report(task, TaskState.Rejected, ImageErrors.NoImage + "web:2");
        Monitor();
        Assert.Equal("web:1", Web.Spec.Container.Image);
        Assert.True(Poll(Second));
    }

    [Fact]
    public void A_manual_rollback_pauses_syncing_and_cancels_the_build()
    {
        Release(First, Spec("web:1"));
        Release(Second, Spec("web:2"));
        Assert.True(Poll(Third));
        _scene.Do(tx =>
            GitSourceCommands.PauseAfter(tx, StackCommands.Rollback(tx, Stack.Id, 0, _scene.Ids), "after a rollback")
        );
        _scene.Refuses(tx => GitSyncCommands.Deploy(tx, Spec("web:3"), Sync.Attempt!.Number, _scene.Ids));
        _scene.Refuses(tx => GitSourceCommands.Sync(tx, Stack.Id, prune: false));
        Assert.False(Poll(Third));
        Assert.Equal(("paused", "web:1"), (Sync.State, Web.Spec.Container.Image));

        _scene.Do(tx => GitSourceCommands.Resume(tx, Stack.Id, prune: false));
        Release(Third, Spec("web:3"));
        Assert.Equal("synced", Sync.State);
    }

    [Fact]
    public void Reports_drift_and_prunes_only_on_request()
    {
        StackSpec both = Spec("web:1");
        Release(First, both with { Services = [.. both.Services, both.Services[0] with { Name = "app_old" }] });
        Release(Second, Spec("web:1"));
        _scene.Update(Web.Id, static spec => spec with { ForceUpdate = 1 });
        Monitor();
        Assert.Equal(["service app_old is not in the file"], Sync.Drift.ToArray());
        _scene.Scale(Web.Id, 3);
        Monitor();
        Assert.Contains("service app_web was changed", Sync.Drift);
        Assert.False(Poll(Second));

        _scene.Do(tx => GitSourceCommands.Sync(tx, Stack.Id, prune: true));
        Release(Second, Spec("web:1"));
        Assert.Equal(("synced", 1), (Sync.State, Web.Spec.Replicas));
        Assert.Null(_scene.State.FindServiceByName("app_old"));
        Assert.True(Poll(Third));
        Assert.False(Sync.Attempt!.Prunes);
    }

    [Fact]
    public void Stores_a_poll_error_once_and_clears_it_when_the_remote_is_back()
    {
        Release(First, Spec("web:1"));
        _scene.Change(tx => GitSyncCommands.RecordPollError(tx, Stack, "no connection after 3 ms"));
        _scene.Change(tx => GitSyncCommands.RecordPollError(tx, Stack, "no connection after 41 ms"));
        Assert.Equal(("failed", "no connection after 3 ms"), (Sync.State, Sync.Problem));
        Assert.False(Poll(First));
        Assert.Equal("synced", Sync.State);
    }

    [Fact]
    public void Ignores_a_poll_of_a_source_that_was_replaced()
    {
        StackRecord polled = Stack;
        Follow(Source with { Branch = "other" });
        _scene.Change(tx => Assert.False(GitSyncCommands.RecordPoll(tx, polled, First, [], _leader)));
        Assert.Null(Sync.Attempt);
    }

    [Fact]
    public void Keeps_the_recorded_host_key_and_the_secret()
    {
        SecretSpec spec = new()
        {
            Kind = SecretKind.Secret,
            Name = "key",
            Content = [1],
        };
        SecretRecord key = _scene.Do(tx => SecretCommands.Create(tx, spec, _scene.Ids));
        GitSource ssh = Source with { Url = "git@git.test:app.git", Secret = "key" };
        Follow(ssh);
        _scene.Change(tx => GitSyncCommands.RecordPoll(tx, Stack, First, ["ssh-ed25519 AAAA"], _leader));
        Follow(ssh with { Branch = "other" });
        Assert.Equal("ssh-ed25519 AAAA", Assert.Single(Sync.Source.HostKeys));
        _scene.Refuses(tx => SecretCommands.Remove(tx, SecretKind.Secret, key.Id));
        Follow(ssh with { Url = "git@other.test:app.git" });
        Assert.Empty(Sync.Source.HostKeys);
    }

    [Fact]
    public void Refuses_host_access_unless_the_source_allows_it()
    {
        StackSpec spec = Spec("web:1");
        spec = spec with { Services = [spec.Services[0] with { Network = NetworkMode.Host }] };
        Assert.True(Poll(First));
        _scene.Refuses(tx => GitSyncCommands.Deploy(tx, spec, Sync.Attempt!.Number, _scene.Ids));
        Follow(Source with { AllowsHostAccess = true });
        Release(First, spec);
        Assert.Equal(NetworkMode.Host, Web.Spec.Network);
    }

    [Fact]
    public void A_restore_pauses_syncing_and_a_recovery_from_the_log_does_not()
    {
        NodeRecord node = _scene.State.GetNode(_leader)!;
        _scene.Change(tx => RecoveryCommands.KeepOneManager(tx, node));
        Assert.False(Sync.IsPaused);
        NodeRecord restored = node with
        {
            Id = new NodeId(_scene.Ids.Next()),
            Certificate = new NodeCertificate([9], [], NodeRole.Manager),
        };
        _scene.Change(tx => RecoveryCommands.KeepOneManager(tx, restored));
        Assert.Equal("after a restore from a backup", Sync.PausedBecause);
    }

    [Fact]
    public void Unfollowing_removes_only_a_stack_that_was_never_deployed()
    {
        _scene.Do(tx => GitSourceCommands.Unfollow(tx, Stack.Id));
        _scene.Settle();
        Assert.Empty(_scene.State.Stacks);

        Follow(Source);
        Release(First, Spec("web:1"));
        _scene.Do(tx => GitSourceCommands.Unfollow(tx, Stack.Id));
        _scene.Settle();
        Assert.Null(Stack.Git);
        Assert.False(Web.Removing);
    }

    [Fact]
    public void A_newer_commit_supersedes_a_hanging_release()
    {
        BeginSecondRelease(Spec("web:2"));

        Release(Third, Spec("web:3"));

        Assert.Equal(("synced", "web:3"), (Sync.State, Web.Spec.Container.Image));
        Assert.Equal(ReleaseState.Superseded, _scene.State.GetRevision(new(Stack.Id.Value, 2))!.Release!.State);
    }

    [Fact]
    public void A_newer_commit_waits_for_a_running_migration()
    {
        BeginSecondRelease(WithMigration(Spec("web:2")));
        _scene.AgentsObey();
        Assert.False(Poll(Third));

        _scene.Report(_scene.CurrentOf(_scene.State.FindServiceByName("app_migrate")!.Id).Single(), TaskState.Complete);
        Assert.True(Poll(Third));
    }

    [Fact]
    public void A_newer_commit_yields_to_a_migration_that_starts_during_its_build()
    {
        BeginSecondRelease(WithMigration(Spec("web:2")));
        Assert.True(Poll(Third));
        _scene.AgentsObey();

        ClusterError error = _scene.Refuses(tx =>
            GitSyncCommands.Deploy(tx, Spec("web:3"), Sync.Attempt!.Number, _scene.Ids)
        );
        Monitor();

        Assert.Equal(ErrorReasons.NotYet, error.Reason);
        Assert.Equal((Second, GitAttemptState.Deploying), (Sync.Attempt!.Commit, Sync.Attempt.State));
    }

    [Fact]
    public void A_hanging_release_is_rolled_back_although_the_newer_commit_does_not_build()
    {
        Follow(Source with { DeployTimeout = TimeSpan.FromSeconds(30) });
        BeginSecondRelease(Spec("web:2"));
        Assert.True(Poll(Third));
        Fail(mayBeTransient: false);
        Monitor();
        Assert.Equal("web:2", Web.Spec.Container.Image);
        Assert.Equal(Stack, Stack.ToProto().ToModel());

        _scene.Advance(TimeSpan.FromSeconds(30));
        Monitor();

        Assert.Equal(("commit cccc failed: broken", "web:1"), (Sync.Problem, Web.Spec.Container.Image));
        Assert.Equal(ReleaseState.Failed, _scene.State.GetRevision(new(Stack.Id.Value, 2))!.Release!.State);
    }

    private static StackSpec WithMigration(StackSpec stack)
    {
        ServiceSpec web = stack.Services[0];
        ServiceSpec job = web with { Name = "app_migrate", Mode = ServiceMode.ReplicatedJob, Update = new() };
        return stack with { Services = [job, web with { DependsOn = [new(job.Name, DependencyCondition.Completed)] }] };
    }

    private static StackSpec Spec(string image, byte key = 1) =>
        new()
        {
            Name = "app",
            Secrets =
            [
                new SecretSpec
                {
                    Kind = SecretKind.Secret,
                    Name = "app_key",
                    Labels = Member,
                    Content = [key],
                },
            ],
            Services =
            [
                new ServiceSpec
                {
                    Name = "app_web",
                    Labels = Member,
                    Container = new ContainerSpec { Image = image },
                    Update = new UpdatePolicy { Order = UpdateOrder.StartFirst },
                },
            ],
        };

    private void Follow(GitSource source) => _scene.Do(tx => GitSourceCommands.Follow(tx, "app", source, _scene.Ids));

    private bool Poll(string commit, string tag = "") =>
        _scene.Do<bool>(tx => GitSyncCommands.RecordPoll(tx, Stack, commit, [], _leader, tag));

    private void Deploy(StackSpec spec) =>
        _scene.Do(tx => GitSyncCommands.Deploy(tx, spec, Sync.Attempt!.Number, _scene.Ids));

    private void Fail(bool mayBeTransient) =>
        _scene.Change(tx =>
            GitSyncCommands.RecordFailure(tx, Stack.Id, Sync.Attempt!.Number, new("broken", mayBeTransient))
        );

    private void Monitor() => _scene.Change(tx => GitReleaseMonitor.Reconcile(tx, Stack.Id, _leader, _scene.Ids));

    private void Release(string commit, StackSpec spec)
    {
        Assert.True(Poll(commit));
        Deploy(spec);
        Converge();
    }

    private void BeginSecondRelease(StackSpec spec)
    {
        Release(First, Spec("web:1"));
        Assert.True(Poll(Second));
        Deploy(spec);
    }

    private void Converge()
    {
        for (int round = 0; round < 20 && Sync.Attempt!.IsActive; round++)
        {
            _scene.Advance(TimeSpan.FromSeconds(5));
            _scene.AgentsObey();
            Monitor();
        }

        Assert.Equal(GitAttemptState.Succeeded, Sync.Attempt!.State);
    }
}

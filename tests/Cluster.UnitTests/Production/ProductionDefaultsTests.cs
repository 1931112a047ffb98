using Cluster.Control.Api;
using Cluster.Control.Production;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Compose;
using Cluster.UnitTests.Control;
using Xunit;

namespace Cluster.UnitTests.Production;

/// <summary>What the control loops do in a production cluster, with services as their stack files declare them.</summary>
public sealed class ProductionDefaultsTests : UpdateTests
{
    private const string Volumes = "\nvolumes: {rows: {}}";

    [Theory]
    [InlineData(true, "", 1)]
    [InlineData(false, "", 0)]
    [InlineData(true, "deploy: {update_config: {order: stop-first}}", 0)]
    [InlineData(true, "deploy: {restart_policy: {condition: on-failure}}", 1)]
    [InlineData(true, "volumes: [{type: volume, target: /cache, x-cluster-data: scratch}, '/etc/app:/app:ro']", 1)]
    [InlineData(true, "volumes: [{type: volume, source: rows, target: /rows, x-cluster-data: exclusive}]", 0)]
    [InlineData(true, "volumes: [{type: volume, source: rows, target: /rows, x-cluster-data: shared}]", 0)]
    public void An_update_keeps_a_single_replica_up_unless_two_tasks_would_clash(bool isOn, string keys, int up)
    {
        Scene.AddNode();
        Switch(isOn);
        Deploy($"services: {{web: {{image: 'web:1', {keys}}}}}{Volumes}");
        Web = Scene.State.FindServiceByName("app_web")!.Id;

        Scene.UpdateImage(Web, "web:2");
        Scene.Settle();
        Scene.Report(Assert.Single(New()), TaskState.Ready);
        Scene.Settle();

        Assert.Equal(up, Running());
    }

    [Theory]
    [InlineData("ports: [{target: 80, published: 81, mode: host}]")]
    [InlineData("hostname: only-one")]
    [InlineData("network_mode: host")]
    [InlineData("devices: ['/dev/ttyUSB0']")]
    [InlineData("deploy: {update_config: {order: stop-first}}")]
    public void What_only_one_task_can_have_keeps_updates_and_rollbacks_stop_first(string keys)
    {
        Switch(isOn: true);
        ServiceSpec service = OrderOf($"services: {{web: {{image: web, {keys}}}}}").Spec.Services[0];

        Assert.Equal(UpdateOrder.StopFirst, ProductionDefaults.UpdatePolicyOf(Scene.State, service).Order);
        Assert.Equal(UpdateOrder.StopFirst, ProductionDefaults.RollbackPolicyOf(Scene.State, service).Order);
    }

    [Theory]
    [InlineData(true, "", "web:1")]
    [InlineData(false, "", "web:2")]
    [InlineData(true, "deploy: {update_config: {failure_action: pause}}", "web:2")]
    public void A_failed_update_rolls_back_unless_pause_was_stated(bool isOn, string keys, string image)
    {
        Scene.AddNode();
        Switch(isOn);
        Deploy($"services: {{web: {{image: 'web:1', {keys}}}}}");
        Web = Scene.State.FindServiceByName("app_web")!.Id;

        Scene.UpdateImage(Web, "web:2");
        Refuse("web:2");

        Assert.Equal(image, Service.Spec.Container.Image);
        Assert.Equal(1, Running());
    }

    [Fact]
    public void A_migration_that_is_no_job_neither_rolls_back_nor_runs_twice_at_once()
    {
        Switch(isOn: true);
        ServiceDependency completion = new("migrate", DependencyCondition.Completed);
        RestartPolicy once = new() { Condition = RestartCondition.OnFailure };
        Web = Scene.AddService("migrate", 1, spec => spec with { Restart = once });
        Scene.AddService("web", 1, spec => spec with { DependsOn = [completion] });

        Assert.Equal(new UpdatePolicy(), ProductionDefaults.UpdatePolicyOf(Scene.State, Service.Spec));
    }

    [Theory]
    [InlineData(true, 0, 4)]
    [InlineData(true, 5, 6)]
    [InlineData(false, 0, 10)]
    public void A_failing_job_ends_after_its_retries(bool isOn, int maxAttempts, int runs)
    {
        Scene.AddNode();
        Switch(isOn);
        RestartPolicy restart = new() { MaxAttempts = maxAttempts };
        Web = Scene.AddService("job", 1, spec => spec with { Mode = ServiceMode.ReplicatedJob, Restart = restart });

        int failed = 0;
        for (Scene.AgentsObey(); failed < 10 && Scene.CurrentOf(Web) is [var task]; failed++)
        {
            Fail(task, "exit 1");
            Scene.Advance(TimeSpan.FromMinutes(6));
            Scene.AgentsObey();
        }

        Assert.Equal(runs, failed);
    }

    [Theory]
    [InlineData(true, "shop.example.org", RouteTls.Required)]
    [InlineData(true, "shop.example.org,tls=optional", RouteTls.Optional)]
    [InlineData(true, "shop.example.org,tls=off", RouteTls.Off)]
    [InlineData(true, "*", RouteTls.Optional)]
    [InlineData(false, "shop.example.org", RouteTls.Optional)]
    public void A_route_with_a_host_name_redirects_unless_it_states_otherwise(bool isOn, string route, RouteTls tls)
    {
        Switch(isOn);
        Deploy($"services: {{web: {{image: web, x-cluster-routes: ['{route}']}}}}");

        Assert.Equal(tls, RouteCommands.TableOf(Scene.State).Services.Single().Routes.Single().Tls);
    }

    [Fact]
    public void A_default_stated_before_the_switch_is_no_change_but_counts_afterwards()
    {
        Deploy("services: {web: {image: web, x-cluster-routes: [a.example.org]}}");

        StackDeployment again = Deploy(
            "services: {web: {image: web, x-cluster-routes: ['a.example.org,tls=optional'], "
                + "deploy: {update_config: {order: stop-first, failure_action: pause}}}}"
        );

        Switch(isOn: true);

        Assert.Empty(again.Changes);
        ServiceRecord web = Scene.State.FindServiceByName("app_web")!;
        UpdatePolicy policy = ProductionDefaults.UpdatePolicyOf(Scene.State, web.Spec);
        Assert.Equal((UpdateOrder.StopFirst, UpdateFailureAction.Pause), (policy.Order, policy.FailureAction));
        Assert.Equal(1, web.Revision.Number);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rollback_to_a_revision_without_the_record_stays_stop_first(bool isOfStack)
    {
        Scene.AddNode();
        Deploy("services: {web: {image: 'web:1'}}");
        Switch(isOn: true);
        Deploy("services: {web: {image: 'web:2', deploy: {update_config: {order: stop-first}}}}");
        Web = Scene.State.FindServiceByName("app_web")!.Id;

        if (isOfStack)
        {
            Scene.Do(t => StackCommands.Rollback(t, t.FindStackByName("app")!.Id, revision: 1, Scene.Ids));
        }
        else
        {
            Scene.Rollback(Web);
        }

        Scene.Settle();
        Scene.Report(Assert.Single(New(), static task => task.DesiredState <= TaskState.Running), TaskState.Ready);
        Scene.Settle();

        Assert.Equal(("web:1", 0), (Service.Spec.Container.Image, Running()));
    }

    [Theory]
    [InlineData("rows:/data")]
    [InlineData("/srv/rows:/data")]
    [InlineData("/data")]
    public void An_undeclared_mount_is_refused_unless_it_is_imported(string mount)
    {
        Switch(isOn: true);
        DeployOrder order = OrderOf($"services: {{db: {{image: db, volumes: ['{mount}']}}}}{Volumes}");

        ClusterError ofStack = Scene.Refuses(t => order.Apply(t, Scene.Ids));
        ClusterError ofService = Scene.Refuses(t =>
            new ServiceOrders(t, null, Scene.Ids).Create(order.Spec.Services[0])
        );

        Assert.Contains("/data of service app_db. Add x-cluster-data", ofStack.Message, StringComparison.Ordinal);
        Assert.Contains("/data of service app_db", ofService.Message, StringComparison.Ordinal);
        Scene.Do(t => (order with { IsImport = true }).Apply(t, Scene.Ids));
    }

    [Fact]
    public void A_stack_from_before_the_switch_can_be_updated_and_rolled_back()
    {
        Scene.AddNode();
        Deploy("services: {db: {image: 'db:1', volumes: ['/cache']}}");
        Switch(isOn: true);

        Deploy("services: {db: {image: 'db:2', volumes: ['/cache']}}");
        Deploy("services: {db: {image: 'db:3', volumes: [{type: volume, target: /cache, x-cluster-data: scratch}]}}");
        StackId stack = Scene.State.FindStackByName("app")!.Id;
        Scene.Do(t => StackCommands.Rollback(t, stack, revision: 1, Scene.Ids));

        Assert.Equal("db:1", Scene.State.FindServiceByName("app_db")!.Spec.Container.Image);
    }

    [Fact]
    public void Another_volume_at_the_path_of_an_old_undeclared_one_is_refused()
    {
        Deploy("services: {db: {image: db, volumes: ['rows:/data']}}" + Volumes);
        Switch(isOn: true);
        DeployOrder order = OrderOf("services: {db: {image: db, volumes: ['other:/data']}}\nvolumes: {other: {}}");

        ClusterError error = Scene.Refuses(t => order.Apply(t, Scene.Ids));

        Assert.Contains("/data of service app_db", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_preview_names_what_changes_and_nothing_else()
    {
        Deploy(
            """
            services:
              web: {image: web, x-cluster-routes: [shop.example.org, 'old.example.org,tls=off']}
              db: {image: db, volumes: ['rows:/data']}
              report: {image: web, deploy: {mode: replicated-job, restart_policy: {condition: on-failure}}}
            volumes: {rows: {}}
            """
        );
        WorkingTransaction trial = new(Scene.State, Scene.Now);
        ClusterSpec spec = trial.Cluster!.Spec with { Production = true, VolumeCopies = new(2, default) };
        trial.Put(trial.Cluster with { Spec = spec });

        string effects = string.Join('\n', SettingEffects.Of(Scene.State, trial));

        string[] expected =
        [
            "will have 2 copies, for which their tasks are down for one restart, all at once: app_rows.",
            "too few nodes for 2 copies",
            "redirect HTTP to HTTPS: shop.example.org.",
            "roll back a failed update: app_db, app_web.",
            "before they stop the old one: app_web.",
            "after 3 retries: app_report.",
            "already, and keep it: app_db.",
        ];
        Assert.All(expected, text => Assert.Contains(text, effects, StringComparison.Ordinal));
        Assert.Empty(SettingEffects.Of(Scene.State, Scene.State));
    }

    [Fact]
    public void Production_waits_for_the_fourth_level()
    {
        ControlScene old = new(featureLevel: FeatureLevels.Third);
        old.Change(t => t.Put(t.Cluster! with { Root = t.Cluster.Root with { KeyPkcs8 = [1] } }));
        ClusterRecord cluster = old.State.Cluster!;

        ClusterError error = old.Refuses(t =>
            ClusterCommands.Update(t, cluster.Meta.Version, cluster.Spec with { Production = true }, [])
        );

        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }

    private static DeployOrder OrderOf(string file)
    {
        Cluster.Compose.ComposeResult read = new ComposeDirectory().Read(file);
        Assert.Empty(read.Errors);
        return new(read.Stack!, default);
    }

    private void Switch(bool isOn) =>
        Scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { Production = isOn } }));

    private StackDeployment Deploy(string file)
    {
        StackDeployment deployment = Scene.Do(t => OrderOf(file).Apply(t, Scene.Ids));
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromMinutes(1));
        return deployment;
    }
}

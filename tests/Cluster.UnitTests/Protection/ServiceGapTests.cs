using Cluster.Model.Clones;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Model;
using Xunit;

namespace Cluster.UnitTests.Protection;

/// <summary>The gaps of services, jobs and their sites.</summary>
public sealed class ServiceGapTests
{
    private const string Production = "cluster node update --production";
    private const string TurnOnAcme = "cluster route config --acme letsencrypt --acme-email EMAIL";
    private const string Staging = "https://acme-staging-v02.api.letsencrypt.org/directory";
    private const string Public = "https://acme-v02.api.letsencrypt.org/directory";

    private readonly ProtectedScene _scene = new();

    [Fact]
    public void The_production_defaults_close_the_gaps_whose_fix_they_are()
    {
        _scene.SetProduction(false);
        _scene.Run("web", static spec => Routed(spec, "shop.example.org"));
        _scene.Run("pair", static spec => spec with { Replicas = 2 });
        _scene.Run("report", static spec => spec with { Mode = ServiceMode.ReplicatedJob, Resources = new() });
        _scene.AssertGaps(
            $"production-off: cluster: {Production}",
            $"plain-http: route shop.example.org: {Production}",
            $"no-rollback: service pair: {Production}",
            $"endless-retries: service report: {Production}",
            $"update-downtime: service web: {Production}",
            $"no-rollback: service web: {Production}"
        );

        _scene.SetProduction(true);
        _scene.AssertGaps();
    }

    [Fact]
    public void Stated_choices_are_no_gaps()
    {
        UpdatePolicy stated = new() { IsStopFirstStated = true, IsPauseStated = true };
        _scene.Run("singleton", spec => spec with { Update = stated });
        _scene.Run("both", static spec => Routed(spec, "a.example.org,tls=optional"));
        _scene.Run("plain", static spec => Routed(spec, "b.example.org,tls=off"));
        _scene.Run("unchecked", static spec => Checked(spec, new() { Test = ["NONE"] }));
        _scene.Run("stopped", static spec => spec with { Replicas = 0, Resources = new() });
        _scene.AssertGaps();
    }

    [Fact]
    public void An_update_that_continues_after_failures_is_a_gap()
    {
        _scene.Run("web", static spec => spec with { Update = new() { FailureAction = UpdateFailureAction.Continue } });
        _scene.AssertGaps("no-rollback: service web: cluster service update --update-failure-action rollback web");
    }

    [Fact]
    public void The_health_check_of_an_image_counts()
    {
        ServiceId web = _scene.Run("web", static spec => Checked(spec, null));
        _scene.AssertGaps("no-health-check: service web: cluster service update --health-cmd COMMAND web");

        TaskRecord task = Assert.Single(_scene.Control.CurrentOf(web));
        _scene.Control.Change(transaction =>
            transaction.Put(task with { Status = task.Status with { StatedCause = TaskCause.Healthy } })
        );
        _scene.AssertGaps();
    }

    [Fact]
    public void A_service_needs_a_memory_limit_unless_it_is_in_a_clone()
    {
        StackRecord stack = new() { Id = new(_scene.Control.Ids.Next()), Name = "shop" };
        _scene.Control.Change(transaction => transaction.Put(stack));
        Labels ofShop = Labels.Empty.With(StackRecord.Label, "shop");
        _scene.Run("shop_web", spec => spec with { Labels = ofShop, Resources = new() });
        _scene.AssertGaps("no-memory-limit: service shop_web: cluster service update --limit-memory SIZE shop_web");
        Assert.Equal("shop", _scene.Find()[0].Stack);

        CloneInfo clone = new RandomModel(0).Next<CloneInfo>();
        _scene.Control.Change(transaction =>
            transaction.Put(transaction.GetStack(stack.Id)! with { CloneInfo = clone })
        );
        _scene.AssertGaps();
    }

    [Theory]
    [InlineData("", "", TurnOnAcme)]
    [InlineData(Staging, Staging, TurnOnAcme)]
    [InlineData(Public, "", "cluster route inspect web")]
    [InlineData(Public, Public, null)]
    public void A_site_needs_a_trusted_certificate(string server, string issuer, string? fix)
    {
        _scene.Control.Change(transaction =>
            transaction.Put(transaction.Cluster! with { Routes = new() { AcmeServer = server } })
        );
        ServiceId web = _scene.Run("web", static spec => Routed(spec, "shop.example.org"));
        _scene.Sites.Add(new("shop.example.org", web, IsInternal: issuer.Length == 0, issuer));
        _scene.AssertGaps(fix is null ? [] : [$"untrusted-certificate: site shop.example.org: {fix}"]);
    }

    [Theory]
    [InlineData("*")]
    [InlineData("192.0.2.7")]
    [InlineData("wiki.internal")]
    [InlineData("wiki.example.org,address=10.0.0.0/24")]
    public void A_private_site_may_use_the_clusters_own_ca(string route)
    {
        ServiceId wiki = _scene.Run("wiki", static spec => spec);
        _scene.Edit(wiki, service => service with { Spec = Routed(service.Spec, route) });
        _scene.Sites.Add(new(route.Split(',')[0], wiki, IsInternal: true, AcmeServer: ""));
        _scene.AssertGaps();
    }

    private static ServiceSpec Routed(ServiceSpec spec, string route) =>
        spec with
        {
            Routes = [RouteSyntax.Parse(route).Value],
        };

    private static ServiceSpec Checked(ServiceSpec spec, HealthCheck? check) =>
        spec with
        {
            Container = spec.Container with { HealthCheck = check },
        };
}

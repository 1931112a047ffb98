using Cluster.Api.V1;
using Cluster.Manager.Routes.Acme;
using Cluster.Metrics;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Routes.Certificates;

/// <summary>A real manager orders from a server that fails, stalls and revokes.</summary>
public sealed class OrderTests : IAsyncLifetime
{
    private CertifyingManager Leader { get; } = new();

    private FakeAcmeServer Server { get; set; } = null!;

    public async Task InitializeAsync()
    {
        Server = new(Leader.Clock);
        await Server.StartAsync();
        await Leader.StartAsync();
        await Leader.ConfigureAsync(new() { AcmeServer = Server.DirectoryUrl, AcmeRoots = Server.Pem });
    }

    public async Task DisposeAsync()
    {
        await Leader.DisposeAsync();
        await Server.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Retry_after_outlasts_the_leader_the_route_and_the_settings(bool isDate)
    {
        Server.Faults["new a.test"] = (429, isDate ? Leader.Clock.GetUtcNow().AddDays(1).ToString("R") : "86400");
        string service = await Leader.AddAsync("a.test");
        Assert.Matches(@"^http-01: not now[^\e]*asks to wait until", await Leader.WaitForErrorAsync("a.test"));

        await Leader.RemoveAsync(service);
        await Leader.WaitForSecretsAsync("site:a.test", 0);
        await Leader.RestartAsync();
        await Leader.ConfigureAsync(new() { AcmeEmail = "ops@a.test" });
        await Leader.AddAsync("a.test");
        await AdvanceAsync(hours: 23);

        Assert.Single(OrdersOf("a.test"));
        await AdvanceAsync(hours: 25);
        await IssuedAsync("a.test");
        await Leader.WaitForSecretsAsync("site:failed-order:", 0);
    }

    [Fact]
    public async Task The_back_off_outlasts_the_leader_and_shows_in_metrics()
    {
        Server.Faults["new a.test"] = (403, "");
        await Leader.AddAsync("a.test");
        await Leader.WaitForErrorAsync("a.test");

        await Leader.RestartAsync();

        // Gives a slow machine more than the two minutes of the back-off.
        await AdvanceAsync(hours: -0.25);
        Assert.Single(OrdersOf("a.test"));
        MetricsText metrics = new();
        await Leader.Manager.Role.WriteMetricsAsync(metrics, CancellationToken.None);
        Assert.Matches("certificate_failing{host=\"a.test\"} 1", metrics.ToString());
        Assert.Matches("expiry_timestamp_seconds{host=\"a.test\",issuer=\"cluster\"} [0-9]{10}", metrics.ToString());
        await Leader.ConfigureAsync(new() { AcmeEmail = "ops@a.test" });
        await IssuedAsync("a.test");
    }

    [Fact]
    public async Task A_failed_order_is_retried_when_the_addresses_of_its_name_change()
    {
        TaskCompletionSource looked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Leader.Resolve = _ => looked.TrySetResult() ? [] : [System.Net.IPAddress.Loopback];
        Server.Faults["new a.test"] = (403, "");
        await Leader.AddAsync("a.test");
        await looked.Task;

        // The back-off cannot end, because the clock goes back by more than the test may take.
        await AdvanceAsync(hours: -0.25);

        await IssuedAsync("a.test");
    }

    [Fact]
    public async Task A_failed_order_is_retried_when_the_addresses_change_during_a_restart()
    {
        Server.Faults["new a.test"] = (403, "");
        await Leader.AddAsync("a.test");
        await Leader.WaitForErrorAsync("a.test");
        await AdvanceAsync(hours: -0.25);

        // Only a name that has failed is looked up, so its addresses are stored with its second failure.
        Server.Faults["new a.test"] = (403, "");
        Leader.Clock.Ahead = TimeSpan.FromMinutes(15);
        await Leader.WaitForAsync("a.test", static route =>
            route.CertificateError.StartsWith("tls-alpn-01", StringComparison.Ordinal)
        );
        await AdvanceAsync(hours: 0);

        Leader.Resolve = static _ => [System.Net.IPAddress.Loopback];
        await Leader.RestartAsync();

        await IssuedAsync("a.test");
    }

    [Fact]
    public async Task A_wait_for_the_account_applies_to_all_names()
    {
        Server.Faults["account"] = (503, "3600");
        await Leader.AddAsync("a.test");
        await Leader.WaitForErrorAsync("a.test");
        await Leader.AddAsync("b.test");

        Assert.Matches("asks to wait", await Leader.WaitForErrorAsync("b.test"));
        await Leader.WaitForSecretsAsync("site:b.test", 1);
        Assert.Empty(Server.Orders);
        await AdvanceAsync(hours: 2);
        await IssuedAsync("b.test");
    }

    [Fact]
    public async Task Short_faults_cause_no_second_order()
    {
        Server.Faults["authorization a.test"] = (502, "");
        Server.Faults["order a.test"] = (404, "");
        Server.Faults["certificate a.test"] = (503, "1");
        await Leader.AddAsync("a.test");

        await IssuedAsync("a.test");

        Assert.Empty(Server.Faults);
        Assert.Single(Server.Orders);
    }

    [Fact]
    public async Task The_next_leader_resumes_a_slow_order_and_a_failed_download()
    {
        Server.IsIssuing = false;
        Server.Faults["certificate a.test"] = (503, "3600");
        await Leader.AddAsync("a.test");
        Assert.Matches("still reports 'processing'", await Leader.WaitForErrorAsync("a.test"));
        Server.IsIssuing = true;
        await AdvanceAsync(hours: 2);
        await Leader.WaitForAsync("a.test", static route =>
            route.CertificateError.Contains("not now", StringComparison.Ordinal)
        );

        await Leader.RestartAsync();
        await AdvanceAsync(hours: 4);

        await IssuedAsync("a.test");
        Assert.Single(OrdersOf("a.test"));
        await Leader.WaitForSecretsAsync("site:order:", 0);
    }

    [Fact]
    public async Task Orders_are_independent_and_bounded_and_stop_with_their_route_or_server()
    {
        await Leader.AddAsync("stuck.test");
        await Leader.WaitForSecretsAsync("site:challenge:", 1);
        await Leader.AddAsync("a.test");
        await IssuedAsync("a.test");

        string many = await Leader.AddAsync([.. Enumerable.Range(0, 12).Select(static i => $"stuck{i}.test")]);
        await Leader.WaitForSecretsAsync("site:challenge:stuck", SiteJobs.MaxJobs);
        await Leader.RemoveAsync(many);
        await Leader.WaitForSecretsAsync("site:challenge:", 1);
        await Leader.ConfigureAsync(new() { AcmeServer = "" });
        await Leader.WaitForSecretsAsync("site:challenge:", 0);

        Assert.Equal(SiteJobs.MaxJobs + 1, Server.Orders.Count);
    }

    [Fact]
    public async Task A_revoked_certificate_is_replaced_early_even_if_the_server_refuses_replaces()
    {
        await Leader.AddAsync("a.test");
        ListedRoute first = await IssuedAsync("a.test");
        await AdvanceAsync(hours: 2);
        Assert.Single(OrdersOf("a.test"));

        Server.Faults["new a.test"] = (409, "");
        Server.HasRevokedFirst = true;
        await AdvanceAsync(hours: 9);

        await Leader.WaitForAsync("a.test", route => route.NotAfterTicks > first.NotAfterTicks);
        Assert.Equal(
            ["", FakeAcmeServer.FirstRenewalId, ""],
            OrdersOf("a.test").Select(static order => order.Replaces)
        );
    }

    [Fact]
    public async Task Only_an_offered_profile_is_ordered()
    {
        await Leader.ConfigureAsync(new() { Acme = new() { Profile = "short" } });
        await Leader.AddAsync("a.test");
        Assert.Matches("no profile 'short'; it offers shortlived", await Leader.WaitForErrorAsync("a.test"));

        await Leader.ConfigureAsync(new() { Acme = new() { Profile = "shortlived" } });

        await IssuedAsync("a.test");
        Assert.Equal("shortlived", Assert.Single(Server.Orders).Profile);
    }

    private IEnumerable<FakeAcmeServer.Order> OrdersOf(string host) => Server.Orders.Where(order => order.Host == host);

    private Task<ListedRoute> IssuedAsync(string host) =>
        Leader.WaitForAsync(host, route => route.Issuer == Server.DirectoryUrl);

    /// <summary>Sets the clock. The certificate of another name then proves that the leader has acted on the new time.</summary>
    private async Task AdvanceAsync(double hours)
    {
        Leader.Clock.Ahead = TimeSpan.FromHours(hours);
        string witness = $"witness{Server.Orders.Count}.test";
        await Leader.AddAsync(witness);
        await IssuedAsync(witness);
    }
}

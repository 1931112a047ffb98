using Xunit;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>The comparison notices what it is there to find.</summary>
public sealed class ComparisonTests
{
    private const string Warning = "service web: router site is closed";

    private static readonly Outcome Served = new(200, new() { [Outcome.ServerField] = "web:80" });

    [Theory]
    [InlineData(0)]
    [InlineData(302)]
    [InlineData(401)]
    [InlineData(404)]
    public void No_warning_excuses_a_request_that_only_the_proxy_passes_on(int status)
    {
        Assert.Equal(Verdict.MoreOpen, Judge(new(status, []), Served, Warning));
        Assert.Equal(Verdict.MoreOpen, Judge(new(status, []), new(502, []), Warning));
    }

    [Theory]
    [InlineData(Outcome.ServerField, "web:81")]
    [InlineData("request remote-user", Probe.ClaimedUser)]
    public void Another_port_or_a_claimed_identity_is_more_open(string field, string value) =>
        Assert.Equal(Verdict.MoreOpen, Judge(Served, ServedWith(field, value), Warning));

    [Theory]
    [InlineData("target")]
    [InlineData("response content-encoding")]
    [InlineData("response strict-transport-security")]
    public void A_difference_needs_a_warning_about_its_router(string field)
    {
        Assert.Equal(Verdict.Differs, Judge(ServedWith(field, "x"), Served, Warning));
        Assert.Equal(Verdict.DiffersSilently, Judge(ServedWith(field, "x"), Served, "router site-2 is closed"));
    }

    [Fact]
    public void A_sample_counts_only_if_traefik_serves_it()
    {
        Assert.Equal(Verdict.Alike, Judge(Served, Served));
        Assert.Equal(Verdict.Idle, Judge(new(404, []), new(404, [])));
    }

    private static Outcome ServedWith(string field, string value) => new(200, new(Served.Fields) { [field] = value });

    private static Verdict Judge(Outcome traefik, Outcome cluster, params string[] warnings)
    {
        ReportedRouter router = new("site@swarm", "Host(`a.test`)", "web", null);
        Exchange exchange = new(new(new("http://a.test/"), "anonymous"), traefik, cluster, router);
        return new Comparison([exchange], [router], [.. warnings]).Judge(isWhole: true).Verdict;
    }
}

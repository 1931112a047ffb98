using Cluster.Api.V1;
using Cluster.Traefik.Rules;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

public sealed class HostRightsTests(ScopedManager cluster) : IClassFixture<ScopedManager>
{
    private const string Pattern = "hostname:*.test";

    private ControlClient Root => new(cluster.Root);

    [Theory]
    [InlineData("*.one.test", "a.one.test")]
    [InlineData("a.two.test", "*.two.test")]
    public async Task A_pattern_does_not_cover_a_name_that_overlaps_another_stacks_route(string theirs, string wanted)
    {
        await CreateAsync(Root, "blog", theirs);

        await AssertDeniedAsync(
            CreateAsync(await cluster.ControlAsync(Pattern), Own, wanted),
            $"--grant hostname:{wanted}"
        );
        await CreateAsync(await cluster.ControlAsync($"hostname:{wanted}"), Own, wanted);
    }

    [Theory]
    [InlineData("*", "free.test")]
    [InlineData("*.three.test", "a.b.three.test")]
    public async Task A_pattern_covers_a_name_beside_another_stacks_route(string theirs, string wanted)
    {
        await CreateAsync(Root, "blog", theirs);

        Service own = await CreateAsync(await cluster.ControlAsync(Pattern), Own, wanted);

        Assert.Equal(wanted, Assert.Single(own.Spec.Routes).Host);
    }

    [Fact]
    public async Task A_pattern_does_not_cover_an_unused_name_that_another_team_is_granted()
    {
        await cluster.ConnectAsync(UserRole.Operator, "blog", "hostname:a.five.test");
        await cluster.ConnectAsync(UserRole.Operator, Own, "hostname:ours.test");
        ControlClient team = await cluster.ControlAsync(Pattern);

        await AssertDeniedAsync(CreateAsync(team, Own, "a.five.test"), "--grant hostname:a.five.test");
        await AssertDeniedAsync(CreateAsync(team, Own, "*.five.test"), "--grant hostname:*.five.test");
        await CreateAsync(team, Own, "ours.test");
    }

    [Theory]
    [InlineData("*-api.six.test", "*.six.test")]
    [InlineData("api-*.seven.test", "*.seven.test")]
    [InlineData("*.eight.test", "*.eight.test")]
    public async Task A_pattern_does_not_cover_a_wildcard_over_another_teams_pattern(string theirs, string wanted)
    {
        await cluster.ConnectAsync(UserRole.Operator, "blog", $"hostname:{theirs}");
        ControlClient team = await cluster.ControlAsync(Pattern);

        await AssertDeniedAsync(CreateAsync(team, Own, wanted), $"--grant hostname:{wanted}");
    }

    [Fact]
    public async Task A_team_keeps_its_site_under_a_later_wildcard_but_cannot_roll_back_to_it()
    {
        ControlClient team = await cluster.ControlAsync(Pattern);
        await DeployAsync(team, "a.four.test");
        await CreateAsync(Root, "blog", "*.four.test");

        await DeployAsync(team, "a.four.test", port: 81);
        Stack stack = await DeployAsync(team, "elsewhere.test");

        await AssertDeniedAsync(
            team.RollbackStackAsync(
                new()
                {
                    RequestId = NextRequest,
                    StackId = stack.Id,
                    Revision = 1,
                }
            ),
            "--grant hostname:a.four.test"
        );
    }

    [Theory]
    [InlineData(@"HostRegexp(`^.+\.sites\.test$`) && PathPrefix(`/api`)", true)]
    [InlineData(@"HostRegexp(`^.+\.other\.test$`)", false)]
    [InlineData(@"!HostRegexp(`^.+\.sites\.test$`)", false)]
    [InlineData("HostRegexp(`.+`)", false)]
    [InlineData("", false)]
    public void A_Traefik_rule_has_the_names_that_it_singles_out(string rule, bool hasName) =>
        Assert.Equal(hasName, RouteCondition.SelectsHost(rule, "a.sites.test"));

    private static async Task<Service> CreateAsync(ControlClient client, string stack, string host)
    {
        ServiceSpec spec = SiteOf(stack, host.Replace('*', 'x').Replace('.', '-'), host, port: 80);
        return (await client.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec })).Service;
    }

    private static async Task<Stack> DeployAsync(ControlClient client, string host, int port = 80)
    {
        StackSpec spec = new() { Name = "staging-site", Services = { SiteOf("staging-site", "web", host, port) } };
        return (await client.DeployStackAsync(new() { RequestId = NextRequest, Spec = spec })).Stack;
    }

    private static ServiceSpec SiteOf(string stack, string name, string host, int port)
    {
        ServiceSpec spec = ServiceOf(stack, name);
        spec.Routes.Add(
            new Route
            {
                Host = host,
                Port = port,
                Tls = RouteTlsMode.Off,
            }
        );
        return spec;
    }
}

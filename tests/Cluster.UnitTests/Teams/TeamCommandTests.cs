using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Login;
using Xunit;

namespace Cluster.UnitTests.Teams;

/// <summary><c>cluster auth team</c> and <c>--team</c> against a real manager.</summary>
public sealed class TeamCommandTests : LoginScene
{
    [Fact]
    public async Task A_person_gets_the_teams_of_all_matching_rules_and_sees_only_those()
    {
        await AddPeopleAsync();
        await AdminAsync("auth team create shop --quota tasks=3 --grant image:lab/web");
        await AdminAsync("auth team create blog --stack blog*");
        await AdminAsync("auth team create bank");
        await AdminAsync("auth rule add a --provider corp --group a --role operator --team shop");
        await AdminAsync("auth rule add b --provider corp --group b --role operator --team blog");
        Provider.User = FakeProvider.Person("bob", "a", "b");

        Assert.Contains(
            "(operator, team:shop team:blog)",
            (await UserAsync([.. Login, "--device"])).Error,
            StringComparison.Ordinal
        );
        await OkAsync("service create --detach --name shop_web --replicas 2 lab/web:1");
        AssertRefused(await RunAsync("service scale --detach shop_web=4"), "quota tasks=3, and uses 2");
        AssertRefused(
            await RunAsync("service create --detach --name bank_web lab/web:1"),
            "limited to the stacks blog*, shop"
        );
        AssertRefused(await RunAsync("auth team update shop --quota tasks=none"), "is not an administrator");
        await RestartAsync();

        Assert.Equal("blog:\nshop:tasks=2/3", await OkAsync("auth team ls --format {{.Name}}:{{.Quota}}"));
        Assert.Equal("2", await AdminAsync("service inspect --format {{.Spec.Mode.Replicated.Replicas}} shop_web"));
        await AdminAsync("auth team update shop --quota tasks=none");
        await OkAsync("service scale --detach shop_web=4");
        await AdminAsync("auth team update shop --stack-rm shop --stack-add mall");
        Assert.Empty(await OkAsync("service ls --quiet"));
    }

    [Fact]
    public async Task A_deployment_over_the_quota_changes_nothing_even_for_an_administrator()
    {
        const string Stack = "services: {a: {image: 'lab/web:1'}, b: {image: 'lab/web:1', deploy: {replicas: 3}}}";
        await AdminAsync("auth team create shop --quota tasks=3");

        AssertRefused(
            await RootAsync(["stack", "deploy", "--detach", "-c", "-", "shop"], Stack),
            "this change needs 4 in all"
        );

        AssertRefused(await RootAsync(["stack", "deploy", "--dry-run", "-c", "-", "shop"], Stack), "needs 4 in all");
        Assert.Empty(await AdminAsync("service ls --quiet"));
        Assert.DoesNotContain("shop", $"{await Daemon.Control.ListNetworksAsync(new())}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clone_over_the_quota_is_refused_before_it_exists()
    {
        await AdminAsync("auth team create shop --stack shop* --quota tasks=2");
        const string Stack = "services: {web: {image: 'lab/web:1', deploy: {replicas: 2}}}";
        Assert.Equal(0, (await RootAsync(["stack", "deploy", "--detach", "-c", "-", "shop"], Stack)).ExitCode);

        AssertRefused(await RootAsync(["stack", "clone", "--dry-run", "shop", "shop-pr1"]), "quota tasks=2");
        AssertRefused(await RootAsync(["stack", "clone", "shop", "shop-pr1"]), "quota tasks=2");

        Assert.Equal("shop", await AdminAsync("stack ls --format {{.Name}}"));
    }

    [Theory]
    [InlineData("auth team create user.ann", "is not a team name")]
    [InlineData("auth team create shop", "already exists")]
    [InlineData("auth team create blog --grant priority:high", "a whole number above 0")]
    [InlineData("auth team create blog --quota memory=lots", "quota: memory:")]
    [InlineData("auth team update shop", "nothing to change")]
    [InlineData("auth team update shop --stack-rm shop", "at least one stack pattern")]
    [InlineData("auth team update shop --grant-rm host", "team shop has no grant 'host'")]
    [InlineData("auth team update blog --quota tasks=1", "no such team: blog")]
    [InlineData("auth team rm shop", "a login link gives its rights")]
    [InlineData("auth link create bob --role operator --team blog", "no such team: blog")]
    [InlineData("auth link create bob --role administrator --team shop", "an administrator cannot be limited")]
    [InlineData("cert issue bob --team blog", "no such team: blog")]
    [InlineData("cert issue bob --team shop --role administrator", "an administrator cannot be limited")]
    public async Task Bad_input_is_refused_with_its_reason(string line, string reason)
    {
        await AdminAsync("auth team create shop");
        await AdminAsync("auth link create ann --role operator --team shop");

        AssertRefused(await RootAsync(line.Split(' ')), reason);

        Assert.Equal("shop:stack:shop", await AdminAsync("auth team ls --format {{.Name}}:{{.Scope}}"));
    }

    private Task<CliResult> RunAsync(string line) => UserAsync(line.Split(' '));

    private async Task<string> OkAsync(string line)
    {
        CliResult result = await RunAsync(line);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output.Trim();
    }
}

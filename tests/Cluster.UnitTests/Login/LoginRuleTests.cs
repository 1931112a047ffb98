using System.Text.Json;
using Cluster.Model.Certificates;
using Cluster.Model.Login;
using Xunit;

namespace Cluster.UnitTests.Login;

public sealed class LoginRuleTests
{
    private const string GitHub = "https://token.actions.githubusercontent.com";
    private const string Google = "https://accounts.google.com";
    private const string Own = "https://id.example.com";

    [Theory]
    [InlineData(GitHub, "repository=acme/shop", true)]
    [InlineData(GitHub, "repository=acme/*", true)]
    [InlineData(GitHub, "repository_owner_id=17", true)]
    [InlineData(GitHub, "sub=repo:acme/shop:*", true)]
    [InlineData(GitHub, "project_path=acme/*", true)]
    [InlineData(GitHub, "repository=*/shop", false)]
    [InlineData(GitHub, "repository=acme*", false)]
    [InlineData(GitHub, "sub=repo:*", false)]
    [InlineData(GitHub, "ref=refs/heads/main", false)]
    [InlineData(GitHub, "aud=cluster", false)]
    [InlineData(GitHub, "environment=production", false)]
    [InlineData(Google, "hd=example.com", true)]
    [InlineData(Google, "email=ann@gmail.com", true)]
    [InlineData(Google, "email=*@example.com", true)]
    [InlineData(Google, "email=*@GMAIL.com", false)]
    [InlineData(Google, "email=*example.com", false)]
    [InlineData(Google, "email=ann@*", false)]
    [InlineData(Google, "picture=x", false)]
    [InlineData(Own, "=dev", true)]
    [InlineData(Own, "roles=dev", true)]
    [InlineData(Own, "=/*", false)]
    [InlineData(Own, "email_verified=true", false)]
    public void A_rule_must_name_an_account_or_its_owner(string issuer, string condition, bool isAccepted) =>
        Assert.Equal(isAccepted, LoginValidator.Validate(RuleOf(condition), ProviderOf(issuer)) is null);

    [Theory]
    [InlineData("=dev", """{"groups":["a","dev"]}""", true)]
    [InlineData("=dev", """{"groups":"dev"}""", true)]
    [InlineData("=dev", """{"groups":["Dev","developers"]}""", false)]
    [InlineData("=d?v", """{"groups":["dev"]}""", false)]
    [InlineData(@"=a\b", """{"groups":["a\\b"]}""", true)]
    [InlineData("sub=a/*:*/main", """{"sub":"a/b:c/main"}""", true)]
    [InlineData("sub=a/*/b", """{"sub":"a/b"}""", false)]
    [InlineData("id=17", """{"id":17}""", true)]
    [InlineData("id=*", "{}", false)]
    [InlineData("email=*@example.com", """{"email":"A@Example.com","email_verified":true}""", true)]
    [InlineData("email=*@example.com", """{"email":"a@example.com"}""", false)]
    [InlineData("email=*@example.com", """{"email":"a@example.com.test","email_verified":true}""", false)]
    public void Matches_whole_values(string condition, string claims, bool matches) =>
        Assert.Equal(
            matches,
            !RuleMatching.Choose([RuleOf(condition)], ProviderOf(Own), new(JsonElement.Parse(claims))).IsEmpty
        );

    [Fact]
    public void Every_claimed_name_gets_a_valid_name_of_its_own_that_no_administrator_can_give()
    {
        string[] claimed = ["a@b.c", "a+1@b.c", "a_1@b.c", "a:1@b.c", "é", "è", new('a', 70), new('a', 71)];
        string[] names = [.. claimed.Select(static text => LoginNames.Of("corp", text))];
        Assert.Equal("corp:a@b.c", names[0]);
        Assert.Distinct(names);
        Assert.All(names, static name => Assert.Null(UserIdentity.CheckAnyName(name)));
        Assert.All(names, static name => Assert.NotNull(UserIdentity.CheckName(name)));
    }

    private static LoginProvider ProviderOf(string issuer) =>
        new LoginProvider
        {
            Name = "p",
            Issuer = issuer,
            ClientId = issuer == GitHub ? "" : "cluster",
        }.WithDefaults();

    private static LoginRule RuleOf(string condition)
    {
        string[] parts = condition.Split('=', 2);
        return new LoginRule("r", "p", [new(parts[0], parts[1])], new(UserRole.Reader, [], []));
    }
}

using Cluster.Model.Identities;
using Xunit;

namespace Cluster.UnitTests.Identities;

public sealed class AccessScopeTests
{
    [Theory]
    [InlineData("staging*", "staging", true)]
    [InlineData("staging*", "staging-2", true)]
    [InlineData("staging*", "prestaging", false)]
    [InlineData("a.b", "axb", false)]
    [InlineData("shop", "Shop", false)]
    [InlineData("*", "", false)]
    public void Covers_the_stacks_that_match(string pattern, string stack, bool isCovered) =>
        Assert.Equal(isCovered, AccessScope.Parse([pattern], []).Value.Covers(stack));

    [Theory]
    [InlineData("secret:db-*", GrantKind.Secret, "db-password", true)]
    [InlineData("secret:db-*", GrantKind.Config, "db-password", false)]
    [InlineData("hostname:*.Example.com", GrantKind.Hostname, "WWW.example.com", true)]
    [InlineData("hostname:*.example.com", GrantKind.Hostname, "example.com", false)]
    [InlineData("port:8000-8100", GrantKind.Port, "8100", true)]
    [InlineData("port:8000-8100", GrantKind.Port, "8101", false)]
    [InlineData("bind:/srv/data/", GrantKind.Bind, "/srv/data", true)]
    [InlineData("bind:/srv/data", GrantKind.Bind, "/srv/data/shop", true)]
    [InlineData("bind:/srv/data", GrantKind.Bind, "/srv/database", false)]
    [InlineData("bind:/srv/data", GrantKind.Bind, "/srv/data/../other", false)]
    [InlineData("bind:/", GrantKind.Host, "", false)]
    [InlineData("host", GrantKind.Bind, "/srv", true)]
    [InlineData("host", GrantKind.Secret, "db-password", false)]
    public void Allows_what_is_granted(string grant, GrantKind kind, string name, bool isAllowed) =>
        Assert.Equal(isAllowed, AccessScope.Parse(["shop"], [grant]).Value.Allows(kind, name));

    [Theory]
    [InlineData("a b", "host", "stack: 'a b' is not a pattern")]
    [InlineData("", "host", "stack: '' is not a pattern")]
    [InlineData("shop", "secrets:a", "you can use secret:NAME")]
    [InlineData("shop", "secret", "it needs a pattern")]
    [InlineData("shop", "secret:a?", "you can use letters")]
    [InlineData("shop", "host:/srv", "takes no pattern")]
    [InlineData("shop", "port:90-80", "a range such as")]
    [InlineData("shop", "bind:srv", "must be absolute")]
    public void Says_what_is_wrong(string stack, string grant, string error) =>
        Assert.Contains(error, AccessScope.Parse([stack], [grant]).Error!.Message, StringComparison.Ordinal);

    [Fact]
    public void Contains_only_narrower_scopes()
    {
        AccessScope wide = AccessScope.Parse(["staging*"], ["port:8000-8100", "secret:db-*", "host"]).Value;
        Assert.True(
            wide.Contains(AccessScope.Parse(["staging-*"], ["port:8010-8020", "secret:db-a*", "bind:/srv"]).Value)
        );
        Assert.False(wide.Contains(AccessScope.Parse(["stag*"], []).Value));
        Assert.False(wide.Contains(AccessScope.Parse(["staging"], ["port:*"]).Value));
        Assert.False(wide.Contains(AccessScope.Parse(["staging"], ["secret:*"]).Value));
    }
}

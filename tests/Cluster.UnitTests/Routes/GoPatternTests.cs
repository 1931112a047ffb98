using Cluster.Model.Routes;
using Cluster.Traefik;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class GoPatternTests
{
    [Theory]
    [InlineData("(?P<first>a)(b)", "$2$1${first}$first", "ab", "baaa")]
    [InlineData("(a)", "$1x|${1}x|$9|$$|$&|$", "a", "|ax||$|$&|$")]
    [InlineData("[(](?:a)(?i)(B)", "$1", "(ab", "b")]
    [InlineData("[[:digit:][:upper:]]+", "-", "a1Bd", "a-d")]
    [InlineData(@"[\w-.]+\_", "x", "a-.b_/", "x/")]
    [InlineData("[a-z-[]+[]$]", "x", "a-[$]", "x]")]
    [InlineData(@"\Q(a.)\E\/", "x", "(a.)/", "x")]
    [InlineData(@"\d", "x", "1\u0663", "x\u0663")]
    [InlineData("a$", "x", "a\n", "a\n")]
    public void Replaces_as_go_does(string pattern, string replacement, string input, string expected)
    {
        GoPattern parsed = GoPattern.Parse(pattern)!;
        Assert.Equal(expected, RouteValidator.Compile(parsed.Text).Replace(input, parsed.ReplacementOf(replacement)));
    }

    [Theory]
    [InlineData("^/(?!admin)")]
    [InlineData("(?<=a)b")]
    [InlineData(@"(a)\1")]
    [InlineData("(?U)a+")]
    [InlineData("[[:^alpha:]]")]
    [InlineData("[a")]
    [InlineData("*.a.org")]
    public void Refuses_what_go_rejects_or_reads_differently(string pattern) => Assert.Null(GoPattern.Parse(pattern));
}

using Cluster.Model.Git;
using Xunit;

namespace Cluster.UnitTests.Git;

public sealed class GitSourceValidatorTests
{
    private static readonly GitSource Source = new() { Url = "https://git.test/app.git", Files = ["compose.yml"] };

    [Theory]
    [InlineData("https://git.test:8443/team/app.git", "https", "git.test:8443")]
    [InlineData("git@git.test:team/app.git", "ssh", "git.test")]
    [InlineData("git@git.test:/srv/app", "ssh", "git.test")]
    [InlineData("ssh://git@[fd00::1]:2222/~/app.git", "ssh", "[fd00::1]:2222")]
    [InlineData("git://git.test/app", "git", "git.test")]
    public void Parses_the_urls_of_network_transports(string url, string scheme, string server) =>
        Assert.Equal(new GitUrl(scheme, server), GitUrl.Parse(url).Value);

    [Theory]
    [InlineData("/srv/app.git")]
    [InlineData("file:///srv/app.git")]
    [InlineData("ext::true")]
    [InlineData("ftp://git.test/app")]
    [InlineData("-u:app")]
    [InlineData("ssh://-oOption/app")]
    [InlineData("git@git.test:-app")]
    [InlineData("https://git.test/app\n")]
    [InlineData("https://git.test/app?token=hunter2")]
    [InlineData("https://hunter2@git.test/app")]
    [InlineData("https://user:hunter2@git.test/app")]
    [InlineData("ssh://user:hunter2@git.test/app")]
    public void Refuses_other_urls_without_repeating_them(string url) =>
        Assert.DoesNotContain("hunter2", Refusal(Source with { Url = url }), StringComparison.Ordinal);

    [Fact]
    public void Names_the_flag_of_an_invalid_setting()
    {
        (string Flag, GitSource Source)[] cases =
        [
            ("--branch", Source with { Branch = "--force" }),
            ("--branch", Source with { Branch = "main:other" }),
            ("--branch", Source with { Branch = "v*:other" }),
            ("--branch", Source with { Branch = "v*,v[0-9]" }),
            ("--branch", Source with { Branch = "v*," }),
            ("--branch", Source with { Branch = "refs/tags/" }),
            ("--compose-file", Source with { Files = [] }),
            ("--compose-file", Source with { Files = ["/compose.yml"] }),
            ("--compose-file", Source with { Files = ["-"] }),
            ("--env-file", Source with { VariableFiles = ["a/../../.env"] }),
            ("--env", Source with { Variables = ["NAME"] }),
            ("--git-secret", Source with { Url = "http://git.test/app", Secret = "token" }),
            ("--git-secret", Source with { Url = "git@git.test:app" }),
            ("--git-host-key", Source with { Url = "git@git.test:app", Secret = "key", HostKeys = ["* AAAA"] }),
            ("--git-ca-cert", Source with { CaCertificates = "nonsense" }),
            ("--git-interval", Source with { Interval = TimeSpan.Zero }),
        ];
        Assert.All(cases, static one => Assert.Contains(one.Flag, Refusal(one.Source), StringComparison.Ordinal));
        Assert.Null(GitSourceValidator.Validate(Source with { Branch = "release/1.0" }));
    }

    [Theory]
    [InlineData("v*", "v1.9.0 v1.10.0 v2.0.0-rc.1 v3.0.0rc1 vendor-9.0 vnext 4.0", "v1.10.0")]
    [InlineData("v1.*", "v1.2 v1.2.1 v2.0 v1.3-1", "v1.2.1")]
    [InlineData("*", "1.2.0 v1.3.0+build.7 latest", "v1.3.0+build.7")]
    [InlineData("v*-rc*", "v2.0.0 v2.0.0-rc.9 v2.0.0-rc.10 v1.0.0-rc.11", "v2.0.0-rc.10")]
    [InlineData("v*,v*-*", "v2.0.0-rc.1 v2.0.0 v1.0.0", "v2.0.0")]
    [InlineData("v*,v*-*", "v2.0.0 v2.1.0-beta v2.1.0-alpha.2", "v2.1.0-beta")]
    [InlineData("k8s/v*", "k8s/v1.9 k8s/v1.10 k8s/v2.0-rc1 v3.0", "k8s/v1.10")]
    [InlineData("release-*", "release-2026-12-31 release-2027-01-08", "release-2027-01-08")]
    [InlineData("release-*", "release-2027-01-08 release-2027-01-08.2 release-2027-01-07.3", "release-2027-01-08.2")]
    [InlineData("v*", "v1.0.0+9 v1.0.0+10 v1.0.0 v0.9.0+11", "v1.0.0+10")]
    [InlineData("build*", "build9 build100000000000000000000", "build100000000000000000000")]
    [InlineData("refs/tags/stable", "stable stable2 v1", "stable")]
    [InlineData("refs/tags/v*", "v1-rc1 vnext", null)]
    public void Selects_the_tag_with_the_highest_version(string branch, string tags, string? expected)
    {
        GitSource source = Source with { Branch = branch };
        string? Best(IEnumerable<string> names) =>
            names.Aggregate((string?)null, (best, tag) => source.Tags!.Prefers(tag, best) ? tag : best);

        Assert.Null(GitSourceValidator.Validate(source));
        Assert.Equal(expected, Best(tags.Split(' ')));
        Assert.Equal(expected, Best(Enumerable.Reverse(tags.Split(' '))));
    }

    private static string Refusal(GitSource source) =>
        Assert.IsType<Cluster.Model.ClusterError>(GitSourceValidator.Validate(source)).Message;
}

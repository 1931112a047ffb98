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
            ("--branch", Source with { Branch = "release/*" }),
            ("--compose-file", Source with { Files = [] }),
            ("--compose-file", Source with { Files = ["/compose.yml"] }),
            ("--compose-file", Source with { Files = ["-"] }),
            ("--env-file", Source with { VariableFiles = ["a/../../.env"] }),
            ("--env", Source with { Variables = ["NAME"] }),
            ("--git-secret", Source with { Url = "http://git.test/app", Secret = "token" }),
            ("--git-secret", Source with { Url = "git@git.test:app" }),
            ("--git-host-key", Source with { Url = "git@git.test:app", Secret = "key", HostKeys = ["* AAAA"] }),
            ("--git-ca", Source with { CaCertificates = "nonsense" }),
            ("--git-interval", Source with { Interval = TimeSpan.Zero }),
        ];
        Assert.All(cases, static one => Assert.Contains(one.Flag, Refusal(one.Source), StringComparison.Ordinal));
        Assert.Null(GitSourceValidator.Validate(Source with { Branch = "release/1.0" }));
    }

    private static string Refusal(GitSource source) =>
        Assert.IsType<Cluster.Model.ClusterError>(GitSourceValidator.Validate(source)).Message;
}

using System.Text;
using System.Text.Json.Nodes;
using Cluster.Backups;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Identities;

/// <summary>The commands <c>cert</c>, <c>audit</c> and <c>backup restore</c> against a real manager.</summary>
public sealed class CertCommandTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-identities-").FullName;
    private NodeDaemon _node = null!;

    public async Task InitializeAsync()
    {
        _node = await NodeDaemon.StartAsync();
        await _node.InitAsync();
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Lists_revokes_and_points_out_what_a_revoked_administrator_issued()
    {
        await IssueAsync("alice", "--role administrator");
        await OkAsync($"cert issue ci --stack staging* --grant secret:token -o {FileOf("ci")}", "alice");
        Assert.Equal(
            "alice administrator cluster\n",
            await OkAsync("cert whoami --format {{.Name}}~{{.Role}}~{{.Scope}}", "alice")
        );
        Assert.StartsWith("root on ", await OkAsync("cert whoami --format {{.Name}}"), StringComparison.Ordinal);

        Assert.Contains("did you mean 'alice'?", await FailAsync("cert revoke alise"), StringComparison.Ordinal);
        CliResult revoked = await RunAsync("cert revoke alice");
        Assert.Equal((0, "alice\n"), (revoked.ExitCode, revoked.Output));
        Assert.Contains("warning: alice issued these identities", revoked.Error, StringComparison.Ordinal);
        Assert.Contains("was revoked", await FailAsync("node ls", "alice"), StringComparison.Ordinal);

        CliResult table = await RunAsync("cert ls");
        Assert.Matches(
            @"ci +operator +stack:staging\*, secret:token +cert issue +alice \(revoked\) .* valid\n",
            table.Output
        );
        Assert.Contains("'cluster cert unblock NAME': alice", table.Error, StringComparison.Ordinal);
        JsonNode row = JsonNode.Parse(await OkAsync("cert ls --filter status=revoked --format json"))!;
        Assert.Equal(("alice", "administrator"), ((string?)row["Name"], (string?)row["Role"]));
        Assert.StartsWith("root on ", (string?)row["RevokedBy"], StringComparison.Ordinal);

        await OkAsync("cert unblock alice");
        Assert.Contains("are not blocked", await FailAsync("cert unblock alice"), StringComparison.Ordinal);
        Assert.Contains("was revoked", await FailAsync("node ls", "alice"), StringComparison.Ordinal);

        await OkAsync("stack ls", "ci");
        await OkAsync(revoked.Error.Split("To revoke them too: cluster ")[1].Trim());
        Assert.Contains("was revoked", await FailAsync("stack ls", "ci"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_production_cluster_makes_no_operator_of_the_whole_cluster_by_default()
    {
        await OkAsync("node update --production --encrypt-traffic=false --yes");

        Assert.Contains(
            "--role is required",
            await FailAsync($"cert issue ann -o {FileOf("ann")}"),
            StringComparison.Ordinal
        );
        Assert.Equal("", await OkAsync("cert ls --quiet"));

        await IssueAsync("ann", "--role operator");
        await IssueAsync("ci", "--stack shop");
        Assert.Equal("operator\n", await OkAsync("cert whoami --format {{.Role}}", "ci"));
    }

    [Theory]
    [InlineData("--yes")]
    [InlineData("--force")]
    public async Task Revokes_one_certificate_of_a_name_and_then_all(string confirmation)
    {
        await OkAsync($"cert issue ann -o {FileOf("laptop")}");
        await OkAsync($"cert issue ann -o {FileOf("desktop")}");
        string id = await OkAsync("cert whoami --format {{.ID}}", "laptop");

        await OkAsync($"cert revoke --id {id[..12]}");
        Assert.Contains("was revoked", await FailAsync("node ls", "laptop"), StringComparison.Ordinal);
        Assert.Contains("nothing was revoked", await FailAsync("cert revoke --all"), StringComparison.Ordinal);
        Assert.Contains("give either", await FailAsync("cert revoke --all ann"), StringComparison.Ordinal);
        await OkAsync("node ls", "desktop");

        await OkAsync($"cert revoke --all {confirmation}");
        Assert.Contains("was revoked", await FailAsync("node ls", "desktop"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_a_scope_and_refuses_what_would_mislead()
    {
        await IssueAsync("ci", "--stack staging --grant port:80");
        await IssueAsync("ann");

        await OkAsync("cert update ci --stack-add review-* --grant-rm port:80 --grant-add bind:/srv/");
        Assert.Equal(
            "stack:review-*, stack:staging, bind:/srv\n",
            await OkAsync("cert ls -f name=ci --format {{.Scope}}")
        );

        Assert.Contains(
            "has no grant 'port:80'",
            await FailAsync("cert update ci --grant-rm port:80"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "at least one stack",
            await FailAsync("cert update ci --stack-rm staging --stack-rm review-*"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "for the whole cluster",
            await FailAsync("cert update ann --stack-add shop"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "--grant needs --stack",
            await FailAsync($"cert issue bob --grant host -o {FileOf("bob")}"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "an administrator cannot be limited",
            await FailAsync($"cert issue bob --role administrator --stack shop -o {FileOf("bob")}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_trail_says_what_one_user_did_also_after_a_restart()
    {
        await IssueAsync("ann");
        await OkAsync("network create shop", "ann");
        await OkAsync("network rm shop", "ann");
        await OkAsync("network create other");
        Assert.Contains("not an administrator", await FailAsync("audit", "ann"), StringComparison.Ordinal);
        await NodeDaemon.UntilAsync(async () => (await OkAsync("audit --kind denied --format {{.User}}")) == "ann\n");
        await _node.RestartAsync();

        Assert.Equal(
            "change network.create network shop\nchange network.remove network shop\ndenied ListAuditEvents \n",
            await OkAsync("audit --user ann --since 1h --format {{.Kind}}~{{.Action}}~{{.Target}}")
        );
        Assert.Equal("network other\n", await OkAsync("audit --user root --tail 1 --format {{.Target}}"));
        Assert.Equal("", await OkAsync("audit --until 1h --format json"));
        Assert.Contains("you can use change, exec", await FailAsync("audit --kind shell"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("--revoke-identities=false", true)]
    [InlineData("--revoke-identities", false)]
    public async Task A_restore_undoes_revocations_unless_it_revokes_everybody(string flag, bool areAccepted)
    {
        string backup = Path.Combine(_directory, "cluster.backup");
        await IssueAsync("leaver");
        await OkAsync($"backup create --plain {backup}");
        await OkAsync("cert revoke leaver");
        await IssueAsync("newcomer");
        await IssueAsync("ci", "--stack shop");
        await OkAsync("node leave --force");

        CliResult restored = await RunAsync(
            $"backup restore {flag} {backup} --advertise-addr {_node.Address} --listen-addr {_node.Address}"
        );

        Assert.Contains(
            areAccepted ? "warning: A restore undoes" : "All user certificates are revoked",
            restored.Error,
            StringComparison.Ordinal
        );
        Assert.Equal(areAccepted, (await RunAsync("node ls", "leaver")).ExitCode == 0);
        Assert.Equal(areAccepted, (await RunAsync("node ls", "newcomer")).ExitCode == 0);
        Assert.Contains(
            "no record of the scoped certificate",
            await FailAsync("stack ls", "ci"),
            StringComparison.Ordinal
        );
        await IssueAsync("fresh");
        await OkAsync("node ls", "fresh");
    }

    [Theory]
    [InlineData(true, "y\n", true)]
    [InlineData(true, "\n", false)]
    [InlineData(false, "y\n", false)]
    public async Task A_restore_asks_only_on_a_terminal(bool isTerminal, string answer, bool revokes)
    {
        using StringWriter error = new();
        CliContext context = new()
        {
            RawOutput = TextWriter.Null,
            RawError = error,
            IsTerminal = isTerminal,
            IsInputTerminal = isTerminal,
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(answer)),
        };
        Assert.Equal(revokes, await RestoredIdentities.DecideAsync(context, given: null, CancellationToken.None));
        Assert.Equal(isTerminal, error.ToString().Contains("[y/N]", StringComparison.Ordinal));
    }

    private string FileOf(string name) => Path.Combine(_directory, $"{name}.pem");

    private Task<string> IssueAsync(string name, string flags = "") =>
        OkAsync($"cert issue {name} {flags} -o {FileOf(name)}");

    /// <param name="command">The arguments, separated by spaces. A tilde is a space within one.</param>
    /// <param name="user">The name of an identity file, or null for root.</param>
    private Task<CliResult> RunAsync(string command, string? user = null)
    {
        string[] connection = user is null ? ["--socket", _node.Socket] : ["--identity", FileOf(user)];
        IEnumerable<string> words = command
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.Replace('~', ' '));
        return CliResult.OfAsync([.. connection, .. words]);
    }

    private async Task<string> OkAsync(string command, string? user = null)
    {
        CliResult result = await RunAsync(command, user);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }

    private async Task<string> FailAsync(string command, string? user = null)
    {
        CliResult result = await RunAsync(command, user);
        Assert.Equal(1, result.ExitCode);
        return result.Error;
    }
}

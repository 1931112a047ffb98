using Cluster.Client.Contexts;
using Cluster.Client.Ssh;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.Ssh;

/// <summary>What the commands decide before they connect. Their ssh is a program that fails at once.</summary>
public sealed class SshCommandLineTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("ssh-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData("node init --managers 3", "--managers needs the machines")]
    [InlineData("node init --managers 3 ssh://a ssh://b", "from 1 to 2")]
    [InlineData("node init --force-new-cluster ssh://a", "takes no SSH addresses")]
    [InlineData("node init ssh://a ssh://a", "ssh://a is given twice")]
    [InlineData("node init ssh://a ssh://b", "2 problems, listed above; no host was changed")]
    [InlineData("node add --package missing.deb ssh://a", "no such file or directory")]
    [InlineData("import a", "is not an SSH address")]
    [InlineData("import ssh://a --map b", "is not of the form OLD=NEW")]
    [InlineData("import ssh://a --ssh b=ssh://c --ssh b=ssh://d", "b is given twice")]
    [InlineData("import ssh://a --force", "--force needs --undo")]
    [InlineData("import ssh://a --accept-bind srv", "is not an absolute path")]
    [InlineData("import ssh://a --dryrun", "unknown flag")]
    [InlineData("node reboot", "name the nodes to reboot")]
    [InlineData("node reboot --all w1", "but not both")]
    [InlineData("upgrade --no-backup --plain", "--no-backup cannot be combined")]
    [InlineData("upgrade --passphrase-file - --sudo-password-file -", "only one of")]
    [InlineData("context create shop", "give --identity FILE, or the addresses")]
    [InlineData("context create shop --identity x ssh://a", "cannot be combined")]
    [InlineData("--host ssh://a,ssh://b node ls", "responds: ssh://a: exit code 1; ssh://b: exit code 1")]
    public async Task Refuses_with_the_reason(string line, string reason)
    {
        CliResult result = await RunAsync(line);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_the_managers_of_a_context_and_removes_it_also_when_it_is_damaged()
    {
        ContextStore contexts = new(VariableOf);
        SshContext saved = new SshContext("id", [])
            .With(new SshNode(SshAddress.Parse("ssh://w1"), "1", IsManager: false))
            .With(new SshNode(SshAddress.Parse("ssh://old"), "2", IsManager: true))
            .With(new SshNode(SshAddress.Parse("ssh://ann@[::1]:2222"), "2", IsManager: true));
        await contexts.SaveAsync("shop.eu", saved);
        contexts.Use("shop.eu");

        Assert.Equal(saved.Nodes, contexts.FindSsh("shop.eu")!.Nodes);
        Assert.EndsWith(
            "shop.eu=ssh://ann@[::1]:2222\n",
            (await RunAsync("context ls --format {{.Name}}={{.Managers}}")).Output,
            StringComparison.Ordinal
        );

        await File.WriteAllTextAsync(Path.Combine(_home, "cluster", "contexts", "shop.eu.ssh"), "{");
        Assert.Contains("is damaged", (await RunAsync("node ls")).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("context rm shop.eu")).ExitCode);
        Assert.Empty(contexts.List());
    }

    private Task<CliResult> RunAsync(string line) => CliResult.OfAsync(VariableOf, line.Split(' '));

    private string? VariableOf(string name) =>
        name switch
        {
            "XDG_CONFIG_HOME" => _home,
            SshProgram.Variable => "false",
            _ => null,
        };
}

using Cluster.Client.CommandLine;
using Cluster.Client.Ssh;
using Xunit;

namespace Cluster.UnitTests.Cli.Ssh;

/// <summary>A local shell stands in for ssh. The lab tests have the real one, and sudo.</summary>
public sealed class HostShellTests
{
    [Fact]
    public async Task Passes_input_and_output_unchanged_behind_a_banner()
    {
        HostShell shell = ShellAfter("printf 'Welcome, no line break'; echo Authorized users only >&2");
        using MemoryStream input = new("rm -rf '$HOME'\n"u8.ToArray());

        ScriptResult result = await shell.TryRunAsync(
            "cat; echo \"it's over\" >&2; exit 3",
            Privilege.Login,
            input,
            default
        );

        Assert.Equal((3, "rm -rf '$HOME'\n", "it's over"), (result.ExitCode, result.Output, result.Reason));
    }

    [Fact]
    public async Task Names_the_host_and_the_reason_if_the_login_fails()
    {
        HostShell shell = ShellAfter("echo 'Permission denied (publickey).' >&2; exit 255");

        CliException error = await Assert.ThrowsAsync<CliException>(() =>
            shell.RunAsync("testing", "true", Privilege.Login, default)
        );

        Assert.Equal("ssh://a: Permission denied (publickey).", error.Message);
    }

    [Fact]
    public async Task Asks_for_the_password_once_and_again_only_for_a_host_that_refuses_it()
    {
        Queue<string> typed = new(["common", "special"]);
        CliContext terminal = new()
        {
            RawOutput = TextWriter.Null,
            RawError = TextWriter.Null,
            IsInputTerminal = true,
            ReadSecret = _ => typed.Dequeue(),
        };
        SudoPassword sudo = await SudoPassword.ReadAsync(terminal, path: null, default);

        string[] given = [sudo.Get("a", 0), sudo.Get("b", 0), sudo.Get("b", 1), sudo.Get("a", 0), sudo.Get("b", 0)];

        Assert.Equal(["common", "common", "special", "common", "special"], given);
        Assert.Throws<CliException>(() => sudo.Get("b", 3));
    }

    private static HostShell ShellAfter(string login) =>
        new(
            "ssh://a",
            () => PipedProcess.Start(new("sh", ["-c", $"{login}; exec sh"])),
            SudoPassword.None,
            TimeProvider.System
        );
}

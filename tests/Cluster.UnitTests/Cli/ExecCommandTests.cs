using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class ExecCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Carries_input_output_and_exit_code()
    {
        (_daemon.Input, _daemon.Exec.ExitCode) = ("hello\n", 42);
        Assert.Equal(new CliResult(42, "HELLO\n", "in web.1\n"), await _daemon.RunAsync("task", "exec", "-i", "web.1", "cat"));
    }

    [Fact]
    public async Task Leaves_the_flags_behind_the_task_to_the_command()
    {
        await _daemon.OkAsync("task", "exec", "-u", "web:www", "--env=A=1", "-e", "B=2", "-w", "/srv", "web.1", "ls", "-t", "--user", "x", "-i");
        Assert.Equal(["ls", "-t", "--user", "x", "-i"], _daemon.Exec.Asked!.Command);
        Assert.Equal(
            ("web:www", "/srv", "A=1 B=2", false, null),
            (_daemon.Exec.Asked.User, _daemon.Exec.Asked.WorkingDirectory, string.Join(' ', _daemon.Exec.Asked.Env), _daemon.Exec.Asked.Interactive,
                _daemon.Exec.Asked.Terminal));
    }

    [Fact]
    public async Task Reads_variables_from_files()
    {
        string file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "# both\nA=1\nB=2\n");
            await _daemon.OkAsync("task", "exec", "--env-file", file, "-e", "B=3", "web.1", "env");
            Assert.Equal(["A=1", "B=2", "B=3"], _daemon.Exec.Asked!.Env);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Leaves_letters_behind_one_dash_as_they_were_typed()
    {
        await _daemon.OkAsync("task", "exec", "-i", "web.1", "psql", "-tc", "table votes", "--", "-it");
        Assert.Equal(["psql", "-tc", "table votes", "--", "-it"], _daemon.Exec.Asked!.Command);
        await _daemon.OkAsync("task", "exec", "--", "web.1", "psql", "-tc", "table votes");
        Assert.Equal(["psql", "-tc", "table votes"], _daemon.Exec.Asked.Command);
    }

    [Fact]
    public async Task Gives_it_the_terminal_where_there_is_one()
    {
        Assert.Contains("not a terminal", await _daemon.FailAsync("task", "exec", "-it", "web.1", "sh"), StringComparison.Ordinal);
        _daemon.IsInputTerminal = true;
        Assert.Equal("TYPED", await _daemon.OkAsync("task", "exec", "-it", "web.1", "sh"));
        Assert.Equal((132u, 43u), (_daemon.Exec.Asked!.Terminal.Columns, _daemon.Exec.Asked.Terminal.Rows));
    }

    [Fact]
    public async Task Gives_it_one_of_the_usual_size_where_a_script_asks_for_one()
    {
        await _daemon.RunAsync("task", "exec", "-t", "web.1", "ls");
        Assert.Equal((80u, 24u), (_daemon.Exec.Asked!.Terminal.Columns, _daemon.Exec.Asked.Terminal.Rows));
    }

    [Fact]
    public async Task Kills_a_task_or_sends_it_another_signal()
    {
        await _daemon.OkAsync("task", "kill", "web.1");
        Assert.Equal(("web.1", "KILL"), (_daemon.Exec.Asked!.TaskId, _daemon.Exec.Asked.Signal));
        await _daemon.OkAsync("task", "kill", "-s", "HUP", "web.1");
        Assert.Equal("HUP", _daemon.Exec.Asked.Signal);
    }

    [Fact]
    public async Task Lists_processes_without_a_command()
    {
        Assert.Equal("", await _daemon.OkAsync("task", "top", "web.1"));
        Assert.Equal(("web.1", true, 0), (_daemon.Exec.Asked!.TaskId, _daemon.Exec.Asked.ListProcesses, _daemon.Exec.Asked.Command.Count));
    }

    [Fact]
    public async Task Says_why_it_cannot_be_run()
    {
        _daemon.Exec.Error = "node w1 runs too much";
        Assert.EndsWith("cluster: node w1 runs too much\n", await _daemon.FailAsync("task", "exec", "web.1", "sh"), StringComparison.Ordinal);
        Assert.Contains("--env 'A' is not NAME=VALUE", await _daemon.FailAsync("task", "exec", "-e", "A", "web.1", "sh"), StringComparison.Ordinal);
        Assert.Contains("task exec --help", await _daemon.FailAsync("task", "exec", "web.1"), StringComparison.Ordinal);
    }
}

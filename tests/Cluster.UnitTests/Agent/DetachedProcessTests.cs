using System.Diagnostics;
using System.Globalization;
using Cluster.Agent.Hosting;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class DetachedProcessTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(2));

    private string Log => _directory.File("it's a \"log\" $HOME");

    public void Dispose()
    {
        _timeout.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task The_started_process_is_the_program_and_leads_its_own_session()
    {
        const string PrintsIdAndSession = "cut -d ' ' -f 1,6 /proc/$$/stat";
        using Process process = new DetachedProcess("sh", "-c", PrintsIdAndSession) { OutputFile = Log }.Start();
        await process.WaitForExitAsync(_timeout.Token);

        string id = process.Id.ToString(CultureInfo.InvariantCulture);
        Assert.Equal($"{id} {id}\n", await File.ReadAllTextAsync(Log, _timeout.Token));
    }

    [Fact]
    public async Task Survives_when_the_process_group_of_its_parent_is_killed()
    {
        const string Child = """
            echo >"$0/ready"; read -r word <"$0/request"; echo "$word" >"$0/response"
            """;
        const string Parent = """
            cd "$0"; mkfifo ready request response
            "$@" &
            read -r _ <ready
            kill -KILL -$$
            """;
        const string Client = """
            echo alive >"$0/request"; cat "$0/response"
            """;
        ProcessStartInfo child = new DetachedProcess("sh", "-c", Child, _directory.Path).ToStartInfo();

        // The parent leads a process group of its own, which does not include the test.
        string[] arguments = ["-c", Parent, _directory.Path, child.FileName, .. child.ArgumentList];
        using Process parent = new DetachedProcess("sh", arguments).Start();
        await parent.WaitForExitAsync(_timeout.Token);
        var response = await Tool.RunAsync("sh", "dash", ["-c", Client, _directory.Path], input: null, _timeout.Token);

        const int KilledExitCode = 128 + 9;
        Assert.Equal(KilledExitCode, parent.ExitCode);
        Assert.Equal("alive\n", response.Output);
    }

    /// <summary>A daemon recognises the processes of its predecessor by their command lines.</summary>
    [Fact]
    public async Task The_command_line_is_exactly_the_program_and_its_arguments()
    {
        string[] arguments =
        [
            "-c",
            "cat /proc/$$/cmdline; true",
            "two words",
            "it's",
            "\"quoted\"",
            "$HOME *",
            "",
            "a\nb",
        ];

        string commandLine = await RunAsync(new DetachedProcess("sh", arguments) { OutputFile = Log });

        Assert.Equal($"sh\0{string.Join('\0', arguments)}\0", commandLine);
    }

    [Theory]
    [InlineData(false, false, "earlier\noutput\nerror\n")]
    [InlineData(true, false, "output\nerror\n")]
    [InlineData(false, true, "earlier\noutput\n")]
    public async Task Redirects_its_output(bool truncates, bool discardsErrors, string expected)
    {
        await File.WriteAllTextAsync(Log, "earlier\n", _timeout.Token);
        DetachedProcess program = new("sh", "-c", "echo output; echo error >&2")
        {
            OutputFile = Log,
            TruncatesOutput = truncates,
            DiscardsErrors = discardsErrors,
        };

        Assert.Equal(expected, await RunAsync(program));
    }

    [Fact]
    public async Task Holds_neither_the_input_nor_the_directory_of_its_parent()
    {
        DetachedProcess program = new("readlink", "/proc/self/fd/0", "/proc/self/cwd") { OutputFile = Log };

        Assert.Equal("/dev/null\n/\n", await RunAsync(program));
    }

    [Fact]
    public async Task Receives_additional_variables()
    {
        DetachedProcess program = new("printenv", "ADDED") { OutputFile = Log, Environment = { ["ADDED"] = "a b" } };

        Assert.Equal("a b\n", await RunAsync(program));
    }

    [Fact]
    public async Task Raises_the_core_dump_limit_to_the_hard_limit()
    {
        DetachedProcess program = new("sh", "-c", "ulimit -Sc; ulimit -Hc")
        {
            OutputFile = Log,
            AllowsCoreDumps = true,
        };

        string[] limits = (await RunAsync(program)).Split('\n');

        Assert.Equal(limits[1], limits[0]);
    }

    [Fact]
    public async Task A_missing_program_exits_with_127()
    {
        using Process process = new DetachedProcess(_directory.File("missing")).Start();
        await process.WaitForExitAsync(_timeout.Token);

        Assert.Equal(127, process.ExitCode);
    }

    private async Task<string> RunAsync(DetachedProcess program)
    {
        using Process process = program.Start();
        await process.WaitForExitAsync(_timeout.Token);
        Assert.Equal(0, process.ExitCode);
        return await File.ReadAllTextAsync(Log, _timeout.Token);
    }
}

using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>Commands that people run in containers. Who types is played here.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class CommandTests(EngineFixture fixture)
{
    private static CancellationToken Ct => EngineFixture.Ct;

    [Fact]
    public async Task Carries_both_outputs_the_input_and_the_exit_code() => await WithContainerAsync(async plan =>
    {
        Person person = new("hello\n", "there\n");
        ExecPlan command = new(["sh", "-c", "echo err >&2; cat; exit 7"]) { IsInteractive = true };
        Assert.Equal(7, await fixture.Runtime.ExecAsync(plan.TaskId, command, person, Ct));
        Assert.Equal(("hello\nthere\n", "err\n"), (person.Stdout, person.Stderr));
    });

    [Fact]
    public async Task Lists_the_processes_of_a_container_and_no_others() => await WithContainerAsync(async plan =>
    {
        // A container has started a moment before runc has become its program.
        await Eventually.HoldsAsync("the program is listed", Eventually.Patience, async ct =>
        {
            Person person = new();
            Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, new ExecPlan([]) { ListsProcesses = true }, person, ct));
            string[] lines = person.Stdout.TrimEnd('\n').Split('\n');
            Assert.Matches("^UID +PID +PPID +C STIME +TIME CMD$", lines[0]);
            return Regex.IsMatch(Assert.Single(lines.Skip(1)), @"^\d+ +\d+ +\d+ +\d+ +\S+ 00:00:0\d \S*s") ? null : person.Stdout;
        }, Ct);
    });

    [Fact]
    public async Task Runs_as_who_and_where_it_is_told() => await WithContainerAsync(async plan =>
    {
        Person person = new();
        ExecPlan command = new(["sh", "-c", "id -u; id -g; pwd; echo $A $HOSTNAME; grep CapEff /proc/self/status"])
        {
            User = "1000:5", WorkingDirectory = "/tmp", Env = ["A=1"],
        };
        Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, command, person, Ct));
        Assert.StartsWith("1000\n5\n/tmp\n1 ", person.Stdout, StringComparison.Ordinal);
        Assert.EndsWith("CapEff:\t0000000000000000\n", person.Stdout, StringComparison.Ordinal);
    });

    [Fact]
    public async Task Has_the_groups_of_the_service_whoever_it_runs_as()
    {
        ContainerSpec spec = new() { Image = "lab/busybox:1", Args = ["sleep", "1000"], Groups = ["3000", "3001"] };
        await WithContainerAsync(EngineFixture.Plan(spec), async plan =>
        {
            Person person = new();
            Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, new(["id", "-G"]) { User = "web" }, person, Ct));
            Assert.Equal("1000 2000 3000 3001\n", person.Stdout);
        });
    }

    [Fact]
    public async Task Has_a_terminal_of_the_size_that_is_asked_for() => await WithContainerAsync(async plan =>
    {
        Person person = new();
        const string script = "test -t 0 && until stty size 2>/dev/null | grep -x '43 132'; do sleep 0.1; done; echo $TERM";
        ExecPlan command = new(["sh", "-c", script]) { IsInteractive = true, Terminal = new(132, 43) };
        Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, command, person, Ct));
        Assert.Equal(("43 132\r\nxterm\r\n", ""), (person.Stdout, person.Stderr));
    });

    [Fact]
    public async Task Gives_output_and_exit_code_of_a_command_that_ends_before_its_terminal_has_a_size() => await WithContainerAsync(async plan =>
    {
        for (int i = 0; i < 20; i++)
        {
            Person person = new();
            ExecPlan command = new(["sh", "-c", "echo quick; exit 3"]) { Terminal = new(132, 43) };
            Assert.Equal(3, await fixture.Runtime.ExecAsync(plan.TaskId, command, person, Ct));
            Assert.Equal("quick\r\n", person.Stdout);
        }
    });

    [Fact]
    public async Task Ends_like_a_shell_where_there_is_no_such_program() => await WithContainerAsync(async plan =>
    {
        Person person = new();
        Assert.Equal(127, await fixture.Runtime.ExecAsync(plan.TaskId, new(["no-such-program"]), person, Ct));
        Assert.Contains("no-such-program", person.Stderr, StringComparison.Ordinal);
        Assert.Equal(126, await fixture.Runtime.ExecAsync(plan.TaskId, new(["/etc/hosts"]), person, Ct));
    });

    [Fact]
    public async Task Gives_all_of_a_large_output_also_to_who_is_slow() => await WithContainerAsync(async plan =>
    {
        Person person = new() { Pause = TimeSpan.FromMilliseconds(20) };
        Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, new(["head", "-c", "3000000", "/dev/zero"]), person, Ct));
        Assert.Equal(3_000_000, person.Stdout.Length);
    });

    [Fact]
    public async Task Does_not_wait_for_what_the_command_leaves_running() => await WithContainerAsync(async plan =>
    {
        Person person = new();
        Assert.Equal(0, await fixture.Runtime.ExecAsync(plan.TaskId, new(["sh", "-c", "sleep 1000 & echo begun"]), person, Ct));
        Assert.Equal("begun\n", person.Stdout);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Ends_with_who_wanted_it_and_with_the_agent(bool isKilled) => await WithContainerAsync(async plan =>
    {
        using CancellationTokenSource leaving = new();
        Person person = new();
        ExecPlan command = new(["sh", "-c", "trap '' HUP; echo begun; sleep 4711 & wait"]);
        Task<int> running = fixture.Runtime.ExecAsync(plan.TaskId, command, person, leaving.Token);
        await HoldsAsync("it runs", () => person.Stdout == "begun\n");
        if (isKilled) await fixture.RestartAgentAsync();
        else await leaving.CancelAsync();
        await HoldsAsync("it has ended", () => !Sleeps("4711"));
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => running);
    });

    internal static bool Sleeps(string argument) => Directory.GetDirectories("/proc").Any(process =>
    {
        try
        {
            return File.ReadAllText(process + "/cmdline").StartsWith($"sleep\0{argument}", StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // no process, or gone
        }
    });

    private static Task HoldsAsync(string what, Func<bool> holds) =>
        Eventually.HoldsAsync(what, Eventually.Patience, _ => Task.FromResult(holds() ? null : "not yet"), Ct);

    private Task WithContainerAsync(Func<ContainerPlan, Task> test) => WithContainerAsync(EngineFixture.Plan("sleep", "1000"), test);

    private async Task WithContainerAsync(ContainerPlan plan, Func<ContainerPlan, Task> test)
    {
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await test(plan);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    internal sealed class Person : IExecClient
    {
        private readonly Channel<ExecInput> _typed = Channel.CreateUnbounded<ExecInput>();
        private readonly StringBuilder _stdout = new(), _stderr = new();

        public Person(params string[] typed)
        {
            foreach (string text in typed) _typed.Writer.TryWrite(new ExecInput.Typed(Encoding.UTF8.GetBytes(text)));
            _typed.Writer.TryWrite(new ExecInput.End());
        }

        public TimeSpan Pause { get; init; }

        public string Stdout => Read(_stdout);

        public string Stderr => Read(_stderr);

        public async IAsyncEnumerable<ExecInput> ReadAsync([EnumeratorCancellation] CancellationToken ct)
        {
            await foreach (ExecInput input in _typed.Reader.ReadAllAsync(ct)) yield return input;
        }

        public async Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
        {
            if (Pause > TimeSpan.Zero) await Task.Delay(Pause, ct);
            lock (_typed) (stream == ContainerStream.Stderr ? _stderr : _stdout).Append(Encoding.UTF8.GetString(data.Span));
        }

        private string Read(StringBuilder text)
        {
            lock (_typed) return text.ToString();
        }
    }
}

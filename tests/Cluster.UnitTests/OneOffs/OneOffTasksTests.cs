using System.Text;
using Cluster.Agent.Networking;
using Cluster.Agent.OneOffs;
using Cluster.Agent.Runtime;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.OneOffs;

/// <summary>How the agent ties a one-off task to its client.</summary>
public sealed class OneOffTasksTests
{
    private static readonly TaskId Id = new(1);
    private static readonly StopOptions Stop = new(null, TimeSpan.FromSeconds(10));

    private readonly SimulatedMachine _machine = new();
    private readonly InMemoryContainerRuntime _runtime;
    private readonly OneOffTasks _tasks;
    private readonly Client _client = new();

    public OneOffTasksTests()
    {
        _runtime = new InMemoryContainerRuntime(_machine, TimeProvider.System);
        _tasks = new OneOffTasks(_runtime, TimeProvider.System, CancellationToken.None);
    }

    private RuntimeTaskState State => _machine.Containers[Id].State;

    [Fact]
    public async Task Starts_only_for_a_client_and_gives_it_the_output_and_exit_code()
    {
        await PrepareAsync("shout");
        Task starting = _tasks.StartAsync(Id, CancellationToken.None);
        Assert.Equal(RuntimeTaskState.Created, State);

        Task<int> attached = _tasks.AttachAsync(Id, new TerminalSize(100, 30), _client, CancellationToken.None);
        await starting;
        await _tasks.WaitAsync(Id, Stop, CancellationToken.None);

        Assert.Equal(0, await attached);
        Assert.Equal("100x30HELLO", _client.Output.ToString());
        await Assert.ThrowsAsync<RuntimeException>(() =>
            _tasks.AttachAsync(Id, null, new Client(), CancellationToken.None)
        );
    }

    [Theory]
    [InlineData(false, RuntimeTaskState.Created)]
    [InlineData(true, RuntimeTaskState.Stopped)]
    public async Task Does_not_run_once_its_client_has_gone(bool hasStarted, RuntimeTaskState expected)
    {
        await PrepareAsync("sleep");
        using CancellationTokenSource leaving = new();
        Task<int> attached = _tasks.AttachAsync(Id, null, _client, leaving.Token);
        if (hasStarted)
        {
            await _tasks.StartAsync(Id, CancellationToken.None);
        }

        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => attached);
        if (hasStarted)
        {
            await _tasks.WaitAsync(Id, Stop, CancellationToken.None);
        }
        else
        {
            await Assert.ThrowsAsync<RuntimeException>(() => _tasks.StartAsync(Id, CancellationToken.None));
        }

        Assert.Equal(expected, State);
    }

    [Fact]
    public async Task Stops_a_container_that_an_earlier_agent_started()
    {
        await PrepareAsync("sleep");
        await _runtime.StartAsync(Id, CancellationToken.None);

        await _tasks.WaitAsync(Id, Stop, CancellationToken.None);

        Assert.Equal(RuntimeTaskState.Stopped, State);
    }

    [Fact]
    public async Task Gives_no_exit_code_for_a_command_that_the_cluster_stopped()
    {
        await PrepareAsync("sleep");
        Task<int> attached = _tasks.AttachAsync(Id, null, _client, CancellationToken.None);
        await _tasks.StartAsync(Id, CancellationToken.None);

        await _runtime.StopAsync(Id, Stop, CancellationToken.None);
        _tasks.Remove(Id);

        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => attached);
        Assert.Contains("before the command had finished", error.Message, StringComparison.Ordinal);
    }

    private async Task PrepareAsync(string command)
    {
        ContainerPlan plan = new()
        {
            TaskId = Id,
            ServiceId = new ServiceId(2),
            TaskName = "web-run.1",
            Container = new ContainerSpec { Image = "lab/web:1", Command = [command] },
            Network = new NetworkSandbox(NetworkMode.None, null, [], []),
        };
        await _runtime.PrepareAsync(plan, CancellationToken.None);
        _tasks.Expect(Id);
    }

    private sealed class Client : IExecClient
    {
        public StringBuilder Output { get; } = new();

        public IAsyncEnumerable<ExecInput> ReadAsync(CancellationToken ct) =>
            new ExecInput[] { new ExecInput.Typed("hello"u8.ToArray()), new ExecInput.End() }.ToAsyncEnumerable();

        public Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
        {
            Output.Append(Encoding.UTF8.GetString(data.Span));
            return Task.CompletedTask;
        }
    }
}

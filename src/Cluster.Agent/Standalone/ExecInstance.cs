using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.V1;

namespace Cluster.Agent.Standalone;

/// <summary>A command for a container that runs on this machine: one call runs it, others ask of it. Any thread.</summary>
/// <param name="id">That it is asked for by.</param>
/// <param name="container">Which may be a task's.</param>
/// <param name="start">With the container's id as its task.</param>
/// <param name="tell">Sends an event with this action and these attributes.</param>
internal sealed class ExecInstance(string id, TaskId container, ExecStart start, Action<string, Labels> tell)
{
    private volatile State _state = new(WasStarted: false, ExitCode: null);
    private volatile bool _isDetached;

    public string Id => id;

    public ExecStart Start => start;

    public AttachedClients People { get; } = new();

    public bool IsRunning => _state is { WasStarted: true, ExitCode: null };

    /// <summary>From now on the command outlives the call that runs it.</summary>
    public void Detach() => _isDetached = true;

    /// <summary>Runs the command. May be called only once.</summary>
    /// <param name="runtime">Runs the process.</param>
    /// <param name="daemon">Ends the command.</param>
    /// <param name="caller">Ends the command unless it is detached.</param>
    /// <returns>The exit code, which other callers can then query too.</returns>
    public async Task<int> RunAsync(IContainerRuntime runtime, CancellationToken daemon, CancellationToken caller)
    {
        State before = _state;
        if (before.WasStarted || Interlocked.CompareExchange(ref _state, before with { WasStarted = true }, before) != before)
            throw new RuntimeException($"command {id} has already run: create another one", IsTemporary: false);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(daemon);
        await using CancellationTokenRegistration hangUp = caller.Register(() =>
        {
            if (!_isDetached) ending.Cancel();
        });
        int exitCode = HealthResult.NotRun;
        tell($"exec_start: {string.Join(' ', start.Command)}", Labels.Empty);
        try
        {
            return exitCode = await runtime.ExecAsync(container, ExecCodec.ToModel(start), People, ending.Token);
        }
        finally
        {
            _state = _state with { ExitCode = exitCode };
            tell("exec_die", Labels.Empty.With("exitCode", $"{exitCode}"));
            People.End();
        }
    }

    public Api.V1.LocalCommand ToProto()
    {
        State state = _state;
        Api.V1.LocalCommand command = new() { Id = id, Start = start, Running = state is { WasStarted: true, ExitCode: null } };
        if (state.ExitCode is { } exitCode) command.ExitCode = exitCode;
        return command;
    }

    private sealed record State(bool WasStarted, int? ExitCode);
}

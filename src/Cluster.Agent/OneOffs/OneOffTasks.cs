using System.Collections.Concurrent;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.OneOffs;

/// <summary>
/// Ties the container of each one-off task to its client. The container starts only after a client has attached, and is
/// stopped when that client has gone. So no output is lost, and a task that a restored backup or a lost client has left
/// behind never runs. Thread-safe.
/// </summary>
/// <param name="stopping">Cancelled when the agent stops. The next agent then stops the containers.</param>
internal sealed class OneOffTasks(IContainerRuntime runtime, TimeProvider timeProvider, CancellationToken stopping)
{
    /// <summary>A client attaches as soon as it sees that the container is prepared.</summary>
    public static readonly TimeSpan AttachTimeout = TimeSpan.FromSeconds(45);

    private readonly ConcurrentDictionary<TaskId, Run> _runs = new();

    /// <summary>Serves the task's client, and returns the exit code once it has received all output.</summary>
    /// <param name="ct">Cancelled when the client has gone.</param>
    public async Task<int> AttachAsync(TaskId taskId, TerminalSize? terminal, IExecClient client, CancellationToken ct)
    {
        if (!_runs.TryGetValue(taskId, out Run? run))
        {
            throw new RuntimeException($"task {taskId} is not waiting for a client", IsTemporary: false);
        }

        using CancellationTokenSource leaving = CancellationTokenSource.CreateLinkedTokenSource(ct);
        if (!run.Client.TryAttach(client, terminal, leaving.Token))
        {
            throw new RuntimeException($"task {taskId} has or had another client", IsTemporary: false);
        }

        try
        {
            Outcome outcome = await run.End.Task.WaitAsync(ct);
            return outcome.ExitCode ?? throw new RuntimeException(outcome.Problem, IsTemporary: false);
        }
        finally
        {
            run.Client.Leave();
            await leaving.CancelAsync();
        }
    }

    /// <summary>From now on a client can attach.</summary>
    public void Expect(TaskId taskId) => RunOf(taskId);

    /// <summary>Starts the prepared container for its client, and returns its pid.</summary>
    public async Task<int> StartAsync(TaskId taskId, CancellationToken ct)
    {
        Run run = RunOf(taskId);
        try
        {
            await run.Client.Settled.WaitAsync(AttachTimeout, timeProvider, ct);
        }
        catch (TimeoutException)
        {
            run.Client.Leave();
        }

        if (run.Client.Gone.IsCompleted)
        {
            throw new RuntimeException("the command was not started, because it has no client", IsTemporary: false);
        }

        run.Carrying ??= CarryAsync(taskId, run);
        await Task.WhenAny(run.Client.Sized, run.Carrying).WaitAsync(ct);
        try
        {
            int pid = await runtime.StartAsync(taskId, ct);
            run.Client.Started();
            return pid;
        }
        catch (RuntimeException e) when (!e.IsTemporary)
        {
            run.End.TrySetResult(new Outcome(ExitCode: null, e.Message));
            throw;
        }
    }

    /// <summary>Waits for the container's exit, and stops it if its client goes first.</summary>
    public async Task<ContainerExit> WaitAsync(TaskId taskId, StopOptions stop, CancellationToken ct)
    {
        Run run = RunOf(taskId);
        if (run.Carrying is null)
        {
            // An earlier agent started the container, and took the client's connection with it.
            run.Client.Leave();
            run.Carrying = CarryAsync(taskId, run);
        }

        Task<ContainerExit> exiting = runtime.WaitAsync(taskId, ct);
        if (await Task.WhenAny(exiting, run.Client.Gone) != exiting)
        {
            await runtime.StopAsync(taskId, stop, ct);
        }

        // Removing the container would drop the output that a slow client has yet to take.
        ContainerExit exit = await exiting;
        await run.Carrying.WaitAsync(ct);
        run.End.TrySetResult(new Outcome(exit.ExitCode, ""));
        return exit;
    }

    /// <summary>
    /// Called before a container is removed. A client that still waits gets an error instead of an exit code, because a
    /// command that was stopped may exit with 0 although its work is not done.
    /// </summary>
    public void Remove(TaskId taskId)
    {
        if (_runs.TryRemove(taskId, out Run? run))
        {
            const string Problem =
                "the cluster stopped the task before the command had finished: "
                + "the task or its service was removed, its node was drained, or its volume was moved";
            run.End.TrySetResult(new Outcome(ExitCode: null, Problem));
            run.Client.Leave();
        }
    }

    private Run RunOf(TaskId taskId) => _runs.GetOrAdd(taskId, static _ => new Run());

    /// <summary>Never throws.</summary>
    private async Task CarryAsync(TaskId taskId, Run run)
    {
        try
        {
            await runtime.CarryAsync(taskId, run.Client, stopping);
        }
        catch (Exception e) when (e is RuntimeException or OperationCanceledException or ObjectDisposedException)
        {
            run.End.TrySetResult(new Outcome(ExitCode: null, $"the command's output was lost: {e.Message}"));
            run.Client.Leave();
        }
    }

    /// <param name="Problem">Why there is no exit code.</param>
    private sealed record Outcome(int? ExitCode, string Problem);

    private sealed class Run
    {
        public OneOffClient Client { get; } = new();

        public TaskCompletionSource<Outcome> End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Null until the container is started. Only the task's operations use it, one at a time.</summary>
        public Task? Carrying { get; set; }
    }
}

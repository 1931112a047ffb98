namespace Cluster.Agent.Volumes;

/// <summary>
/// The other nodes whose volumes are copied at the same instant. Each method waits for all of them, so every node must
/// make the same calls in the same order, one at a time.
/// </summary>
public interface ISharedPause
{
    /// <summary>For a copy that concerns only this node.</summary>
    static ISharedPause None { get; } = new NoOtherNodes();

    /// <summary>Returns when every node has called it.</summary>
    Task WaitForAllAsync(CancellationToken ct);

    /// <summary>Returns whether any node, this one included, wants to repeat its last piece of work.</summary>
    Task<bool> RepeatsAsync(bool wantsToRepeat, CancellationToken ct);

    /// <summary>Runs the pause when every node is about to, and none is in another shared pause.</summary>
    /// <param name="prepare">Runs before that, so that the nodes need about equally long to pause.</param>
    /// <param name="pauseAsync">Pauses and resumes this node's containers.</param>
    /// <param name="ct">Cancels the wait.</param>
    Task RunAsync(Func<Task> prepare, Func<Task> pauseAsync, CancellationToken ct);

    private sealed class NoOtherNodes : ISharedPause
    {
        public Task WaitForAllAsync(CancellationToken ct) => Task.CompletedTask;

        public Task<bool> RepeatsAsync(bool wantsToRepeat, CancellationToken ct) => Task.FromResult(wantsToRepeat);

        public Task RunAsync(Func<Task> prepare, Func<Task> pauseAsync, CancellationToken ct) => pauseAsync();
    }
}

using System.Runtime.ExceptionServices;

namespace Cluster.Network;

/// <summary>Runs independent steps, so that one failure does not prevent the rest.</summary>
internal static class Steps
{
    /// <summary>Wraps a synchronous step.</summary>
    public static Func<Task> Of(Action step) => () =>
    {
        step();
        return Task.CompletedTask;
    };

    /// <summary>Runs the steps in order, then throws the first failure, if any.</summary>
    public static async Task DoAllAsync(IEnumerable<Func<Task>> steps, CancellationToken ct)
    {
        ExceptionDispatchInfo? first = null;
        foreach (Func<Task> step in steps)
        {
            try
            {
                await step();
            }
            catch (Exception e) when (!ct.IsCancellationRequested)
            {
                first ??= ExceptionDispatchInfo.Capture(e);
            }
        }

        first?.Throw();
    }

    /// <summary>Runs endless loops. When one ends, the others are cancelled and awaited, so that its failure is seen.</summary>
    public static async Task RunTogetherAsync(IEnumerable<Func<CancellationToken, Task>> loops, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] running = [.. loops.Select(loop => loop(ending.Token))];
        await Task.WhenAny(running);
        await ending.CancelAsync();
        await Task.WhenAll(running);
    }
}

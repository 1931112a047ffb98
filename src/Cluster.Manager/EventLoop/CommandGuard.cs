using Cluster.Store;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// Checks each command that is submitted for one call inside the command's own transaction, so that nothing can change
/// between the check and the commit. The checks run on the event loop.
/// </summary>
/// <param name="Before">Returns why the command must not run, or null.</param>
/// <param name="After">Returns why its changes must be discarded, or null.</param>
internal sealed record CommandGuard(
    Func<WorkingTransaction, ClusterError?> Before,
    Func<WorkingTransaction, ClusterError?> After
)
{
    private static readonly AsyncLocal<CommandGuard?> Current = new();

    /// <summary>Returns the command with the checks of the present call, if that has any.</summary>
    public static Func<WorkingTransaction, Result<T>> Around<T>(Func<WorkingTransaction, Result<T>> command) =>
        Current.Value is { } guard ? transaction => guard.Run(transaction, command) : command;

    /// <summary>Guards the commands that are submitted until the calling method returns.</summary>
    public void Use() => Current.Value = this;

    private Result<T> Run<T>(WorkingTransaction transaction, Func<WorkingTransaction, Result<T>> command)
    {
        if (Before(transaction) is { } denied)
        {
            return denied;
        }

        Result<T> result = command(transaction);
        return result.IsOk && After(transaction) is { } excess ? excess : result;
    }
}

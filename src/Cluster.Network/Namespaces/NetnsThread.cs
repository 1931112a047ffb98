using System.Runtime.ExceptionServices;

namespace Cluster.Network.Namespaces;

/// <summary>
/// Runs work that changes per-thread state, such as the namespace, on a dedicated thread that exits afterwards. Pool
/// threads thus keep the process's state.
/// </summary>
internal static class NetnsThread
{
    public static Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Start(() => done.SetResult(work()), done.SetException);
        return done.Task;
    }

    /// <summary>Blocks the caller until the work is done.</summary>
    public static T Run<T>(Func<T> work)
    {
        (T? result, ExceptionDispatchInfo? failure) = (default, null);
        Start(() => result = work(), e => failure = ExceptionDispatchInfo.Capture(e)).Join();
        failure?.Throw();
        return result!;
    }

    private static Thread Start(Action work, Action<Exception> fail)
    {
        Thread thread = new(() =>
        {
            try
            {
                work();
            }
            catch (Exception e)
            {
                fail(e);
            }
        })
        { IsBackground = true, Name = "network" };
        thread.Start();
        return thread;
    }
}

using System.Runtime.ExceptionServices;

namespace Cluster.Network.Namespaces;

/// <summary>
/// Work that changes what belongs to a thread, such as its namespace: a thread is made for it and ends with it, so that the pool's are all as the
/// process is.
/// </summary>
internal static class OwnThread
{
    public static Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Start(() => done.SetResult(work()), done.SetException);
        return done.Task;
    }

    /// <summary>The caller waits.</summary>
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

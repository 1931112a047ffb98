using System.Runtime.ExceptionServices;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Runs work that changes the state of its thread (a namespace, the working directory or the file descriptor table) on
/// a thread that exits afterwards.
/// </summary>
/// <remarks>
/// A new thread inherits that state from the thread that starts it, and the thread pool starts a worker from whichever
/// thread queues an item. The work must therefore be synchronous, and must not complete a task, start a timer or use
/// the pool in any other way. Otherwise unrelated code would later run in a container's namespace.
/// </remarks>
public static class IsolatedThread
{
    /// <summary>Blocks the caller until the work is done.</summary>
    public static T Run<T>(string name, Func<T> work)
    {
        T? result = default;
        ExceptionDispatchInfo? failure = null;
        Thread thread = Start(name, Work);
        thread.Join();
        failure?.Throw();
        return result!;

        void Work()
        {
            try
            {
                result = work();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        }
    }

    /// <summary>Runs the work without blocking the caller or a thread of the pool.</summary>
    public static Task<T> RunAsync<T>(string name, Func<T> work)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Completing the task uses the pool, so a second thread does it, which keeps the caller's state.
        Start(name, WaitAndComplete);
        return done.Task;

        void WaitAndComplete()
        {
            try
            {
                done.SetResult(Run(name, work));
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        }
    }

    private static Thread Start(string name, ThreadStart body)
    {
        Thread thread = new(body) { IsBackground = true, Name = name };
        thread.Start();
        return thread;
    }
}

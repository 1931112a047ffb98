namespace Cluster.Containers.Mounts;

/// <summary>
/// Runs work that changes a thread's view of the file system. The thread exits with the work, and never returns to a
/// pool.
/// </summary>
internal static class MountThread
{
    public static Task<T> RunAsync<T>(string name, Func<T> work)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Thread thread = new(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        })
        { IsBackground = true, Name = name };
        thread.Start();
        return done.Task;
    }
}

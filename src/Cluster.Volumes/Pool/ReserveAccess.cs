using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Pool;

/// <summary>
/// Lets the work of a move use the reserve of a full pool. A file system cannot keep free space for one program, and
/// the volume that has filled the pool would take the reserve at once. So the pool's containers are paused meanwhile.
/// </summary>
/// <param name="pool">The pool.</param>
/// <param name="freezer">Pauses containers.</param>
internal sealed class ReserveAccess(VolumePool pool, ContainerFreezer freezer)
{
    /// <summary>The pause within which the calling operation runs.</summary>
    private readonly AsyncLocal<Pause?> _pause = new();

    /// <summary>Does the work. If it fails for lack of space, does it again with the reserve.</summary>
    /// <param name="workAsync">Leaves nothing behind when it fails.</param>
    /// <param name="writersAsync">Returns the freezer files of all containers that can write to the pool.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<T> RunAsync<T>(
        Func<Task<T>> workAsync,
        Func<Task<IReadOnlyList<string>>> writersAsync,
        CancellationToken ct
    )
    {
        try
        {
            return await workAsync();
        }
        catch (IOException e) when (e.HResult == Interop.NoSpace && pool.CanShare)
        {
            // The second attempt reports the failure.
        }

        IReadOnlyList<string> writers = await writersAsync();
        TaskCompletionSource<Pause?> begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using ManualResetEventSlim done = new();
        Task pausing = Task.Factory.StartNew(
            () => HoldPause(writers, begun, done, ct),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            _pause.Value = await begun.Task;
            ct.ThrowIfCancellationRequested();
            return await pool.WithReserveAsync(workAsync);
        }
        finally
        {
            done.Set();
            await pausing;
        }
    }

    /// <summary>
    /// <see cref="ContainerFreezer.WhileFrozen"/>, also for work in <see cref="RunAsync"/>, whose containers are paused
    /// already.
    /// </summary>
    public TimeSpan WhileFrozen(
        IReadOnlyList<string> files,
        Action prepare,
        Action<CancellationToken> work,
        CancellationToken ct
    )
    {
        if (_pause.Value is not { } pause || pause.Ending.IsCancellationRequested || files.Except(pause.Files).Any())
        {
            return freezer.WhileFrozen(files, prepare, work, ct);
        }

        work(ct);
        if (pause.Ending.IsCancellationRequested)
        {
            throw new IOException("its containers were resumed during the snapshot");
        }

        return TimeSpan.Zero;
    }

    private void HoldPause(
        IReadOnlyList<string> files,
        TaskCompletionSource<Pause?> begun,
        ManualResetEventSlim done,
        CancellationToken ct
    )
    {
        try
        {
            freezer.WhileFrozen(files, static () => { }, Hold, ct);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The pause has failed or has reached its limit. The work goes on, and competes for the space.
        }
        finally
        {
            begun.TrySetResult(null);
        }

        void Hold(CancellationToken ending)
        {
            begun.SetResult(new Pause(files, ending));
            done.Wait(ending);
        }
    }

    /// <param name="Files">The freezer files of the paused containers.</param>
    /// <param name="Ending">Is cancelled before they are resumed, if that happens before the work is done.</param>
    private sealed record Pause(IReadOnlyList<string> Files, CancellationToken Ending);
}

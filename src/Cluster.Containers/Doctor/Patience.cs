namespace Cluster.Containers.Doctor;

/// <summary>
/// The time that a series of checks may wait. It is counted in short steps, so a stall of this process costs one
/// step, and is not held against the program that is waited for.
/// </summary>
internal sealed class Patience(int seconds, TimeProvider time)
{
    private const int StepsPerSecond = 5;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1) / StepsPerSecond;

    private int _stepsLeft = seconds * StepsPerSecond;

    /// <summary>Returns whether the task has ended, in any way, before the time ran out.</summary>
    public async Task<bool> WaitForAsync(Task task, CancellationToken ct)
    {
        while (!task.IsCompleted && _stepsLeft > 0)
        {
            if (await Task.WhenAny(task, Task.Delay(Step, time, ct)) != task)
            {
                _stepsLeft--;
            }

            ct.ThrowIfCancellationRequested();
        }

        return task.IsCompleted;
    }

    /// <summary>Waits before another attempt. Returns false if the time has run out.</summary>
    public async Task<bool> PauseAsync(CancellationToken ct)
    {
        if (_stepsLeft == 0)
        {
            return false;
        }

        _stepsLeft--;
        await Task.Delay(Step, time, ct);
        return true;
    }
}

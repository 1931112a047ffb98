namespace Cluster.Agent.Hosting;

/// <summary>
/// Tells a hung process from a busy one while clusterd waits for its answer. Time is counted in the detector's own
/// ticks, so a pause of clusterd or of the whole machine is not held against the process. Nothing is read from
/// <c>/proc</c> if the answer arrives within the first tick. Thread-safe.
/// </summary>
public sealed class HangDetector(TimeProvider time)
{
    internal static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan StoppedLimit = TimeSpan.FromSeconds(1);

    /// <summary>Longer, because the process also sleeps while clusterd is slow to ask or to read the answer.</summary>
    private static readonly TimeSpan AsleepLimit = TimeSpan.FromSeconds(5);

    /// <summary>The limit for a process that computes, or waits for a CPU or a disk.</summary>
    private static readonly TimeSpan BusyLimit = TimeSpan.FromMinutes(1);

    internal Func<int, ProcessActivity> ReadActivity { get; init; } = ProcessActivity.Read;

    /// <summary>Runs an exchange with a process, and cancels it if the process hangs. It kills nothing.</summary>
    /// <param name="pid">The process. If it is unknown (0) or not visible, only the longest limit applies.</param>
    /// <param name="exchange">A request that the process answers without waiting for anything else.</param>
    /// <param name="ct">Cancels the exchange.</param>
    /// <exception cref="TimeoutException">The process hangs. The message is a clause that begins with "it".</exception>
    public async Task<T> WatchAsync<T>(int pid, Func<CancellationToken, Task<T>> exchange, CancellationToken ct)
    {
        using CancellationTokenSource abort = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<T> answer = exchange(abort.Token);
        if (await FindHangAsync(pid, answer) is not { } reason)
        {
            return await answer;
        }

        await abort.CancelAsync();
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ct.ThrowIfCancellationRequested();
        throw new TimeoutException(reason);
    }

    /// <summary>Returns null as soon as the exchange has ended.</summary>
    private async Task<string?> FindHangAsync(int pid, Task answer)
    {
        TimeSpan stopped = TimeSpan.Zero;
        TimeSpan asleep = TimeSpan.Zero;
        ProcessActivity previous = ProcessActivity.Unknown;
        for (TimeSpan waited = TimeSpan.Zero; waited < BusyLimit; waited += Tick)
        {
            long tickStart = time.GetTimestamp();
            await answer.WaitAsync(Tick, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (answer.IsCompleted)
            {
                return null;
            }

            ProcessActivity activity = ReadActivity(pid);
            stopped = activity.IsStopped ? stopped + Tick : TimeSpan.Zero;
            if (stopped >= StoppedLimit)
            {
                return "it is stopped by a signal";
            }

            // After a late tick, the answer may be waiting for a thread of clusterd.
            bool isPunctual = time.GetElapsedTime(tickStart) < 2 * Tick;
            bool hasSlept = activity.IsAsleep && activity.CpuTicks == previous.CpuTicks;
            asleep = isPunctual && hasSlept ? asleep + Tick : TimeSpan.Zero;
            if (asleep >= AsleepLimit)
            {
                return "it neither responds nor does any work";
            }

            previous = activity;
        }

        return "it has not responded for a minute";
    }
}

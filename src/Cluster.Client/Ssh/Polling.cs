namespace Cluster.Client.Ssh;

/// <summary>Waits for conditions on machines that restart. A failed call only means that one does not hold yet.</summary>
/// <param name="context">Provides the clock, and shows what takes long.</param>
/// <param name="timeout">The limit of each wait.</param>
internal sealed class Polling(CliContext context, TimeSpan timeout)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(10);

    /// <summary>An ordinary restart passes without a line.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(10);

    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long the condition must hold without a break.</summary>
    public TimeSpan StableFor { get; init; }

    /// <param name="obstacleAsync">Says why the condition does not hold, or returns null.</param>
    /// <param name="ct">Cancels the wait.</param>
    /// <exception cref="CliException">The time is over. The message has the last obstacle.</exception>
    public async Task UntilAsync(Func<Task<string?>> obstacleAsync, CancellationToken ct)
    {
        if (await TryUntilAsync(obstacleAsync, ct) is { } obstacle)
        {
            throw new CliException($"{obstacle} (waited {GoDuration.Format(timeout)})");
        }
    }

    /// <summary>Returns the last obstacle if the time is over, otherwise null.</summary>
    public async Task<string?> TryUntilAsync(Func<Task<string?>> obstacleAsync, CancellationToken ct)
    {
        long started = context.Time.GetTimestamp();
        long? holdsSince = null;
        string? shown = null;
        while (true)
        {
            string? obstacle = await AskAsync(obstacleAsync, ct);
            TimeSpan waited = context.Time.GetElapsedTime(started);
            holdsSince = obstacle is null ? holdsSince ?? context.Time.GetTimestamp() : null;
            if (holdsSince is { } since && context.Time.GetElapsedTime(since) >= StableFor)
            {
                return null;
            }

            if (obstacle is not null && waited >= timeout)
            {
                return obstacle;
            }

            if (obstacle is not null && obstacle != shown && waited >= QuietTime)
            {
                shown = obstacle;
                await context.Error.WriteLineAsync($"waiting: {obstacle}");
            }

            await Task.Delay(Period, context.Time, ct);
        }
    }

    private static async Task<string?> AskAsync(Func<Task<string?>> obstacleAsync, CancellationToken ct)
    {
        try
        {
            return await obstacleAsync();
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } failure)
        {
            return failure;
        }
    }
}

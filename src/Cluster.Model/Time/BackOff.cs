namespace Cluster.Model.Time;

/// <summary>Exponential back-off: each failure doubles the delay, up to a limit.</summary>
public static class BackOff
{
    /// <summary>Returns the next delay.</summary>
    public static TimeSpan DoubledUpTo(this TimeSpan delay, TimeSpan longest) => delay * 2 < longest ? delay * 2 : longest;

    /// <summary>The delay after a number of failures in a row. Jitter shortens it by up to a half.</summary>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest, Random? jitter = null)
    {
        TimeSpan delay = first;
        for (int i = 1; i < failures && delay < longest; i++) delay = delay.DoubledUpTo(longest);
        return jitter is null ? delay : delay * (0.5 + (jitter.NextDouble() / 2));
    }
}

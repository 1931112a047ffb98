namespace Cluster.Containers.Logs.Retention;

/// <summary>
/// Chooses which retained logs give way to a limit. The service that uses the most pays, so a noisy one cannot evict
/// the others. It loses the repeats of a crash loop first, because the first log has the cause, and then its oldest
/// logs.
/// </summary>
internal static class LogEviction
{
    /// <param name="weigh">Returns how much of the limit a log uses.</param>
    /// <param name="shrink">Deletes a log or a part of it, and returns whether the log is gone.</param>
    public static void Enforce(
        IReadOnlyCollection<RetainedLog> logs,
        long limit,
        Func<RetainedLog, long> weigh,
        Func<RetainedLog, bool> shrink
    )
    {
        long excess = logs.Sum(weigh) - limit;
        if (excess <= 0)
        {
            return;
        }

        // A service that is re-created again and again is one service.
        PriorityQueue<Queue<RetainedLog>, (long NegatedUse, TimeSpan RetainedAt)> services = new();
        foreach (
            IGrouping<string, RetainedLog> service in logs.GroupBy(
                static log => log.Source.ServiceName,
                StringComparer.Ordinal
            )
        )
        {
            Queue<RetainedLog> order = new(
                service.OrderByDescending(static log => log.IsRepeat).ThenBy(static log => log.RetainedAt)
            );
            services.Enqueue(order, (-service.Sum(weigh), order.Peek().RetainedAt));
        }

        while (
            excess > 0
            && services.TryDequeue(out Queue<RetainedLog>? order, out (long NegatedUse, TimeSpan RetainedAt) rank)
        )
        {
            RetainedLog log = order.Peek();
            long freed = weigh(log);
            if (shrink(log))
            {
                order.Dequeue();
            }
            else
            {
                freed -= weigh(log);
            }

            excess -= freed;
            if (order.TryPeek(out RetainedLog? next))
            {
                services.Enqueue(order, (rank.NegatedUse + freed, next.RetainedAt));
            }
        }
    }
}

namespace Cluster.Agent.Session;

/// <summary>
/// Notices a manager that is dead, frozen or cut off: nothing arrives from it after a heartbeat. Pings would do that
/// too, but would more than double the messages of an idle cluster, however long its heartbeat period is.
/// <c>SessionTracker</c> ends a session on which bytes arrive, but no message for three periods.
/// </summary>
/// <param name="bytesReceived">Changes whenever anything arrives. Null if the connection cannot tell.</param>
/// <param name="giveUp">Ends the session, for the given reason.</param>
/// <param name="time">The clock.</param>
internal sealed class HeartbeatWatch(Func<long?> bytesReceived, Action<string> giveUp, TimeProvider time)
{
    /// <summary>The check of the last heartbeat. It never fails.</summary>
    public Task Checking { get; private set; } = Task.CompletedTask;

    /// <summary>Must be called before a heartbeat is sent, by one caller at a time.</summary>
    public void Expect(TimeSpan period, CancellationToken ct)
    {
        if (Checking.IsCompleted && bytesReceived() is { } before) Checking = CheckAsync(before, Heartbeats.AnswerTimeoutFor(period), ct);
    }

    private async Task CheckAsync(long before, TimeSpan timeout, CancellationToken ct)
    {
        await Task.WhenAny(Task.Delay(timeout, time, ct));
        if (!ct.IsCancellationRequested && bytesReceived() == before) giveUp($"the manager did not respond within {timeout.TotalSeconds:0} s");
    }
}

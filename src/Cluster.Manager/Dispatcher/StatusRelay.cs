using System.Threading.Channels;
using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Passes the task statuses of this manager's agents on to the leader. Few calls are under way at a time, and the reports
/// that arrive meanwhile share the next one. Thousands of agents thus cost the leader few changes, and leave room for
/// those of users. Thread-safe.
/// </summary>
/// <param name="storeAsync">Returns when the leader has committed the reports. It enumerates them anew for each attempt.</param>
internal sealed class StatusRelay(Func<IEnumerable<UpdateTaskStatusesRequest>, CancellationToken, Task> storeAsync)
{
    public const int CallsAtOnce = 4;

    /// <summary>
    /// Each attempt waits a while for a leader. A failure ends the sessions of all reports in the call, and thousands of
    /// new handshakes are the last thing that busy managers need.
    /// </summary>
    public const int AttemptsWithoutLeader = 4;

    private const int BatchBytes = 256 << 10, SingleCallsAtOnce = 16;

    // A session has at most one report here.
    private readonly Channel<Report> _waiting = Channel.CreateUnbounded<Report>();

    /// <summary>Returns when the statuses are committed.</summary>
    public async Task PassAsync(UpdateTaskStatusesRequest statuses, CancellationToken ct)
    {
        Report report = new(statuses, ct);
        _waiting.Writer.TryWrite(report);
        await report.Stored.Task.WaitAsync(ct);
        ct.ThrowIfCancellationRequested(); // it may have been left out
    }

    public Task RunAsync(CancellationToken ct) => Task.WhenAll(Enumerable.Range(0, CallsAtOnce).Select(_ => SendAsync(ct)));

    private async Task SendAsync(CancellationToken ct)
    {
        while (true)
        {
            List<Report> batch = [await _waiting.Reader.ReadAsync(ct)];
            for (int bytes = batch[0].Bytes; bytes < BatchBytes && _waiting.Reader.TryRead(out Report? report); bytes += report.Bytes)
                batch.Add(report);
            await StoreAsync([.. batch], attempt: 1, ct);
        }
    }

    private async Task StoreAsync(Report[] batch, int attempt, CancellationToken ct)
    {
        try
        {
            // An agent repeats the report of a session that has ended, and this one must not overwrite what it says then.
            await storeAsync(from report in batch where !report.SessionEnded.IsCancellationRequested select report.Statuses, ct);
            foreach (Report report in batch) report.Stored.SetResult();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && batch.Length > 1 && attempt < AttemptsWithoutLeader)
        {
            await StoreAsync(batch, attempt + 1, ct);
        }
        catch (Exception e) when (batch.Length > 1 && e is not (RpcException { StatusCode: StatusCode.Unavailable } or OperationCanceledException))
        {
            // One bad report must not fail the others, and a leader of the last release takes only one in a call.
            foreach (Report[] some in batch.Chunk(SingleCallsAtOnce)) await Task.WhenAll(some.Select(report => StoreAsync([report], attempt, ct)));
        }
        catch (Exception e) // the edge: it ends the sessions, and not the manager
        {
            foreach (Report report in batch) report.Stored.SetException(e);
        }
    }

    private sealed record Report(UpdateTaskStatusesRequest Statuses, CancellationToken SessionEnded)
    {
        public int Bytes { get; } = Statuses.CalculateSize();

        public TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

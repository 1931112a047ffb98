using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Services;

/// <summary>
/// Streams logs from a manager. If the manager goes away while following, the stream resumes on the next one that
/// responds, without missing or repeating a line. The lines of an older manager, which ignores the search, are filtered here.
/// </summary>
internal sealed class LogStream(CliContext context, DaemonConnection daemon, SubscribeLogsRequest request)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromMinutes(1);

    private readonly LogPositions _positions = new();
    private readonly LogBatchFilter _filter = new(request.Search, LogCodec.FilterOf(request.Search).OrFail());
    private readonly long _beganAt = context.Time.GetUtcNow().UtcTicks;

    /// <summary>The time since which no manager has responded. Null while one does.</summary>
    private long? _lostAt;

    /// <summary>The delay before the next attempt.</summary>
    private TimeSpan _pause;

    /// <summary>Completes at the end of the logs.</summary>
    public async Task ReadAsync(Func<LogBatch, Task> show, CancellationToken ct)
    {
        while (!await TryReadAsync(show, ct))
        {
            daemon.ChooseAgain();
            _positions.BeginAgain();
            request.Positions.Clear();
            request.Positions.Add(_positions.List());

            // The reader has the lines of removed tasks up to its newest line, or did not want them.
            long skippedUpTo = request.Tail >= 0 ? _beganAt : request.Search.RetainedSinceTicks;
            request.Search.RetainedSinceTicks = request.Positions.Select(static position => position.AtTicks).DefaultIfEmpty(skippedUpTo).Max();

            // For a task that has printed nothing so far, all output is new.
            if (request.Tail == 0) request.SinceTicks = _beganAt;
            request.Tail = -1;
        }
    }

    /// <summary>Returns false if the stream broke and can be resumed.</summary>
    private async Task<bool> TryReadAsync(Func<LogBatch, Task> show, CancellationToken ct)
    {
        try
        {
            using AsyncServerStreamingCall<LogBatch> call = daemon.Logs.SubscribeLogs(request, cancellationToken: ct);
            while (await call.ResponseStream.MoveNext(ct))
            {
                (_lostAt, _pause) = (null, TimeSpan.Zero);
                LogBatch batch = call.ResponseStream.Current;
                if (!_positions.Take(batch)) continue;
                _filter.Apply(batch);
                await show(batch);
            }

            return true;
        }
        catch (RpcException e) when (!ct.IsCancellationRequested && IsPassing(e))
        {
            if (!MayGoOn()) throw daemon.Explain(e);
        }
        catch (CliException) when (_lostAt is not null && MayGoOn())
        {
            // No manager of the context accepts a connection.
        }

        await Task.Delay(_pause, context.Time, ct);
        _pause = Pause;
        return false;
    }

    /// <summary>A manager that has just started may not have caught up yet.</summary>
    private bool IsPassing(RpcException e) =>
        e.StatusCode == StatusCode.Unavailable || e.StatusCode == StatusCode.NotFound && _lostAt is not null;

    private bool MayGoOn()
    {
        if (!request.Follow) return false;
        _lostAt ??= context.Time.GetTimestamp();
        return context.Time.GetElapsedTime(_lostAt.Value) < Timeout;
    }
}

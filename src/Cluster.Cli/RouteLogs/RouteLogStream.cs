using Cluster.Api.RouteLogs;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.RouteLogs;

/// <summary>Streams the access log. Once it follows, it resumes after the loss of a manager, and no entry is missed or repeated.</summary>
internal sealed class RouteLogStream(CliContext context, DaemonConnection daemon, SubscribeRouteLogsRequest request)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(1);

    private readonly RouteLogPositions _positions = new();
    private bool _isFollowing;
    private long? _lostAt;

    private bool MayResume =>
        _isFollowing && (_lostAt is not { } lostAt || context.Time.GetElapsedTime(lostAt) < MaxOutage);

    public async Task ReadAsync(Func<RouteLogBatch, Task> show, CancellationToken ct)
    {
        long beganTicks = context.Time.GetUtcNow().UtcTicks;
        while (!await TryReadAsync(show, ct))
        {
            _lostAt ??= context.Time.GetTimestamp();
            await Task.Delay(Pause, context.Time, ct);
            daemon.ChooseAgain();
            _positions.Resume(request, beganTicks);
        }
    }

    private async Task<bool> TryReadAsync(Func<RouteLogBatch, Task> show, CancellationToken ct)
    {
        try
        {
            await daemon.ReadRouteLogsAsync(request, TakeAsync, ct);
            return true;
        }
        catch (RpcException e) when (!ct.IsCancellationRequested && e.StatusCode == StatusCode.Unavailable)
        {
            return MayResume ? false : throw daemon.Explain(e);
        }
        catch (Exception e)
            when (_lostAt is not null
                && MayResume
                && e is CliException or RpcException { StatusCode: StatusCode.NotFound }
            )
        {
            // No manager accepts a connection, or one that has just started does not know the nodes yet.
            return false;
        }

        Task TakeAsync(RouteLogBatch batch)
        {
            _lostAt = null;
            _isFollowing |= batch.CaughtUp && request.Follow;
            _positions.Advance(batch);
            return show(batch);
        }
    }
}

using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Outliers;

/// <summary>
/// Watches one attempt of a request until the head of its response. If that is late, the task is suspected. If the task
/// then fails its comparison, the attempt is withdrawn so that another task can respond. Thread-safe.
/// </summary>
internal sealed class ResponseWatch : IDisposable
{
    /// <summary>With the comparison, a request moves after about 1.5 s, for which most clients still wait.</summary>
    private static readonly TimeSpan MinPatience = TimeSpan.FromMilliseconds(500);

    private readonly Backend _task;
    private readonly LiveRoute _route;
    private readonly ITimer _timer;

    /// <summary>Never disposed: it has no timer, and its cancellation may overlap the end of the attempt.</summary>
    private readonly CancellationTokenSource? _withdrawal;
    private State _state;

    /// <param name="usual">The time within which the service responds to such requests, or zero.</param>
    /// <param name="mayWithdraw">Whether the request may be repeated on another task.</param>
    public ResponseWatch(Backend task, LiveRoute route, TimeSpan usual, bool mayWithdraw, TimeProvider time)
    {
        _task = task;
        _route = route;
        _withdrawal = mayWithdraw ? new() : null;
        _timer = time.CreateTimer(
            static watch => ((ResponseWatch)watch!).OnLate(),
            this,
            usual > MinPatience ? usual : MinPatience,
            Timeout.InfiniteTimeSpan
        );
    }

    private enum State
    {
        Waiting,
        Ended,
        Withdrawn,
    }

    public CancellationToken Withdrawal => _withdrawal?.Token ?? CancellationToken.None;

    public bool IsWithdrawn => _state == State.Withdrawn;

    /// <summary>Ends the watch. <see cref="IsWithdrawn"/> does not change afterwards.</summary>
    public void Dispose()
    {
        Interlocked.CompareExchange(ref _state, State.Ended, State.Waiting);
        _timer.Dispose();
    }

    private void OnLate()
    {
        _route.Tasks.Outliers.Suspect(_task, _route);
        if (_withdrawal is not null)
        {
            _task.History.Comparison.GetAwaiter().OnCompleted(WithdrawIfFailed);
        }
    }

    private void WithdrawIfFailed()
    {
        if (!_task.History.IsEjected)
        {
            return;
        }

        if (Interlocked.CompareExchange(ref _state, State.Withdrawn, State.Waiting) == State.Waiting)
        {
            _withdrawal!.Cancel();
        }
    }
}

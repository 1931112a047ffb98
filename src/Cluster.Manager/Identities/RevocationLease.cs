using System.Threading.Channels;
using Cluster.Manager.EventLoop;

namespace Cluster.Manager.Identities;

/// <summary>
/// Bounds how long a manager serves users without knowing of revocations. While users make calls or keep them open, it
/// has a leader confirm this manager's state every few seconds. That writes nothing, and without users it does nothing.
/// Thread-safe.
/// </summary>
/// <param name="readAsync">Returns once this manager has applied everything that was committed before.</param>
/// <param name="timeProvider">The clock.</param>
internal sealed class RevocationLease(Func<CancellationToken, Task> readAsync, TimeProvider timeProvider)
{
    /// <summary>Longer than an election, so that a change of leader ends no shell.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Channel<bool> _used = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private long? _confirmedAt;
    private volatile bool _isFailing;

    /// <summary>Whether the last confirmation is too old to rely on.</summary>
    public bool IsDue
    {
        get
        {
            lock (_lock)
            {
                return _confirmedAt is not { } at || timeProvider.GetElapsedTime(at) > Duration;
            }
        }
    }

    /// <summary>Whether the last attempt got no confirmation.</summary>
    public bool IsFailing => _isFailing;

    /// <summary>Whether users must be refused. A process that was merely paused first gets an attempt.</summary>
    public bool IsLost => IsFailing && IsDue;

    /// <summary>Notes that a user's call was authorized, for the first time or again.</summary>
    public void Use() => _used.Writer.TryWrite(true);

    public async Task RenewAsync(CancellationToken ct)
    {
        long started = timeProvider.GetTimestamp();
        try
        {
            await readAsync(ct);
            lock (_lock)
            {
                _confirmedAt = Math.Max(started, _confirmedAt ?? started);
                _isFailing = false;
            }
        }
        catch (Exception e) when (e is NoLeaderException or ChannelClosedException)
        {
            _isFailing = true;
        }
    }

    /// <param name="reauthorize">Authorizes the open calls again. Those of users keep the loop going, or end.</param>
    /// <param name="ct">Ends the loop.</param>
    public async Task RunAsync(Action reauthorize, CancellationToken ct)
    {
        await foreach (bool _ in _used.Reader.ReadAllAsync(ct))
        {
            await Task.Delay(RenewalPeriod, timeProvider, ct);
            await RenewAsync(ct);
            reauthorize();
        }
    }
}

using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes.Promises;

/// <summary>
/// Keeps the lease of one volume alive while no leader responds. As the primary, it asks the holders for promises not
/// to take over. As a holder, it makes them, and tells the leader how old the last one is. Deterministic. A
/// restarted agent has no keys, and counts its start as a promise.
/// </summary>
internal sealed class VolumePromises(VolumeStateMachine volume)
{
    /// <summary>Longer than an election, and short enough for several rounds within the shortest lease.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(3);

    /// <summary>After an outage, the primary may find the leader this much later than a holder.</summary>
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(10);

    /// <summary>The agent's clock jumps forward with the wall clock, which must not end a promise.</summary>
    private static readonly TimeSpan LongestClockStep = 2 * VolumeLease.Period;

    /// <summary>After a restart, a failover may underestimate the lost writes by this much.</summary>
    private static readonly TimeSpan StoreInterval = TimeSpan.FromSeconds(10);

    /// <summary>The rounds that could still extend the lease.</summary>
    private readonly List<OpenRound> _rounds = [];

    private VolumePeer? _primary;
    private ClusterTime _now;
    private ClusterTime _advisedAt;
    private ClusterTime _reconnectEndsAt;
    private ClusterTime _promisedAt;
    private ClusterTime _storedPromise;
    private bool _hasPromisedWithoutLeader;
    private TimeSpan _quietFor;

    public ValueList<VolumePeer> Witnesses { get; private set; } = [];

    /// <summary>A lease that has ended is never extended.</summary>
    public bool IsAsking => IsLeaderSilent && !Witnesses.IsEmpty && HasLease;

    /// <summary>A holder that hears the leader promises nothing, so a primary that is cut off alone fails over.</summary>
    public bool IsPromising => FollowsPrimary && (IsLeaderSilent || _now < _reconnectEndsAt);

    public PromiseStatus Status =>
        new()
        {
            Witnesses = [.. Witnesses.Select(static peer => peer.NodeId)],
            Terms = volume.LeaseTerms,
            QuietFor = _quietFor,
            PromisedAt = _promisedAt,
        };

    private bool IsLeaderSilent => _now >= _advisedAt + LeaderTimeout;

    private bool HasLease => volume.Lease is not null && _now < volume.StopAt;

    private bool FollowsPrimary =>
        volume.Assignment.Duty == VolumeDuty.Follow && volume.Assignment.Source == _primary?.NodeId;

    /// <summary>Must be called at least once in a <see cref="VolumeLease.Period"/>, or promises last longer.</summary>
    public void Advance(ClusterTime now)
    {
        TimeSpan elapsed = _now.IsNone ? TimeSpan.Zero : now - _now;
        _quietFor += elapsed < LongestClockStep ? elapsed : LongestClockStep;
        _now = now;
    }

    public void Advise(VolumeAdvice advice, ClusterTime now)
    {
        if (_hasPromisedWithoutLeader)
        {
            _reconnectEndsAt = now + ReconnectTime;
        }

        _hasPromisedWithoutLeader = false;
        _advisedAt = now;
        _rounds.Clear();
        Witnesses = advice.RenewsLease ? advice.Peers : [];
        _primary = advice is { RenewsLease: false, Peers: [var primary] } ? primary : null;
    }

    /// <summary>Returns the request for all <see cref="Witnesses"/>.</summary>
    public PromiseMessage Ask(long round)
    {
        PromiseMessage request = new(PromiseMessageKind.Request, volume.Assignment.Id, round, _now);
        _rounds.RemoveAll(open => open.Promise.Round <= volume.Lease?.Report);
        _rounds.Add(new(request with { Kind = PromiseMessageKind.Promise }, [.. Witnesses]));
        return request;
    }

    /// <summary>Returns the promise to send in response, or null.</summary>
    public PeerDatagram? Receive(PromiseMessage message, byte[] datagram, ClusterTime now)
    {
        Advance(now);
        if (message.Kind != PromiseMessageKind.Request)
        {
            TakePromise(message, datagram);
            return null;
        }

        if (!IsPromising || !message.IsFrom(_primary!, datagram))
        {
            return null;
        }

        _quietFor = TimeSpan.Zero;
        _hasPromisedWithoutLeader |= IsLeaderSilent;
        if (message.AskedAt <= ClusterTime.MaxValue)
        {
            _promisedAt = ClusterTime.Later(_promisedAt, message.AskedAt);
        }

        PromiseMessage promise = message with { Kind = PromiseMessageKind.Promise };
        return new(_primary!, promise.Sign(_primary!));
    }

    /// <summary>Returns the time of the last promise if it is due to be stored.</summary>
    public ClusterTime? TakeTimeToStore()
    {
        if (_promisedAt - _storedPromise < StoreInterval)
        {
            return null;
        }

        _storedPromise = _promisedAt;
        return _promisedAt;
    }

    public void Restore(ClusterTime promisedAt) => _promisedAt = promisedAt;

    /// <summary>A promise also counts for earlier rounds, so that a lost datagram costs little.</summary>
    private void TakePromise(PromiseMessage promise, byte[] datagram)
    {
        int index = _rounds.FindIndex(open => open.Promise == promise);
        if (!HasLease || Witnesses.FirstOrDefault(peer => promise.IsFrom(peer, datagram)) is not { } sender)
        {
            return;
        }

        foreach (OpenRound round in _rounds.Take(index + 1))
        {
            round.Awaited.Remove(sender);
            if (round.Awaited.Count == 0)
            {
                volume.Renew(round.Promise.Round, round.Promise.AskedAt, volume.LeaseTerms);
            }
        }
    }

    private sealed record OpenRound(PromiseMessage Promise, List<VolumePeer> Awaited);
}

using Cluster.Raft.Messages;
using Cluster.Raft.Replication;

namespace Cluster.Raft;

/// <summary>
/// A group without work rests: heartbeats become rare, and election timers stand still. The leader offers it in its
/// heartbeats, and rests when every member does. Work, a broken stream or a missing heartbeat wakes all of them, so a caller
/// waits no longer for a new leader than without the rest. Only timing changes, on which safety does not depend.
/// </summary>
public sealed partial class RaftCore
{
    private int _quietTicks;

    /// <summary>The ticks at rest since the last heartbeat.</summary>
    private int _restElapsed;

    public bool IsResting { get; private set; }

    /// <summary>A host may collect so many ticks and deliver them at once, as far as the rest lasts.</summary>
    public int TicksAtOnce => !IsResting ? 1 : _role == RaftRole.Leader ? _options.RestHeartbeatTicks : Math.Max(1, _options.RestHeartbeatTicks / 2);

    private bool OffersRest => _quietTicks >= _options.TicksBeforeRest;

    /// <summary>Ends the rest of the whole group. A host calls it when it waits for the leader in ways that the core does not see.</summary>
    public void Wake()
    {
        if (IsResting && _role != RaftRole.Leader)
        {
            foreach (var id in _memberships.Latest.Members.Where(id => id != Self)) Send(new WakeUp(Self, id, _term));
        }

        EndRest();
    }

    private void EndRest()
    {
        var hasOffered = OffersRest;
        (IsResting, _quietTicks) = (false, 0);
        if (hasOffered) BroadcastHeartbeat();
    }

    private void CountQuietTick()
    {
        var isQuiet = _commit == _log.LastIndex && _pendingReads.Count == 0 && _transferee.IsNone
            && _progress.Values.All(progress => progress.Match == _commit);
        if (!isQuiet) EndRest();
        else if (!OffersRest) _quietTicks++;
    }

    private void TakeOffer(Heartbeat heartbeat) => (IsResting, _restElapsed) = (heartbeat.OffersRest && _forwardedReads.Count == 0, 0);

    private void TakeAnswerToOffer(HeartbeatResponse response, MemberProgress progress)
    {
        (progress.Rests, progress.OwesAnswer) = (response.Rests, false);
        if (!IsResting) _restElapsed = 0;
        IsResting = OffersRest && _progress.Values.All(member => member.Rests && (IsResting || !member.OwesAnswer));
    }

    private void TickAtRest()
    {
        if (++_restElapsed < (_role == RaftRole.Leader ? 1 : 2) * _options.RestHeartbeatTicks) return;
        if (_role != RaftRole.Leader || _progress.Values.Any(static member => member.OwesAnswer))
        {
            Wake();
            return;
        }

        _restElapsed = 0;
        foreach (var progress in _progress.Values) progress.OwesAnswer = true;
        BroadcastHeartbeat();
    }
}

using System.Collections.Immutable;
using System.Threading.Channels;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// One agent's open stream, as the rest of the manager sees it: a queue of messages to send, a signal that its
/// assignments changed, and a way to end it. Thread-safe.
/// </summary>
internal sealed class AgentStream : IAgentStream, IDisposable
{
    private const int MaxQueuedMessages = 256;

    /// <summary>A marker that only wakes the writer and is never sent.</summary>
    public static readonly ManagerMessage Wake = new();

    private readonly CancellationTokenSource _ended = new();
    private readonly Channel<ManagerMessage> _outgoing = Channel.CreateBounded<ManagerMessage>(
        new BoundedChannelOptions(MaxQueuedMessages) { SingleReader = true });
    private int _assignmentsChanged;
    private Held? _inventory;

    public AgentStream() => Ended = _ended.Token;

    /// <summary>Cancelled when another session of the node replaced this one, the manager stopped serving it, or the agent has gone.</summary>
    public CancellationToken Ended { get; }

    public ChannelReader<ManagerMessage> Outgoing => _outgoing.Reader;

    /// <summary>
    /// Queues a message, or ends the stream if its queue is full. The agent then reconnects and resumes.
    /// </summary>
    public bool TrySend(ManagerMessage message)
    {
        if (_outgoing.Writer.TryWrite(message)) return true;
        End();
        return false;
    }

    public void Welcome(AgentSession session, IEnumerable<string> managers, DesiredIdentity identity) => TrySend(new ManagerMessage
    {
        Welcome = new Welcome
        {
            SessionId = session.Id,
            HeartbeatPeriodTicks = session.HeartbeatPeriod.Ticks,
            Incarnation = identity.Incarnation,
            Managers = { managers },
            FeatureLevel = session.FeatureLevel,
            Role = identity.Role.ToProto(),
            RaftMemberId = identity.RaftMemberId ?? 0,
            RootsDigest = identity.RootsDigest.ToProto(),
        },
    });

    public void ChangePeriod(TimeSpan heartbeatPeriod) =>
        TrySend(new ManagerMessage { HeartbeatAck = new HeartbeatAck { HeartbeatPeriodTicks = heartbeatPeriod.Ticks } });

    public void ChangeManagers(IEnumerable<string> addresses) =>
        TrySend(new ManagerMessage { Managers = new ManagerList { Addresses = { addresses } } });

    public void ChangeIdentity(DesiredIdentity identity) => TrySend(new ManagerMessage
    {
        RoleChange = new RoleChange
        {
            Role = identity.Role.ToProto(),
            RootsDigest = identity.RootsDigest.ToProto(),
            RaftMemberId = identity.RaftMemberId ?? 0,
            Incarnation = identity.Incarnation,
        },
    });

    /// <summary>Signals changed assignments. Repeated signals cost nothing.</summary>
    public void ChangeAssignments()
    {
        // The wake-up carries no data: the writer reads the newest committed state when it runs.
        if (Interlocked.Exchange(ref _assignmentsChanged, 1) == 0) _outgoing.Writer.TryWrite(Wake);
    }

    public bool TakeAssignmentsChanged() => Interlocked.Exchange(ref _assignmentsChanged, 0) == 1;

    /// <summary>Stores the agent's inventory and wakes the writer.</summary>
    public void GiveInventory(ImmutableArray<(AssignmentKey Key, UInt128 Digest)> items)
    {
        Volatile.Write(ref _inventory, new Held(items));
        _outgoing.Writer.TryWrite(Wake);
    }

    public ImmutableArray<(AssignmentKey Key, UInt128 Digest)>? TakeInventory() => Interlocked.Exchange(ref _inventory, null)?.Items;

    public void End()
    {
        try
        {
            _ended.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The stream ended on its own at the same moment.
        }
    }

    public void Dispose()
    {
        End();
        _ended.Dispose();
    }

    private sealed record Held(ImmutableArray<(AssignmentKey Key, UInt128 Digest)> Items);
}

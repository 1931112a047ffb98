using System.Threading.Channels;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// The messages of one agent that wait for the leader, in their order. The session reads on meanwhile: if heartbeats
/// waited behind them, a busy leader would take its nodes for lost. It has one writer and one reader.
/// </summary>
internal sealed class SessionInbox
{
    /// <summary>A message takes a place for each <see cref="BytesOfPlace"/> begun. An agent needs less than half of them.</summary>
    private const int Places = 64, BytesOfPlace = 64 << 10;

    /// <summary>Null fills a further place of a large message.</summary>
    private readonly Channel<AgentMessage?> _places = Channel.CreateBounded<AgentMessage?>(Places);

    /// <summary>Waits while there is no room.</summary>
    public async Task AddAsync(AgentMessage message, CancellationToken ct)
    {
        await _places.Writer.WriteAsync(message, ct);
        for (int more = message.CalculateSize() / BytesOfPlace; more > 0; more--) await _places.Writer.WriteAsync(null, ct);
    }

    /// <summary>Says that the agent sends no more.</summary>
    public void Complete() => _places.Writer.Complete();

    /// <summary>
    /// Returns the next message, or null after the last. Statuses that follow each other come as one, with the last
    /// sequence number, which acknowledges them all.
    /// </summary>
    public async Task<AgentMessage?> TakeAsync(CancellationToken ct)
    {
        AgentMessage? message = null;
        while (message is null && await _places.Reader.WaitToReadAsync(ct)) _places.Reader.TryRead(out message);
        while (message?.Statuses is { Updates.Count: < TaskStatusUpdates.MaxBatch } statuses
            && _places.Reader.TryPeek(out AgentMessage? next) && next?.Statuses is { } later && _places.Reader.TryRead(out _))
        {
            statuses.Updates.Add(later.Updates);
            statuses.Sequence = later.Sequence;
        }

        // A description replaces those before it, and the manager takes only so many in a second.
        while (IsDescription(message) && TakeNews() is { } newer) message = newer;
        return message;
    }

    /// <summary>Each step of a departure has its own effect, so none may be skipped.</summary>
    private static bool IsDescription(AgentMessage? message) => message?.News is { Departure: NodeDeparture.Unspecified };

    private AgentMessage? TakeNews()
    {
        while (_places.Reader.TryPeek(out AgentMessage? filler) && filler is null) _places.Reader.TryRead(out _);
        return _places.Reader.TryPeek(out AgentMessage? next) && IsDescription(next) && _places.Reader.TryRead(out _) ? next : null;
    }
}

using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Local;

/// <summary>
/// What happens to containers of this machine, and to what people make for them, for whoever wants to hear of it: also what happened lately, until
/// the daemon ends. Any thread.
/// </summary>
internal sealed class LocalEvents(TimeProvider timeProvider)
{
    /// <summary>That are remembered, and that may wait for one who listens; who is slower than that is cut off.</summary>
    private const int Limit = 1_000;

    private readonly Lock _lock = new();
    private readonly Queue<LocalEvent> _past = new();
    private ImmutableList<Channel<LocalEvent>> _listeners = [];

    public void Tell(LocalAction action, LocalContainer container) => Tell(new LocalEvent(action, container));

    public void Tell(ObjectEvent other) => Tell(new LocalEvent(default, null) { Other = other });

    private void Tell(LocalEvent what)
    {
        lock (_lock)
        {
            LocalEvent next = what with { At = ClusterTime.FromUtc(timeProvider.GetUtcNow()) };
            _past.Enqueue(next);
            if (_past.Count > Limit) _past.Dequeue();
            foreach (Channel<LocalEvent> slow in _listeners.Where(listener => !listener.Writer.TryWrite(next)))
            {
                slow.Writer.TryComplete(new RuntimeException("more happens than is listened to", IsTemporary: true));
                _listeners = _listeners.Remove(slow);
            }
        }
    }

    /// <summary>Nothing is missed from this call on.</summary>
    /// <param name="since">Also what is remembered from then on; none: nothing.</param>
    /// <param name="until">Ends it; none: only the token does.</param>
    /// <param name="ct">Ends it.</param>
    public IAsyncEnumerable<LocalEvent> Listen(ClusterTime since, ClusterTime until, CancellationToken ct)
    {
        Channel<LocalEvent> listener = Channel.CreateBounded<LocalEvent>(2 * Limit);
        lock (_lock)
        {
            foreach (LocalEvent past in _past.Where(past => !since.IsNone && past.At >= since)) listener.Writer.TryWrite(past);
            _listeners = _listeners.Add(listener);
        }

        return ReadAsync(listener, until, ct);
    }

    private async IAsyncEnumerable<LocalEvent> ReadAsync(
        Channel<LocalEvent> listener, ClusterTime until, [EnumeratorCancellation] CancellationToken ct)
    {
        TimeSpan left = until.IsNone ? Timeout.InfiniteTimeSpan : until.ToUtc() - timeProvider.GetUtcNow().UtcDateTime;
        using CancellationTokenSource over = new(left < TimeSpan.Zero && !until.IsNone ? TimeSpan.Zero : left, timeProvider);
        await using CancellationTokenRegistration ending = over.Token.Register(() => listener.Writer.TryComplete());
        try
        {
            await foreach (LocalEvent next in listener.Reader.ReadAllAsync(ct))
                if (until.IsNone || next.At <= until) yield return next;
        }
        finally
        {
            lock (_lock) _listeners = _listeners.Remove(listener);
        }
    }
}

/// <param name="Action">On the container.</param>
/// <param name="Container">As it was then; null: it is about something else.</param>
internal sealed record LocalEvent(LocalAction Action, LocalContainer? Container)
{
    public ClusterTime At { get; init; }

    public ObjectEvent? Other { get; init; }
}

/// <summary>What people did to an image, a volume or a network of this machine, in Docker's words.</summary>
internal sealed record ObjectEvent(string Type, string Action, string Id, Labels Attributes)
{
    public static ObjectEvent OfImage(string action, string id, string name) => new("image", action, id, Labels.Empty.With("name", name));

    public static ObjectEvent OfVolume(string action, string name, Labels labels) =>
        new("volume", action, name, labels.With("driver", "local"));

    public static ObjectEvent OfNetwork(string action, NetworkRecord network) =>
        new("network", action, network.Id.ToString(), network.Spec.Labels.With("name", network.Spec.Name).With("type", "bridge"));
}

/// <summary>In Docker's words.</summary>
internal enum LocalAction
{
    Create,
    Start,

    /// <summary>Its process has ended.</summary>
    Die,

    /// <summary>And somebody wanted that.</summary>
    Stop,
    Rename,
    Pause,
    Unpause,

    /// <summary>It has other limits, or starts again at other times.</summary>
    Update,

    /// <summary>It is healthy now, or no more.</summary>
    Health,
    Destroy,
}

using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Publishes the events of standalone containers and of this machine's images, volumes and networks. Recent events are
/// kept until the daemon exits. Thread-safe.
/// </summary>
internal sealed class LocalEvents(TimeProvider timeProvider)
{
    /// <summary>
    /// The number of events kept, and of events queued for a listener. A slower listener is disconnected.
    /// </summary>
    private const int Limit = 1_000;

    private readonly Lock _lock = new();
    private readonly Queue<LocalEvent> _past = new();
    private ImmutableList<Channel<LocalEvent>> _listeners = [];

    public void Tell(LocalAction action, StandaloneContainer container) => Tell(new LocalEvent(action, container));

    public void Tell(ObjectEvent other) => Tell(new LocalEvent(default, null) { Other = other });

    /// <summary>Something was done to a container that does not change its state, such as <c>kill</c>.</summary>
    public void Tell(string action, StandaloneContainer container, Labels details) =>
        Tell(new LocalEvent(default, container)
        {
            Other = new ObjectEvent("container", action, container.Id.ToString(), Labels.From(
            [
                .. container.Spec.Container.Labels.Items, .. details.Items,
                new("image", container.Spec.Container.Image), new("name", container.Name),
            ])),
        });

    private void Tell(LocalEvent what)
    {
        lock (_lock)
        {
            LocalEvent next = what with { At = ClusterTime.FromUtc(timeProvider.GetUtcNow()) };
            _past.Enqueue(next);
            if (_past.Count > Limit) _past.Dequeue();
            foreach (Channel<LocalEvent> slow in _listeners.Where(listener => !listener.Writer.TryWrite(next)))
            {
                slow.Writer.TryComplete(new RuntimeException("events arrive faster than the client reads them", IsTemporary: true));
                _listeners = _listeners.Remove(slow);
            }
        }
    }

    /// <summary>Returns every event from this call on.</summary>
    /// <param name="since">Also returns the kept events from this time on. None returns no past events.</param>
    /// <param name="until">The end time. None means until the token is cancelled.</param>
    /// <param name="ct">Ends the stream.</param>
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

/// <param name="Action">The action on the container.</param>
/// <param name="Container">The container's state at that time. Null if the event concerns another object.</param>
internal sealed record LocalEvent(LocalAction Action, StandaloneContainer? Container)
{
    public ClusterTime At { get; init; }

    public ObjectEvent? Other { get; init; }
}

/// <summary>A user action on an image, volume or network of this machine, with Docker's event names.</summary>
internal sealed record ObjectEvent(string Type, string Action, string Id, Labels Attributes)
{
    public static ObjectEvent OfImage(string action, string id, string name) => new("image", action, id, Labels.Empty.With("name", name));

    public static ObjectEvent OfVolume(string action, string name, Labels labels) =>
        new("volume", action, name, labels.With("driver", "local"));

    public static ObjectEvent OfNetwork(string action, NetworkRecord network) =>
        new("network", action, network.Id.ToString(), network.Spec.Labels.With("name", network.Spec.Name).With("type", "bridge"));
}

/// <summary>The container events, named as in Docker.</summary>
internal enum LocalAction
{
    Create,
    Start,

    /// <summary>The container's process has exited.</summary>
    Die,

    /// <summary>The container exited because of a stop request.</summary>
    Stop,
    Rename,
    Pause,
    Unpause,

    /// <summary>The container's limits or restart policy changed.</summary>
    Update,

    /// <summary>The container became healthy or unhealthy.</summary>
    Health,
    Destroy,
}

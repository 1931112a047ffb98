using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Who is at the other end of a new connection, until it is known. When their time is over the connection ends with the answers that are under way,
/// and later at once. Any thread.
/// </summary>
public sealed class Stranger : IDisposable
{
    private static readonly TimeSpan Farewell = TimeSpan.FromMinutes(1);

    private readonly ConnectionContext _connection;
    private readonly Action<Stranger> _leave;
    private readonly ITimer _timer;
    private bool _isAskedToGo;
    private int _isOver;

    internal Stranger(ConnectionContext connection, Action<Stranger> leave, TimeSpan patience, TimeProvider clock)
    {
        (_connection, _leave) = (connection, leave);
        (Network, Place) = (FairShare.NetworkOf(connection.RemoteEndPoint), new LinkedListNode<Stranger>(this));
        _timer = clock.CreateTimer(static stranger => ((Stranger)stranger!).AskToGo(), this, patience, Farewell);
    }

    /// <summary>Where they are.</summary>
    internal IPAddress Network { get; }

    /// <summary>Of the <see cref="StrangerGate"/>, which alone looks at it.</summary>
    internal LinkedListNode<Stranger> Place { get; }

    /// <summary>The cluster has let in whoever asks here: no limit for strangers holds for this connection any more.</summary>
    public static void Recognise(HttpContext http) => Recognise(http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items);

    /// <summary>The connection is over, or theirs no more.</summary>
    public void Dispose()
    {
        if (TryEnd()) _leave(this);
    }

    internal static void Recognise(IDictionary<object, object?> items)
    {
        if (items.TryGetValue(typeof(Stranger), out object? stranger)) ((Stranger)stranger!).Dispose();
    }

    /// <summary>Their place is somebody else's already.</summary>
    internal void Evict()
    {
        if (TryEnd()) _connection.Abort();
    }

    private bool TryEnd()
    {
        if (Interlocked.Exchange(ref _isOver, 1) != 0) return false;
        _timer.Dispose();
        return true;
    }

    private void AskToGo()
    {
        if (Volatile.Read(ref _isOver) != 0) return;
        if (_isAskedToGo) _connection.Abort();
        else _connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        _isAskedToGo = true;
    }
}

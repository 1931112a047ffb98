using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Tracks a new connection until its client is authenticated. After the timeout, the connection is closed gracefully
/// once pending responses are sent, and is aborted later. Safe on any thread.
/// </summary>
public sealed class UnauthenticatedConnection : IDisposable
{
    private static readonly TimeSpan Farewell = TimeSpan.FromMinutes(1);

    private readonly ConnectionContext _connection;
    private readonly Action<UnauthenticatedConnection> _leave;
    private readonly ITimer _timer;
    private bool _isAskedToGo;
    private int _isOver;

    internal UnauthenticatedConnection(ConnectionContext connection, Action<UnauthenticatedConnection> leave, TimeSpan timeout, TimeProvider clock)
    {
        (_connection, _leave) = (connection, leave);
        (Network, Place) = (FairShare.NetworkOf(connection.RemoteEndPoint), new LinkedListNode<UnauthenticatedConnection>(this));
        _timer = clock.CreateTimer(static stranger => ((UnauthenticatedConnection)stranger!).AskToGo(), this, timeout, Farewell);
    }

    /// <summary>The client's source network.</summary>
    internal IPAddress Network { get; }

    /// <summary>The connection's list node in the <see cref="UnauthenticatedLimit"/>, which is its only user.</summary>
    internal LinkedListNode<UnauthenticatedConnection> Place { get; }

    /// <summary>
    /// Marks the request's connection as authenticated, which lifts the limits for unauthenticated clients.
    /// </summary>
    public static void Recognise(HttpContext http) => Recognise(http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items);

    /// <summary>Stops tracking, because the connection has ended or is authenticated.</summary>
    public void Dispose()
    {
        if (TryEnd()) _leave(this);
    }

    internal static void Recognise(IDictionary<object, object?> items)
    {
        if (items.TryGetValue(typeof(UnauthenticatedConnection), out object? stranger)) ((UnauthenticatedConnection)stranger!).Dispose();
    }

    /// <summary>Aborts the connection, whose place has already been given to another.</summary>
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

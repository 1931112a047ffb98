using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Limits unauthenticated connections before a listener's TLS handshake, so that no client can lock others out by
/// opening connections. An <see cref="UnauthenticatedConnection"/> holds one of a few places for a short time. Once an
/// address has used its share, each new connection evicts that address's oldest. A client that authenticates in the
/// handshake therefore gets in despite any flood.
/// </summary>
/// <param name="places">The number of unauthenticated connections, which is lower than the total limit.</param>
/// <param name="timeout">How long a connection may stay unauthenticated.</param>
/// <param name="clock">Measures the timeout.</param>
public sealed class UnauthenticatedLimit(int places, TimeSpan timeout, TimeProvider clock)
{
    private readonly FairShare _places = new(places);
    private readonly LinkedList<UnauthenticatedConnection> _byAge = [];

    /// <summary>Must be called before TLS is added.</summary>
    public void AddTo(ListenOptions listener) => listener.Use(next => async connection =>
    {
        using UnauthenticatedConnection stranger = new(connection, Leave, timeout, clock);
        connection.Items[typeof(UnauthenticatedConnection)] = stranger;
        if (TryEnter(stranger)) await next(connection);
        else connection.Abort();
    });

    private bool TryEnter(UnauthenticatedConnection stranger)
    {
        List<UnauthenticatedConnection> evicted = [];
        bool isIn;
        lock (_byAge)
        {
            while (!(isIn = _places.TryTake(stranger.Network, 1))
                && _byAge.FirstOrDefault(other => other.Network.Equals(stranger.Network)) is { } oldest)
            {
                Remove(oldest);
                evicted.Add(oldest);
            }

            if (isIn) _byAge.AddLast(stranger.Place);
        }

        foreach (UnauthenticatedConnection other in evicted) other.Evict();
        return isIn;
    }

    private void Leave(UnauthenticatedConnection stranger)
    {
        lock (_byAge) Remove(stranger);
    }

    private void Remove(UnauthenticatedConnection stranger)
    {
        if (stranger.Place.List is null) return;
        _byAge.Remove(stranger.Place);
        _places.GiveBack(stranger.Network, 1);
    }
}

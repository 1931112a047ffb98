using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Stands before a listener's handshakes, so that nobody shuts others out by connections. A <see cref="Stranger"/> has one of a few places, for a
/// short time; where one address has taken its share, its oldest goes for each that comes. So who is known after the handshake gets in beside any
/// crowd.
/// </summary>
/// <param name="places">For strangers: fewer than there are for all.</param>
/// <param name="patience">How long one may stay.</param>
/// <param name="clock">Measures it.</param>
public sealed class StrangerGate(int places, TimeSpan patience, TimeProvider clock)
{
    private readonly FairShare _places = new(places);
    private readonly LinkedList<Stranger> _byAge = [];

    /// <summary>To be called before TLS is added.</summary>
    public void AddTo(ListenOptions listener) => listener.Use(next => async connection =>
    {
        using Stranger stranger = new(connection, Leave, patience, clock);
        connection.Items[typeof(Stranger)] = stranger;
        if (TryEnter(stranger)) await next(connection);
        else connection.Abort();
    });

    private bool TryEnter(Stranger stranger)
    {
        List<Stranger> evicted = [];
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

        foreach (Stranger other in evicted) other.Evict();
        return isIn;
    }

    private void Leave(Stranger stranger)
    {
        lock (_byAge) Remove(stranger);
    }

    private void Remove(Stranger stranger)
    {
        if (stranger.Place.List is null) return;
        _byAge.Remove(stranger.Place);
        _places.GiveBack(stranger.Network, 1);
    }
}

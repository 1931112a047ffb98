using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes.Promises;

/// <summary>Carries small datagrams directly between nodes. They may be lost, repeated, reordered or forged.</summary>
public interface IPeerDatagrams
{
    /// <summary>Neither blocks nor fails.</summary>
    void Send(PeerDatagram datagram);

    /// <summary>Listens until cancelled. That slows down all UDP traffic of the node a little.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The node cannot listen.</exception>
    IAsyncEnumerable<byte[]> ReceiveAsync(CancellationToken ct);
}

public sealed record PeerDatagram(VolumePeer To, byte[] Payload);

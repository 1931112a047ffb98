namespace Cluster.Network.Encryption;

/// <summary>A key of this node and a key of another node. Each such pair has a WireGuard session of its own.</summary>
internal readonly record struct TunnelPath(TunnelKey Own, TunnelKey Peer);

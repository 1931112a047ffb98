namespace Cluster.Network.Resets;

/// <summary>A TCP connection to a departed task, as its remaining end sees it.</summary>
/// <param name="Survivor">The remaining end.</param>
/// <param name="Peer">Where that end sends its packets: the task, a virtual IP or a published port.</param>
internal sealed record Connection(IPEndPoint Survivor, IPEndPoint Peer);

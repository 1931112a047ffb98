namespace Cluster.Proxy.Edge;

/// <summary>What the first bytes of a connection say about a header of the PROXY protocol.</summary>
internal abstract record ProxyHeader
{
    /// <summary>More bytes are needed to decide.</summary>
    public sealed record Incomplete : ProxyHeader;

    /// <summary>The bytes belong to another protocol.</summary>
    public sealed record Absent : ProxyHeader;

    /// <param name="Reason">Quotes none of the bytes.</param>
    public sealed record Refused(string Reason) : ProxyHeader;

    /// <param name="Length">In bytes.</param>
    /// <param name="Source">Null if the connection's own addresses count, as for a balancer's health check.</param>
    /// <param name="Destination">Null together with the source.</param>
    public sealed record Complete(int Length, IPEndPoint? Source = null, IPEndPoint? Destination = null) : ProxyHeader;
}

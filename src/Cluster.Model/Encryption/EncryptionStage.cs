namespace Cluster.Model.Encryption;

/// <summary>
/// The steps between clear and encrypted traffic. Nodes in neighbouring stages can reach each other, so the cluster
/// moves one stage at a time, in either direction.
/// </summary>
public enum EncryptionStage
{
    /// <summary>Only encrypted networks use WireGuard.</summary>
    Off,

    /// <summary>Nodes send in clear, accept both, and test their tunnels.</summary>
    Accepting,

    /// <summary>Nodes send through WireGuard, and accept both.</summary>
    Sending,

    /// <summary>Nodes drop clear traffic in both directions.</summary>
    Required,
}

namespace Cluster.Model.Paths;

/// <summary>What a node's probes have found about its data path to another node, from best to worst.</summary>
public enum PathState
{
    /// <summary>Small and full-size probes are answered.</summary>
    Healthy,

    /// <summary>There is no result: probing has just begun, or the other node's version answers no probes.</summary>
    Unknown,

    /// <summary>Probes are lost again and again.</summary>
    Lossy,

    /// <summary>Small probes are answered and full-size ones are not, as when the MTU is too large for the path.</summary>
    DropsLargePackets,

    /// <summary>No probe is answered, in one direction or in both.</summary>
    Unreachable,
}

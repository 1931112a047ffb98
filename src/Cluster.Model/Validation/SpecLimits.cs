namespace Cluster.Model.Validation;

/// <summary>
/// Size limits for specs: far above what users write, but low enough that one log entry can hold many specs.
/// </summary>
public static class SpecLimits
{
    public const int MaxReplicas = 100_000;

    /// <summary>Swarm's minima (swarmkit manager/controlapi/service.go).</summary>
    public const long MinMemoryBytes = 4 << 20;

    public const long MinNanoCpus = 1_000_000;

    /// <summary>The maximum number of entries in one list or map.</summary>
    public const int MaxItems = 1_000;

    /// <summary>Published ports of one service. Telephone and video servers publish ranges of thousands.</summary>
    public const int MaxPorts = 4_096;

    /// <summary>The maximum length of one string, in characters.</summary>
    public const int MaxText = 32 * 1024;

    /// <summary>The maximum total length of all strings in one spec, in characters.</summary>
    public const int MaxTotalText = 256 * 1024;

    public const int MaxLabelKey = 256;

    public const int MaxName = 63;

    /// <summary>The maximum total size of the secrets and configs deployed with one stack, in bytes.</summary>
    public const int MaxStackSecretBytes = 3 << 20;

    public const long MinLayerBytes = 1 << 20;

    public const int MaxPriority = 1000;
}

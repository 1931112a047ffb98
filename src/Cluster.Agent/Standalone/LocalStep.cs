using Cluster.Agent.Runtime;

namespace Cluster.Agent.Local;

/// <summary>What is to be done with a container now. Each can be cut off, and done again from the start.</summary>
internal abstract record LocalStep
{
    public sealed record Start : LocalStep;

    /// <summary>Waits for its end.</summary>
    public sealed record Watch : LocalStep;

    public sealed record Stop(StopOptions Options) : LocalStep;

    /// <summary>Takes away what the last run has left, but for files and log.</summary>
    /// <param name="Patience">For who reads what it has printed.</param>
    public sealed record Clear(TimeSpan Patience) : LocalStep;

    public sealed record Pause(ClusterTime Until) : LocalStep;

    /// <summary>Nothing, until somebody wants something.</summary>
    public sealed record Rest : LocalStep;

    /// <param name="Patience">As in <see cref="Clear"/>.</param>
    public sealed record Remove(TimeSpan Patience) : LocalStep;
}

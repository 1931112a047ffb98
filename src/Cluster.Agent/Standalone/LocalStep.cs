using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The next step for a standalone container. Every step can be cancelled and repeated from the start.
/// </summary>
internal abstract record LocalStep
{
    public sealed record Start : LocalStep;

    /// <summary>Waits for the container to exit.</summary>
    public sealed record Watch : LocalStep;

    public sealed record Stop(StopOptions Options) : LocalStep;

    /// <summary>Cleans up after the last run, keeping the files and the log.</summary>
    /// <param name="Timeout">How long clients may take to read the remaining output.</param>
    public sealed record Clear(TimeSpan Timeout) : LocalStep;

    public sealed record Pause(ClusterTime Until) : LocalStep;

    /// <summary>Idles until the next request.</summary>
    public sealed record Rest : LocalStep;

    /// <param name="Timeout">As in <see cref="Clear"/>.</param>
    public sealed record Remove(TimeSpan Timeout) : LocalStep;
}

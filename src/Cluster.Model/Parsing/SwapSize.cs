namespace Cluster.Model.Parsing;

/// <summary>Converts Docker's combined memory and swap limit to a swap limit.</summary>
public static class SwapSize
{
    /// <param name="both">The combined limit. Negative if swap is unlimited.</param>
    /// <param name="memory">The memory limit, which is part of the combined limit.</param>
    /// <returns>The value for <see cref="ResourceRequirements.SwapBytes"/>.</returns>
    public static Result<long> Beyond(long both, long memory) => both < 0 ? -1 : both >= memory ? both - memory : ClusterError.Invalid(
        $"memory and swap together are {both} bytes, less than the memory alone ({memory}): give more, or a new memory limit, too");
}

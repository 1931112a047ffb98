using Cluster.Api.V1;

namespace Cluster.Api.Codec;

/// <summary>Sums and averages <see cref="UsageFigures"/>, for nodes and managers.</summary>
public static class UsageFiguresMath
{
    /// <summary>Adds each figure of <paramref name="part"/>, multiplied by the weight.</summary>
    public static void Add(this UsageFigures sum, UsageFigures part, double weight = 1)
    {
        sum.Cpus += (float)(part.Cpus * weight);
        sum.MemoryBytes += (float)(part.MemoryBytes * weight);
        sum.ReceivedBytes += (float)(part.ReceivedBytes * weight);
        sum.SentBytes += (float)(part.SentBytes * weight);
        sum.ReadBytes += (float)(part.ReadBytes * weight);
        sum.WrittenBytes += (float)(part.WrittenBytes * weight);
        sum.Requests += (float)(part.Requests * weight);
        sum.Errors += (float)(part.Errors * weight);
        sum.MemoryLimitBytes += (float)(part.MemoryLimitBytes * weight);
        sum.CpuLimit += (float)(part.CpuLimit * weight);
        sum.DiskUsedBytes += (float)(part.DiskUsedBytes * weight);
        sum.DiskBytes += (float)(part.DiskBytes * weight);
    }

    /// <summary>Returns the figures of a key, which start at zero.</summary>
    public static UsageFigures At<TKey>(this IDictionary<TKey, UsageFigures> sums, TKey key) =>
        sums.TryGetValue(key, out UsageFigures? sum) ? sum : sums[key] = new UsageFigures();
}

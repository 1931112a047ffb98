using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>
/// Nothing may remain that no task owns. A process may use what its program used at first, a share for
/// each container of its host, and a margin. The limits do not grow with time, so a longer run finds smaller leaks.
/// </summary>
internal static class Leaks
{
    private const int SpareDescriptors = 60;
    private const int DescriptorsPerContainer = 10;
    private const int SpareMegabytes = 150;
    private const int MegabytesPerContainer = 3;

    public static IEnumerable<string> Find(IReadOnlyList<Entry> timeline)
    {
        List<UsageSample> samples = [.. timeline.OfType<UsageSample>()];
        IEnumerable<string> growth =
            from sample in samples
            from excess in FindExcess(samples, sample)
            select Invariant($"{sample.At:HH:mm:ss} {excess}");
        return timeline
            .OfType<LeftoversFound>()
            .Select(static leftovers => Invariant($"{leftovers.At:HH:mm:ss} {leftovers.Description}"))
            .Concat(growth);
    }

    /// <param name="earlier">The first lacks the proxy and the DNS server, which start on demand.</param>
    public static IEnumerable<string> FindExcess(IReadOnlyList<UsageSample> earlier, UsageSample sample)
    {
        foreach (ProcessUsage process in sample.Processes)
        {
            // Any manager may be the leader by now, so the largest process of the program is the baseline.
            List<ProcessUsage> baseline = earlier
                .Append(sample)
                .Select(one => one.Processes.Where(other => other.Program == process.Program).ToList())
                .First(static found => found.Count > 0);
            int descriptors = baseline.Max(static other => other.Descriptors);
            int megabytes = baseline.Max(static other => other.Megabytes);
            int maxDescriptors = descriptors + SpareDescriptors + (process.Containers * DescriptorsPerContainer);
            int maxMegabytes = megabytes + SpareMegabytes + (process.Containers * MegabytesPerContainer);

            string name = $"{process.Program} on {process.Host}";
            if (process.Descriptors > maxDescriptors)
                yield return $"{name} has {process.Descriptors} descriptors; the limit is {maxDescriptors}";
            if (process.Megabytes > maxMegabytes)
                yield return $"{name} has allocated {process.Megabytes} MB; the limit is {maxMegabytes}";
        }
    }
}

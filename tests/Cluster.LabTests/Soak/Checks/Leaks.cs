using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>
/// Nothing may remain that no task owns. A process may use what its program used on the empty cluster, a share for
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
            from sample in samples.Skip(1)
            from excess in FindExcess(samples[0], sample)
            select Invariant($"{sample.At:HH:mm:ss} {excess}");
        return timeline
            .OfType<LeftoversFound>()
            .Select(static leftovers => Invariant($"{leftovers.At:HH:mm:ss} {leftovers.Description}"))
            .Concat(growth);
    }

    public static IEnumerable<string> FindExcess(UsageSample empty, UsageSample sample)
    {
        foreach (ProcessUsage process in sample.Processes)
        {
            // Any manager may be the leader by now, so the largest process of the program is the baseline.
            List<ProcessUsage> baseline = [.. empty.Processes.Where(other => other.Program == process.Program)];
            int descriptors = baseline.Select(static other => other.Descriptors).DefaultIfEmpty().Max();
            int megabytes = baseline.Select(static other => other.Megabytes).DefaultIfEmpty().Max();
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

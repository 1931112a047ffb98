using Cluster.Model.Parsing;

namespace Cluster.Model.Volumes;

/// <summary>Warns of the anonymous volumes of a service's tasks. Only nodes know those of an image's <c>VOLUME</c>.</summary>
public static class AnonymousData
{
    /// <param name="service">The spec that the next tasks get.</param>
    /// <param name="reported">What nodes report about the present tasks.</param>
    public static IEnumerable<string> Warnings(ServiceSpec service, IEnumerable<TaskData> reported) =>
        reported
            .Where(data => data.Kind == TaskDataKind.Volume && !service.Mode.IsJob())
            .GroupBy(static data => data.Target)
            .OrderBy(static ofTarget => ofTarget.Key, StringComparer.Ordinal)
            .Select(ofTarget => WarningOf(service, ofTarget.Key, ofTarget.DistinctBy(static data => data.Slot).Count()))
            .OfType<string>();

    private static string? WarningOf(ServiceSpec service, string target, int slots)
    {
        string kept =
            $"Nodes keep changed ones for {TaskData.KeptFor.Days} days, up to {ByteSize.Format(TaskData.MaxKeptBytes)}";
        Mount? mount = DataInventory.MountAt(service, target);
        if (mount is null or { Source: "", Data: DataUse.Unspecified })
        {
            return $"{target} of service {service.Name} is an anonymous volume, so each new task starts without its data. "
                + $"{kept}. Mount a named volume there, which takes the data over, or declare it scratch";
        }

        if (mount.Data == DataUse.Scratch)
        {
            return null;
        }

        if (!mount.IsNamedVolume() || mount is { NoCopy: true } or { Subpath.Length: > 0 })
        {
            return $"the new mount at {target} of service {service.Name} does not get the files of its anonymous volume. {kept}";
        }

        return slots > 1 && !mount.IsOfEachTask()
            ? $"{slots} tasks of service {service.Name} have an anonymous volume at {target}, and a volume takes over only one. {kept}"
            : null;
    }
}

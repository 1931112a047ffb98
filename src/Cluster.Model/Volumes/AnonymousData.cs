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
            .Select(static data => data.Target)
            .Distinct()
            .Where(target =>
                DataInventory.MountAt(service, target) is null or { Source: "", Data: DataUse.Unspecified }
            )
            .Order(StringComparer.Ordinal)
            .Select(target =>
                $"{target} of service {service.Name} is an anonymous volume, so each new task starts without its data. "
                + $"Nodes keep changed ones for {TaskData.KeptFor.Days} days, up to {ByteSize.Format(TaskData.MaxKeptBytes)}. "
                + "Mount a named volume there, which takes the data over, or declare it scratch"
            );
}

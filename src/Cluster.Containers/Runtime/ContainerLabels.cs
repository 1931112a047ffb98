using System.Globalization;
using System.Text;
using Cluster.Containers.Wire.Containers;

namespace Cluster.Containers.Runtime;

/// <summary>The labels stored on a container, so that a restarted agent needs nothing else to manage it.</summary>
internal static class ContainerLabels
{
    public const string Service = "cluster/service", Name = "cluster/name";

    /// <summary>The stop signal, from the spec or the image, and the grace period in milliseconds.</summary>
    public const string StopSignal = "cluster/stop-signal", StopGrace = "cluster/stop-grace";

    /// <summary>The segment size and total size of the log, in bytes. Absent if the container has no log.</summary>
    public const string LogSegmentBytes = "cluster/log-segment-bytes", LogTotalBytes = "cluster/log-total-bytes";

    /// <summary>The limit of the writable layer in bytes. Absent if it has none.</summary>
    public const string LayerBytes = "cluster/layer-bytes";

    /// <summary>The prefix of one label per named volume, since not all of them are visible in the OCI spec.</summary>
    public const string Volume = "cluster/volume/";

    /// <summary>Absent if an older version has created the container, and has not noted its anonymous volumes.</summary>
    public const string VolumesNoted = "cluster/volumes-noted";

    /// <summary>The prefix of one label per additional image that the container mounts.</summary>
    public const string Image = "cluster/image/";

    /// <summary>The prefix of one label per group that the service adds to the user's.</summary>
    public const string Group = "cluster/group/";

    /// <summary>containerd's limit for a label's key and value together.</summary>
    private const int MaxBytes = 4096;

    /// <summary>Returns the default for null, and for a container of an older version, which lacks the label.</summary>
    public static TimeSpan GraceOf(Container? container) =>
        long.TryParse(container?.Labels.GetValueOrDefault(StopGrace), CultureInfo.InvariantCulture, out long milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : StopOptions.DefaultGrace;

    /// <summary>Reads the task from the container's name, <c>service.slot.id</c>. Null for a standalone container.</summary>
    public static Model.Logs.LogSource? TaskOf(Container container)
    {
        if (!ServiceId.TryParse(container.Labels.GetValueOrDefault(Service, ""), out ServiceId service) || service.IsNone) return null;
        if (container.Labels.GetValueOrDefault(Name, "").Split('.') is not [var name, var slotText, var id] || id != container.Id) return null;
        int slot = int.TryParse(slotText, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;
        return TaskId.TryParse(id, out TaskId task) ? new(task, default, service, name, slot, Stack: "") : null;
    }

    /// <summary>
    /// Returns the service's own labels, for tools that read them from containerd. Labels with a meaning to containerd
    /// or to this runtime are left out.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, string>> OfService(Labels labels) => labels.Items.Where(static label =>
        !label.Key.StartsWith("cluster/", StringComparison.Ordinal) && !label.Key.StartsWith("containerd.io/", StringComparison.Ordinal)
        && Encoding.UTF8.GetByteCount(label.Key) + Encoding.UTF8.GetByteCount(label.Value) <= MaxBytes);
}

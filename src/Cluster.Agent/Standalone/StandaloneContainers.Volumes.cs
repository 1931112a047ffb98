using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Lets a container mount the volumes and directories of other containers at the same paths (volumes-from).
/// </summary>
public sealed partial class StandaloneContainers
{
    private const string ReadOnly = "ro";

    /// <summary>A placeholder for plans that are used only for their mounts.</summary>
    private static readonly NetworkSandbox NoNetwork = new(NetworkMode.None, null, [], []);

    /// <summary>Returns the container as it is shown to users.</summary>
    internal Api.V1.LocalContainer Show(StandaloneContainer container)
    {
        Api.V1.LocalContainer shown = (container.IsTask ? container : Complete(container)).ToProto();
        shown.VolumeDirectory = _options.VolumeDirectory;
        shown.Subnets.Add(SubnetsOf(container, shown.NetworkAddresses.Select(static address => address.NetworkId)));
        return shown;
    }

    /// <summary>For each path, the container's own mount wins; otherwise the container listed last does.</summary>
    private async Task<Result<ValueList<Mount>>> ReadSharedAsync(StandaloneSpec spec, CancellationToken ct)
    {
        HashSet<string> own =
            [.. spec.Container.Mounts.Where(static mount => !StandaloneContainer.IsNameless(mount)).Select(StandaloneContainer.PlaceOf)];
        SortedDictionary<string, Mount> shared = new(StringComparer.Ordinal);
        foreach (string text in spec.VolumesFrom)
        {
            string[] parts = text.Split(':');
            if (parts.Length > 2 || (parts.Length == 2 && parts[1] is not (ReadOnly or "rw")))
                return ClusterError.Invalid($"volumes from '{text}': a container is needed, or CONTAINER:{ReadOnly}");
            Result<ContainerController> other = Find(parts[0]);
            if (other.Error is { } missing) return ClusterError.Invalid($"volumes from {text}: {missing.Message}"); // not found means the image
            foreach (Mount mount in await _options.Runtime.ReadMountsAsync(other.Value.Container.PlanIn(NoNetwork), ct))
                if (!own.Contains(StandaloneContainer.PlaceOf(mount)))
                    shared[StandaloneContainer.PlaceOf(mount)] = mount with { ReadOnly = mount.ReadOnly || parts is [_, ReadOnly] };
        }

        return shared.Values.ToValueList();
    }

    /// <summary>
    /// Names the container's anonymous volumes. Containers created by an earlier version have unnamed ones, which would
    /// be removed with the container.
    /// </summary>
    private async Task NameVolumesAsync(ContainerController controller, CancellationToken ct)
    {
        if (controller.Container.Status.State == LocalState.Removing) return;
        try
        {
            ValueList<Mount> volumes = await _options.Runtime.NameVolumesAsync(controller.Container.PlanIn(NoNetwork), ct);
            controller.Change(container => container.WithNamed(volumes));
        }
        catch (RuntimeException e)
        {
            LogNotNamed(_options.Logger, controller.Container.Name, controller.Container.Id, e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "clusterd could not name the anonymous volumes of container {Name} ({TaskId}): {Reason}")]
    private static partial void LogNotNamed(ILogger logger, string name, TaskId taskId, string reason);
}

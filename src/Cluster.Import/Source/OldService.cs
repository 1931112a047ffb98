using Cluster.Import.Translation;
using Cluster.Model.Specs;

namespace Cluster.Import.Source;

/// <summary>
/// How a Swarm service ran before the import, and the edits of its spec that stop and restore it. Each edit can be
/// repeated. Pure.
/// </summary>
/// <param name="Replicas">Null for a global service.</param>
/// <param name="Running">The number of tasks that ran.</param>
/// <param name="Ports">The published ports, with the numbers that Swarm has chosen.</param>
/// <param name="DataNodes">The ids of the nodes on which its tasks have volumes or bind mounts.</param>
/// <param name="AnonymousVolumes">Those of its only task. A new task would get empty ones.</param>
internal sealed record OldService(
    string Name,
    int? Replicas,
    int Running,
    JsonArray Ports,
    IReadOnlyList<string> DataNodes,
    IReadOnlyList<VolumeMount> AnonymousVolumes
)
{
    private const string PortsField = "Ports";
    private const string ReplicasField = "Replicas";

    /// <summary>A global service cannot be scaled, so it gets a constraint that no node meets.</summary>
    private const string Nowhere = "node.id==stopped-by-cluster-import";

    /// <summary>Swarm ignores the case of a key, so the case tells these constraints from those of users.</summary>
    private const string PinPrefix = "NODE.ID!=";

    /// <summary>Jobs and finished one-shot services are left as they are, because restoring them would run them again.</summary>
    public static bool NeedsStop(SourceState state, JsonObject service)
    {
        if ((service.At("Spec.Mode.ReplicatedJob") ?? service.At("Spec.Mode.GlobalJob")) is not null)
        {
            return false;
        }

        bool mayFinish = service.TextAt("Spec.TaskTemplate.RestartPolicy.Condition") is "none" or "on-failure";
        bool isWanted = state.Objects.Tasks.Any(task =>
            task.TextAt("ServiceID") == service.TextAt("ID") && task.TextAt("DesiredState") is "ready" or "running"
        );
        return !mayFinish || isWanted || service.IsSet("Endpoint.Ports");
    }

    public static OldService Capture(SourceState state, JsonObject service)
    {
        string name = service.TextAt("Spec.Name");
        SourceContainer[] replicas = [.. state.ReplicasOf(name)];
        IEnumerable<SourceContainer> withData = replicas.Where(static one => one.Json.ObjectsAt("Mounts").Length > 0);
        return new OldService(
            name,
            (int?)service.At("Spec.Mode.Replicated.Replicas"),
            state.RunningTasksOf(name).Count(),
            service.At("Endpoint.Ports")?.DeepClone().AsArray() ?? [],
            [.. withData.Select(static container => container.Node.Id).Distinct()],
            replicas is [var only] ? [.. AnonymousVolumesOf(service, only)] : []
        );
    }

    public static IEnumerable<VolumeMount> AnonymousVolumesOf(JsonObject? service, SourceContainer container)
    {
        IEnumerable<string> named = service
            .ObjectsAt("Spec.TaskTemplate.ContainerSpec.Mounts")
            .Where(static mount => mount.TextAt("Source").Length > 0)
            .Select(TargetOf);
        return container.VolumeMounts.ExceptBy(named, static mount => mount.Target);
    }

    public void Stop(JsonObject spec)
    {
        // Swarm keeps the ports of a service without tasks, and the cluster may need them on the same machines.
        spec["EndpointSpec"]?.AsObject().Remove(PortsField);
        if (Replicas is null)
        {
            SetConstraints(spec, ConstraintsOf(spec).Union([Nowhere]));
        }
        else
        {
            spec["Mode"]!["Replicated"]![ReplicasField] = 0;
        }
    }

    /// <summary>
    /// Swarm would start a task on any node, with an empty volume, so the service is pinned to the nodes with its data
    /// until <see cref="Unpin"/>.
    /// </summary>
    public void Restore(JsonObject spec, IEnumerable<string> nodeIds)
    {
        if (Ports.Count > 0 && spec.ObjectsAt("EndpointSpec.Ports").Length == 0)
        {
            spec["EndpointSpec"] ??= new JsonObject();
            spec["EndpointSpec"]![PortsField] = Ports.DeepClone();
        }

        if (ConstraintsOf(spec).Contains(Nowhere))
        {
            SetConstraints(spec, ConstraintsOf(spec).Except([Nowhere]));
            MountAnonymousVolumes(spec);
        }
        else if (spec.TextAt("Mode.Replicated.Replicas") == "0")
        {
            spec["Mode"]!["Replicated"]![ReplicasField] = Replicas;
            IEnumerable<string> avoided = DataNodes.Count > 0 ? nodeIds.Except(DataNodes) : [];
            SetConstraints(spec, ConstraintsOf(spec).Union(avoided.Select(static node => PinPrefix + node)));
            MountAnonymousVolumes(spec);
        }
    }

    /// <summary>Swarm replaces no task for this, because their nodes still meet the constraints.</summary>
    public static void Unpin(JsonObject spec) =>
        SetConstraints(
            spec,
            ConstraintsOf(spec).Where(static text => !text.StartsWith(PinPrefix, StringComparison.Ordinal))
        );

    private void MountAnonymousVolumes(JsonObject spec)
    {
        JsonNode container = spec.At("TaskTemplate.ContainerSpec")!;
        foreach (VolumeMount volume in AnonymousVolumes)
        {
            JsonNode? mount = container.ObjectsAt("Mounts").FirstOrDefault(one => TargetOf(one) == volume.Target);
            if (mount is null)
            {
                mount = new JsonObject { ["Type"] = "volume", ["Target"] = volume.Target };
                container["Mounts"] ??= new JsonArray();
                container["Mounts"]!.AsArray().Add(mount);
            }

            mount["Source"] ??= volume.Volume;
        }
    }

    private static string TargetOf(JsonObject mount) => mount.TextAt("Target").TrimEnd('/');

    private static ValueList<string> ConstraintsOf(JsonObject spec) =>
        spec.TextsAt("TaskTemplate.Placement.Constraints");

    private static void SetConstraints(JsonObject spec, IEnumerable<string> constraints)
    {
        string[] wanted = [.. constraints];
        if (!wanted.SequenceEqual(ConstraintsOf(spec)))
        {
            spec["TaskTemplate"]!["Placement"] ??= new JsonObject();
            spec["TaskTemplate"]!["Placement"]!["Constraints"] = JsonText.Of(wanted);
        }
    }
}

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

    /// <summary>No node meets this constraint. A global service keeps it, because it cannot be scaled.</summary>
    private const string Nowhere = "node.id==stopped-by-cluster-import";

    private const string UpdateField = "UpdateConfig";

    /// <summary>Has the service's own update settings while it is halted.</summary>
    private const string UpdateLabel = "cluster.import.update-config";

    /// <summary>Swarm ignores the case of a key, so the case tells these constraints from those of users.</summary>
    private const string PinPrefix = "NODE.ID!=";

    /// <summary>The ids of the containers of its replicas. The journals of release 3f94be66 have none.</summary>
    public IReadOnlyList<string> Containers
    {
        get => field ?? [];
        init;
    }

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
        )
        {
            Containers = [.. replicas.Select(static container => container.Id)],
        };
    }

    public static IEnumerable<VolumeMount> AnonymousVolumesOf(JsonObject? service, SourceContainer container)
    {
        IEnumerable<string> named = service
            .ObjectsAt("Spec.TaskTemplate.ContainerSpec.Mounts")
            .Where(static mount => mount.TextAt("Source").Length > 0)
            .Select(TargetOf);
        return container.VolumeMounts.ExceptBy(named, static mount => mount.Target);
    }

    /// <summary>Whether the service is halted or stopped.</summary>
    public static bool IsStopped(JsonObject? service) =>
        ConstraintsOf(service.ObjectAt("Spec")).Contains(Nowhere)
        || service.TextAt("Spec.Mode.Replicated.Replicas") == "0";

    public static bool IsPlacedNowhere(JsonObject task) => task.TextsAt("Spec.Placement.Constraints").Contains(Nowhere);

    /// <summary>Replaces all tasks at once by ones that cannot start. Unlike scaling down, that leaves their containers.</summary>
    public void Halt(JsonObject spec)
    {
        if (spec.TextAt("Mode.Replicated.Replicas") == "0")
        {
            return;
        }

        SetConstraints(spec, ConstraintsOf(spec).Union([Nowhere]));
        if (Replicas is not null && spec.MapAt("Labels").Get(UpdateLabel) is null)
        {
            spec["Labels"] ??= new JsonObject();
            spec["Labels"]![UpdateLabel] = spec[UpdateField]?.ToJsonString() ?? "null";
            spec[UpdateField] = new JsonObject
            {
                ["Parallelism"] = 0,
                ["Order"] = "stop-first",
                ["FailureAction"] = "continue",
            };
        }
    }

    /// <summary>Swarm deletes the containers that are not kept by now.</summary>
    public void Stop(JsonObject spec)
    {
        RestoreUpdateSettings(spec);

        // Swarm keeps the ports of a service without tasks, and the cluster may need them on the same machines.
        spec["EndpointSpec"]?.AsObject().Remove(PortsField);
        if (Replicas is null)
        {
            SetConstraints(spec, ConstraintsOf(spec).Union([Nowhere]));
        }
        else
        {
            spec["Mode"]!["Replicated"]![ReplicasField] = 0;
            SetConstraints(spec, ConstraintsOf(spec).Except([Nowhere]));
        }
    }

    /// <summary>
    /// Swarm would start a task on any node, with an empty volume, so the service is pinned to the nodes with its data
    /// until <see cref="Unpin"/>.
    /// </summary>
    /// <param name="files">The image with the files that its task had, or null.</param>
    public void Restore(JsonObject spec, IEnumerable<string> nodeIds, TaskImage? files = null)
    {
        RestoreUpdateSettings(spec);
        if (Ports.Count > 0 && spec.ObjectsAt("EndpointSpec.Ports").Length == 0)
        {
            spec["EndpointSpec"] ??= new JsonObject();
            spec["EndpointSpec"]![PortsField] = Ports.DeepClone();
        }

        if (ConstraintsOf(spec).Contains(Nowhere))
        {
            SetConstraints(spec, ConstraintsOf(spec).Except([Nowhere]));
            ReturnData(spec, files);
        }
        else if (spec.TextAt("Mode.Replicated.Replicas") == "0")
        {
            spec["Mode"]!["Replicated"]![ReplicasField] = Replicas;
            IReadOnlyList<string> wanted = files is null ? DataNodes : [files.NodeId];
            IEnumerable<string> avoided = wanted.Count > 0 ? nodeIds.Except(wanted) : [];
            SetConstraints(spec, ConstraintsOf(spec).Union(avoided.Select(static node => PinPrefix + node)));
            ReturnData(spec, files);
        }
    }

    /// <summary>Swarm replaces no task for this, because their nodes still meet the constraints.</summary>
    public static void Unpin(JsonObject spec) =>
        SetConstraints(
            spec,
            ConstraintsOf(spec).Where(static text => !text.StartsWith(PinPrefix, StringComparison.Ordinal))
        );

    private static void RestoreUpdateSettings(JsonObject spec)
    {
        if (!spec.ObjectAt("Labels").Remove(UpdateLabel, out JsonNode? saved))
        {
            return;
        }

        if (JsonNode.Parse($"{saved}") is { } settings)
        {
            spec[UpdateField] = settings;
        }
        else
        {
            spec.Remove(UpdateField);
        }
    }

    private void ReturnData(JsonObject spec, TaskImage? files)
    {
        JsonNode container = spec.At("TaskTemplate.ContainerSpec")!;
        if (files is not null)
        {
            container["Image"] = files.Id;
        }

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

/// <summary>An image that was made of a task's container, and that only one node has.</summary>
internal sealed record TaskImage(string NodeId, string Id);

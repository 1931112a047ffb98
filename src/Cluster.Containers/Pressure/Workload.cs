using System.Globalization;
using System.Text.Json;
using Cluster.Containers.Runtime;
using Cluster.Containers.Wire.Containers;

namespace Cluster.Containers.Pressure;

/// <summary>A container as <see cref="NodeGuard"/> knows it.</summary>
/// <param name="Title">What users call it, such as "a task of service web".</param>
internal sealed record Workload(TaskId Id, string Title)
{
    /// <summary>The score from its spec. 0 if it has none.</summary>
    public int OomScoreAdj { get; init; }

    /// <summary>The directory with the files that it has written outside its mounts.</summary>
    public string LayerPath { get; init; } = "";

    /// <summary>0 is unlimited.</summary>
    public long LayerLimitBytes { get; init; }

    /// <summary>Whether those files outlive its run, as those of a standalone container do.</summary>
    public bool KeepsLayer { get; init; }

    public bool IsExpendable => OomScoreAdj == ContainerSpec.ExpendableOomScore;

    public static Workload Of(TaskId id, Container container, string layerPath)
    {
        string? task = ContainerLabels.TaskOf(container) is { } source
            ? $"a task of service {source.ServiceName}"
            : null;
        string? build = container.Labels.TryGetValue(ContainerPlan.BuildLabel, out string? image)
            ? $"the build of {image}"
            : null;
        string name = container.Labels.GetValueOrDefault(ContainerLabels.Name, "");
        string limit = container.Labels.GetValueOrDefault(ContainerLabels.LayerBytes, "0");
        return new(id, task ?? build ?? $"container {(name.Length > 0 ? name : id.ShortText)}")
        {
            OomScoreAdj = OomScoreOf(container),
            LayerPath = layerPath,
            LayerLimitBytes = long.Parse(limit, CultureInfo.InvariantCulture),
            KeepsLayer = task is null && build is null,
        };
    }

    private static int OomScoreOf(Container container)
    {
        if (container.Spec is null)
        {
            return 0;
        }

        using JsonDocument spec = JsonDocument.Parse(container.Spec.Value.Memory);
        return
            spec.RootElement.TryGetProperty("process", out JsonElement process)
            && process.TryGetProperty("oomScoreAdj", out JsonElement score)
            ? score.GetInt32()
            : 0;
    }
}

/// <summary>The decision to stop a container.</summary>
/// <param name="Reason">Why, as a sentence about the container that begins with "it" or "its".</param>
internal sealed record Eviction(Workload Victim, string Reason)
{
    /// <summary>What the node reports. Null if the container has only exceeded a limit of its own.</summary>
    public Model.Objects.NodePressure? Pressure { get; init; }
}

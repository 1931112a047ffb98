using Cluster.Import.Translation;

namespace Cluster.Import.Source;

/// <summary>How a container of a Compose project ran before the import.</summary>
internal sealed record OldContainer(string Name, JsonObject RestartPolicy, bool WasRunning, bool WasHealthy)
{
    public static OldContainer Capture(SourceContainer container) =>
        new(
            container.Name,
            container.Json.At("HostConfig.RestartPolicy")?.DeepClone().AsObject() ?? [],
            container.IsRunning,
            IsHealthy(container.Json)
        );

    public static bool IsHealthy(JsonObject? container) =>
        container.TextAt("State.Status") == "running" && container.TextAt("State.Health.Status") is "" or "healthy";
}

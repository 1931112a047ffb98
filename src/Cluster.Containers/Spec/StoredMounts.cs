using System.Text.Json;
using Cluster.Containers.Wire.Containers;

namespace Cluster.Containers.Spec;

/// <summary>Reads the mounts from the OCI spec that containerd stores with a container.</summary>
internal static class StoredMounts
{
    /// <summary>A mount's source and options are optional in a spec, and empty here if it has none.</summary>
    public static OciMount[] Of(Container container)
    {
        if (container.Spec is null)
        {
            return [];
        }

        using JsonDocument spec = JsonDocument.Parse(container.Spec.Value.Memory);
        if (!spec.RootElement.TryGetProperty("mounts", out JsonElement list) || list.ValueKind != JsonValueKind.Array)
        {
            return [];
        }

        return
        [
            .. list.EnumerateArray()
                .Select(static json => json.Deserialize(OciSpecContext.Default.OciMount)!)
                .Select(static mount => mount with { Source = mount.Source ?? "", Options = mount.Options ?? [] }),
        ];
    }
}

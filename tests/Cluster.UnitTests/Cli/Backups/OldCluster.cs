using Cluster.Backups.Catalog;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store.Snapshots;
using Cluster.Testing.Control;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>Builds the cluster of a backup.</summary>
internal sealed class OldCluster
{
    public ControlScene Scene { get; } = new();

    /// <summary>Adds a running service that mounts a volume, unless that is null.</summary>
    public ServiceId AddService(string name, string? volume, int replicas, params string[] constraints)
    {
        Mount[] mounts = volume is null
            ? []
            :
            [
                new()
                {
                    Type = MountType.Volume,
                    Source = volume,
                    Target = "/data",
                },
            ];
        ServiceId id = Scene.AddService(name, replicas, spec =>
            spec with
            {
                Container = spec.Container with { Mounts = [.. mounts] },
                Placement = new Placement { Constraints = [.. constraints] },
            }
        );
        Scene.AgentsObey();
        return id;
    }

    public SavedState Save()
    {
        using MemoryStream content = new();
        StateWriter.Write(Scene.State, content, CancellationToken.None);
        return new SavedState(content.ToArray(), "test");
    }
}

using Cluster.Manager.Api;
using Cluster.Model.Specs;
using Cluster.Model.StackSnapshots;

namespace Cluster.Manager.StackOperations;

/// <summary>The volumes that a deployment saves first, and what the user should know about that.</summary>
internal sealed record SnapshotPlan(
    IReadOnlyList<StackVolume> Volumes,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<string> Notes
)
{
    public static readonly SnapshotPlan None = new([], [], []);

    public static readonly SnapshotPlan Unchanged = new([], [], ["nothing changes, so no snapshot is taken"]);

    /// <summary>Null if the deployment needs none. It has no name until it is taken.</summary>
    public StackSnapshot? Snapshot { get; init; }

    /// <summary>The snapshots that the nodes had before, among which some expire with this deployment.</summary>
    public IReadOnlyList<V1.NodeVolumes> Nodes { get; private init; } = [];

    /// <param name="services">Those that the stack will have.</param>
    /// <param name="revision">The stack's current one, or 0.</param>
    /// <exception cref="Grpc.Core.RpcException">The snapshot would not allow a rollback.</exception>
    public static SnapshotPlan Of(StackVolumes found, string stack, IEnumerable<ServiceSpec> services, int revision)
    {
        found.RequireAvailable();
        StackVolume[] volumes = [.. found.Volumes.Where(static volume => !volume.IsReadOnly)];
        if (volumes.Length > StackSnapshot.MaxVolumes)
        {
            throw Replies.Unmet(
                $"--snapshot saves at most {StackSnapshot.MaxVolumes} volumes, and stack {stack} has {volumes.Length}"
            );
        }

        if (volumes.FirstOrDefault(static volume => volume.DataId.Length == 0) is { } unidentified)
        {
            throw Replies.Unmet(
                $"{unidentified} has no identity, which a rollback needs: wait until it has moved, or upgrade that node"
            );
        }

        string[] skipped = [.. found.Skipped];
        if (volumes.Length == 0 && skipped.Length > 0 && revision > 0)
        {
            throw Replies.Unmet($"--snapshot would save nothing, because it covers only local volumes: {skipped[0]}");
        }

        string[] notes = (volumes.Length, revision) switch
        {
            (0, _) => [$"stack {stack} has no data in local volumes, so no snapshot is taken"],
            (_, 0) => ["a first deployment cannot be rolled back; 'cluster volume restore' restores its snapshots"],
            _ => [],
        };
        return new(
            volumes,
            [
                .. skipped.Select(static mount => $"not in the snapshot: {mount}"),
                .. FindCaveats(services, volumes).Distinct(),
            ],
            notes
        )
        {
            Snapshot = new("", revision, [.. volumes.Select(static one => one.ToSaved())]),
            Nodes = found.Nodes,
        };
    }

    /// <summary>
    /// For a snapshot that nobody has asked for, returns an empty plan if the stack has no volume to save, and otherwise
    /// null. A stack whose database is elsewhere must still be deployed.
    /// </summary>
    /// <exception cref="Grpc.Core.RpcException">A volume cannot be saved now.</exception>
    public static SnapshotPlan? BeforeMigration(StackVolumes found, string stack)
    {
        if (found.Obstacles.Count > 0)
        {
            throw Replies.Unmet(
                $"stack {stack} was not deployed, because a production cluster takes a snapshot before a migration: "
                    + string.Join("; ", found.Obstacles.Distinct())
            );
        }

        if (found.Volumes.Any(static volume => !volume.IsReadOnly))
        {
            return null;
        }

        return new(
            [],
            [.. found.Skipped.Select(static mount => $"no snapshot protects this from the migration: {mount}")],
            [$"stack {stack} has no data in local volumes, so no snapshot is taken before its migration"]
        );
    }

    private static IEnumerable<string> FindCaveats(IEnumerable<ServiceSpec> services, StackVolume[] volumes)
    {
        foreach (StackVolume volume in volumes.Where(static volume => volume.OtherServices.Count > 0))
        {
            yield return $"a rollback with data is refused while {string.Join(", ", volume.OtherServices)} also mounts volume {volume.Name}";
        }

        foreach (StackVolume volume in volumes.Where(static volume => volume.NeedsFullCopy))
        {
            string reason = volume.Node.Lack is { Length: > 0 } lack
                ? lack
                : $"'cluster volume snapshot prepare {volume.Name}' avoids that";
            yield return $"the snapshot of {volume} is a full copy: {reason}";
        }

        foreach (ServiceSpec service in services)
        {
            StackVolume[] own = [.. volumes.Where(volume => volume.Services.Contains(service.Name))];
            if (own.Length > 1 && own.Any(static volume => !volume.Node.TakesGroups))
            {
                yield return $"the volumes of service {service.Name} are not saved at the same instant until their node is upgraded";
            }
        }
    }
}

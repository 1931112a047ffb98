using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Time;

namespace Cluster.Backups.Restoring;

/// <summary>Records and prints what a backup contains, and how it fits the new nodes.</summary>
internal sealed class RestoreReport(CliContext context, RestoreSource source, RestoreResult result)
{
    public void PrintBackup()
    {
        ClusterBackup backup = source.Backup;
        result.BackupId = backup.Id;
        result.ClusterId = backup.ClusterId;
        result.TakenAt = backup.State.Time;
        context.Output.WriteLine(
            $"Backup {backup.Id}, taken {HumanText.Minute(backup.State.Time)} "
                + $"({HumanText.Ago(backup.State.Time, context.Time).ToLowerInvariant()}): "
                + $"{source.State.Nodes.Count} nodes, {source.State.Services.Count} services, "
                + $"{source.Record.Volumes.Count} volumes, {source.Record.Images.Count} images"
        );
        foreach (string error in source.Record.Errors)
        {
            Warn($"the backup is not complete: {error}");
        }

        foreach (Model.Backups.Omission omission in source.Omissions)
        {
            Warn($"not in the backup: {omission.Place.Describe(omission.User)}");
        }

        int newer = source.Catalog.Backups.Count(other =>
            other.ClusterId == backup.ClusterId && other.State.TakenAt > backup.State.TakenAt
        );
        if (newer > 0)
        {
            Warn($"the repository has {newer} newer backups: 'cluster backup ls --from' shows their status");
        }
    }

    /// <param name="plan">The plan.</param>
    /// <param name="before">The services before their constraints are changed.</param>
    public void PrintPlan(RestorePlan plan, IReadOnlyList<ServiceRecord> before)
    {
        result.Plan = plan;
        result.Volumes = [.. plan.Volumes.Select(Describe)];
        result.Constraints = [.. FindChanges(plan, before)];
        foreach ((NodeRecord old, string successor) in plan.Successions)
        {
            string labels = old.Spec.Labels.Items.IsEmpty ? "" : $", with labels {HumanText.Labels(old.Spec.Labels)}";
            context.Output.WriteLine($"  node {old.Name} -> {successor}{labels}");
        }

        foreach ((VolumePlacement placement, long? sizeBytes, ClusterTime earlierAt) in result.Volumes)
        {
            (SavedVolume volume, string node) = placement;
            bool isRenamed = placement.Name != volume.Name && volume.Kind != Model.Volumes.PlaceKind.Anonymous;
            string name = isRenamed ? $", as {placement.Name}" : "";
            string size = sizeBytes is { } bytes ? $" ({HumanText.DecimalSize(bytes)})" : "";
            string age = earlierAt.IsNone ? "" : $", from an earlier backup of {HumanText.Minute(earlierAt)}";
            context.Output.WriteLine($"  {volume.Label} of {volume.Node}{size} -> {node}{name}{age}");
        }

        foreach (ConstraintChange change in result.Constraints)
        {
            context.Output.WriteLine(
                $"  service {change.Service}: {string.Join(", ", change.Before)} -> {string.Join(", ", change.After)}"
            );
        }

        foreach (string note in plan.Notes)
        {
            Warn(note);
        }

        foreach ((string service, string obstacle) in plan.Obstacles)
        {
            Warn($"service {service} cannot run: {obstacle}");
        }
    }

    private static IEnumerable<ConstraintChange> FindChanges(RestorePlan plan, IReadOnlyList<ServiceRecord> before) =>
        from service in plan.Services
        let was = before.First(one => one.Id == service.Id).Spec.Placement.Constraints
        where was != service.Spec.Placement.Constraints
        select new ConstraintChange(service.Spec.Name, [.. was], [.. service.Spec.Placement.Constraints]);

    private RestoredVolume Describe(VolumePlacement placement)
    {
        VolumeBackup snapshot = source.SnapshotOf(placement.Volume);
        return new(
            placement,
            snapshot.About.SizeBytes,
            source.Backup.Snapshots.Contains(snapshot) ? default : snapshot.Time
        );
    }

    private void Warn(string text) => context.Error.WriteLine($"warning: {text}");
}

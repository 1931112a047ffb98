using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Objects;

namespace Cluster.Backups.Restoring;

/// <summary>Prints what a backup contains, and how it fits the new nodes.</summary>
internal sealed class RestoreReport(CliContext context, RestoreSource source)
{
    public void PrintBackup()
    {
        ClusterBackup backup = source.Backup;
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
        foreach ((NodeRecord old, string successor) in plan.Successions)
        {
            string labels = old.Spec.Labels.Items.IsEmpty ? "" : $", with labels {HumanText.Labels(old.Spec.Labels)}";
            context.Output.WriteLine($"  node {old.Name} -> {successor}{labels}");
        }

        foreach (VolumePlacement placement in plan.Volumes)
        {
            (SavedVolume volume, string node) = placement;
            bool isRenamed = placement.Name != volume.Name && volume.Kind != Model.Volumes.PlaceKind.Anonymous;
            string name = isRenamed ? $", as {placement.Name}" : "";
            VolumeBackup snapshot = source.SnapshotOf(volume);
            string size = snapshot.About.SizeBytes is { } bytes ? $" ({HumanText.DecimalSize(bytes)})" : "";
            string age = source.Backup.Snapshots.Contains(snapshot)
                ? ""
                : $", from an earlier backup of {HumanText.Minute(snapshot.Time)}";
            context.Output.WriteLine($"  {volume.Label} of {volume.Node}{size} -> {node}{name}{age}");
        }

        foreach (ServiceRecord service in plan.Services)
        {
            string was = string.Join(", ", before.First(one => one.Id == service.Id).Spec.Placement.Constraints);
            string now = string.Join(", ", service.Spec.Placement.Constraints);
            if (was != now)
            {
                context.Output.WriteLine($"  service {service.Spec.Name}: {was} -> {now}");
            }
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

    private void Warn(string text) => context.Error.WriteLine($"warning: {text}");
}

using Cluster.Backups.Catalog;
using Cluster.Model.Objects;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// Finds the stacks whose rollback with data overlaps a backup. Their saved volumes may fit neither each other nor the
/// saved specs, and a backup lacks the snapshots that would finish the rollback. Pure.
/// </summary>
/// <param name="before">The state in the backup.</param>
/// <param name="after">The state when the volumes have been saved.</param>
internal sealed class RolledBackStacks(SavedState before, SavedState after)
{
    /// <summary>Returns the name of such a stack that uses the volume, or null.</summary>
    public string? FindUserOf(SavedVolume volume)
    {
        IEnumerable<string?> users = before
            .Services.Where(service => volume.Services.Contains(service.Spec.Name))
            .Select(static service => service.Spec.Labels.Get(StackRecord.Label));
        return before.Stacks.IntersectBy(users, static stack => stack.Name).FirstOrDefault(IsRolledBack)?.Name;
    }

    private bool IsRolledBack(StackRecord saved)
    {
        StackRecord now = after.Stacks.FirstOrDefault(stack => stack.Id == saved.Id) ?? saved;
        if (saved.DataRollback is not null || now.DataRollback is not null)
        {
            return true;
        }

        return after
            .Revisions.Where(revision => revision.Key.Owner == saved.Id.Value)
            .Select(static revision => (revision.Key.Number, revision.Release))
            .Append((now.Revision.Number, now.Release))
            .Any(later => later.Number > saved.Revision.Number && later.Release is { RestoresData: true });
    }
}

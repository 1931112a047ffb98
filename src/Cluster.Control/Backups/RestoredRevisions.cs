using Cluster.Model.Backups;
using Cluster.Model.Placement;

namespace Cluster.Control.Backups;

/// <summary>Gives the kept revisions of a restored cluster its new nodes, so that a rollback finds a node to run on.</summary>
internal static class RestoredRevisions
{
    /// <summary>The change must fit into one log entry, so only the newest revisions are rewritten beyond this.</summary>
    private const int MaxSpecs = 1000;

    public static void Rewrite(WorkingTransaction transaction, PendingRestore restore)
    {
        NodeReplacement[] replacements = [.. restore.Successors.Items.Select(static one => Parse(one.Key, one.Value))];
        int specs = 0;
        foreach (ServiceRecord service in transaction.Services.ToArray())
        {
            if (service.PreviousSpec is { } previous && Rewrite(previous) != previous && (specs += 2) <= MaxSpecs)
            {
                transaction.Put(service with { PreviousSpec = Rewrite(previous) });
            }
        }

        foreach (Revision revision in transaction.Revisions.OrderByDescending(static one => one.At).ToArray())
        {
            Revision rewritten = revision with { Services = [.. revision.Services.Select(Rewrite)] };
            if (rewritten != revision && (specs += revision.Services.Count) <= MaxSpecs)
            {
                transaction.Put(rewritten);
            }
        }

        ServiceSpec Rewrite(ServiceSpec spec) =>
            spec with
            {
                Placement = spec.Placement with
                {
                    Constraints = ConstraintRewrite.Apply(spec.Placement.Constraints, replacements),
                },
            };
    }

    private static NodeReplacement Parse(string key, string successor) =>
        key.StartsWith(PendingRestore.NamePrefix, StringComparison.Ordinal)
            ? new(OldId: "", key[PendingRestore.NamePrefix.Length..], successor)
            : new(key, OldName: "", successor);
}

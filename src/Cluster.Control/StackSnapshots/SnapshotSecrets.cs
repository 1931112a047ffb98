using Cluster.Control.Api;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>
/// Relates the data of a snapshot to the secrets of its time, because a database keeps its password in its files. A rollback
/// restores the secrets that the stack declares. It leaves external ones alone, since others may use them, and it has no
/// earlier content of one that was hot-reloaded.
/// </summary>
internal static class SnapshotSecrets
{
    /// <summary>Returns what a snapshot records about the secrets that the stack's services use now.</summary>
    public static ValueList<SnapshotSecret> InUse(StoreView view, string stack)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return [];
        }

        IEnumerable<ServiceSpec> services = StackMembers
            .ServicesOf(view, stack)
            .Where(static service => !service.Removing)
            .Select(static service => service.Spec);
        return ReferencesOf(services)
            .Select(reference => view.GetSecret(reference.Id))
            .OfType<SecretRecord>()
            .Select(static secret => new SnapshotSecret(secret.Id, secret.Revision))
            .ToValueList();
    }

    /// <summary>Names each secret with which the restored services would get other content than the snapshot's data has seen.</summary>
    /// <param name="restored">The state after the specs were restored.</param>
    /// <param name="former">The revision that the snapshot belongs to.</param>
    /// <param name="snapshot">The data to restore.</param>
    public static IEnumerable<string> DescribeUnrestored(StoreView restored, Revision former, StackSnapshot snapshot) =>
        ReferencesOf(former.Services)
            .Select(reference => DescribeUnrestored(restored, reference, snapshot))
            .OfType<string>()
            .Distinct(StringComparer.Ordinal);

    private static string? DescribeUnrestored(StoreView restored, SecretReference used, StackSnapshot snapshot)
    {
        SecretRecord? then = restored.GetSecret(used.Id);
        int? revisionThen = snapshot.Secrets.FirstOrDefault(secret => secret.Id == used.Id)?.Revision;

        // A snapshot from below feature level 4 has no revisions, but only a hot reload changes that of a record.
        if (then is { Refresh: null })
        {
            revisionThen ??= then.Revision;
        }

        // A rollback is refused if a secret is missing.
        SecretRecord now = restored.FindSecretByName(used.Kind, used.Name)!;
        bool hasContentOfThen = then is not null && then.Revision == revisionThen;
        if (hasContentOfThen && then!.Content.AsSpan().SequenceEqual(now.Content.AsSpan()))
        {
            return null;
        }

        string change = (then, revisionThen) switch
        {
            (null, _) => "was removed and created again since the snapshot",
            (_, null) => "may have changed since the snapshot",
            _ => $"had revision {revisionThen} at the snapshot, and keeps revision {now.Revision}",
        };
        return $"secret {used.Name} {change}: if the data holds it, as a database holds its password, "
            + $"change it there again, or give the earlier content to 'cluster secret update {used.Name}'";
    }

    private static IEnumerable<SecretReference> ReferencesOf(IEnumerable<ServiceSpec> services) =>
        services
            .SelectMany(static service => service.Container.Secrets)
            .Where(static reference => reference.Kind == SecretKind.Secret)
            .DistinctBy(static reference => reference.Id)
            .OrderBy(static reference => reference.Name, StringComparer.Ordinal)
            .ThenBy(static reference => reference.Id.Value);
}

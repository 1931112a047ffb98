using Cluster.Control.Orchestrator;
using Cluster.Model.Hashing;

namespace Cluster.Control.Api;

/// <summary>
/// Manages the revisions of a secret or config. New content gets its own record, so that the old content remains while
/// tasks use it and for rollbacks: an update that fails with a new password returns to the old one.
/// </summary>
internal static class SecretRevisions
{
    /// <summary>Returns all revisions with this name.</summary>
    public static IEnumerable<SecretRecord> Of(StoreView view, SecretKind kind, string name) =>
        view.ReplacedSecrets.Where(file => file.Kind == kind && file.Name == name)
            .Concat(view.FindSecretByName(kind, name) is { } newest ? [newest] : []);

    /// <summary>Stores a new revision without switching any service to it.</summary>
    public static SecretRecord Replace(WorkingTransaction transaction, SecretRecord newest, SecretSpec spec, IIdSource ids)
    {
        transaction.Put(newest with { IsReplaced = true });
        SecretId id = new(ids.Next());
        transaction.Put(new SecretRecord
        {
            Id = id,
            Kind = newest.Kind,
            Name = newest.Name,
            Labels = spec.Labels,
            Content = spec.Content,
            IsTemplate = spec.IsTemplate,
            Revision = newest.Revision + 1,
        });
        return transaction.GetSecret(id)!;
    }

    /// <summary>
    /// Updates services that use an older revision to this one, following their update policies. A job or a finished
    /// one-shot service is not run again; its next run uses the new revision.
    /// </summary>
    public static void Spread(WorkingTransaction transaction, SecretRecord newest)
    {
        ServiceRecord[] users =
        [
            .. Of(transaction, newest.Kind, newest.Name).Where(static file => file.IsReplaced)
                .SelectMany(file => transaction.ServicesOfSecret(file.Id)).DistinctBy(static service => service.Id),
        ];
        foreach (ServiceRecord service in users.Where(static service => service is { Removing: false, Spec.Container.OneOff: null }))
        {
            ServiceRecord changed = ServiceRevisions.Change(transaction, service, With(service.Spec, newest)) with { Job = service.Job };
            if (service is { Job: not null, IsRunSkipped: true }) changed = changed with { IsRunSkipped = true, Gate = null };
            if (transaction.GetTemplate(changed.Template) is null) transaction.Put(TaskTemplates.From(changed.Spec));
            if (OneShotServices.HasFinished(transaction, service)) changed = OneShotServices.KeepFinished(transaction, service, changed);
            RevisionHistory.Keep(transaction, service, changed, new TransactionWriter(transaction));
            transaction.Put(changed);
        }
    }

    private static ServiceSpec With(ServiceSpec spec, SecretRecord newest) => spec with
    {
        Container = spec.Container with
        {
            Secrets = spec.Container.Secrets
                .Select(file => file.Kind == newest.Kind && file.Name == newest.Name ? file with { Id = newest.Id } : file).ToValueList(),
        },
    };
}

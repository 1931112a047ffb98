using Cluster.Control.Orchestration;
using Cluster.Model.Hashing;

namespace Cluster.Control.Commands;

/// <summary>
/// Another content under the name of a secret or config. It gets a row of its own, so that the old content is there as long as tasks use it, and for
/// the way back: an update that fails with the new password returns to the old one.
/// </summary>
internal static class FileRevisions
{
    /// <summary>All that there are under the name.</summary>
    public static IEnumerable<FileRecord> Of(StoreView view, FileKind kind, string name) =>
        view.ReplacedFiles.Where(file => file.Kind == kind && file.Name == name)
            .Concat(view.FindFileByName(kind, name) is { } newest ? [newest] : []);

    /// <summary>Which services use it does not change by this alone.</summary>
    public static FileRecord Replace(WorkingTransaction transaction, FileRecord newest, FileSpec spec, IIdSource ids)
    {
        transaction.Put(newest with { IsReplaced = true });
        FileId id = new(ids.Next());
        transaction.Put(new FileRecord
        {
            Id = id,
            Kind = newest.Kind,
            Name = newest.Name,
            Labels = spec.Labels,
            Content = spec.Content,
            IsTemplate = spec.IsTemplate,
            Revision = newest.Revision + 1,
        });
        return transaction.GetFile(id)!;
    }

    /// <summary>
    /// Services that use an older revision are updated to this one, by their update policies. A job does not run again for it: its next run has it.
    /// </summary>
    public static void Spread(WorkingTransaction transaction, FileRecord newest)
    {
        ServiceRecord[] users =
        [
            .. Of(transaction, newest.Kind, newest.Name).Where(static file => file.IsReplaced)
                .SelectMany(file => transaction.ServicesOfFile(file.Id)).DistinctBy(static service => service.Id),
        ];
        foreach (ServiceRecord service in users.Where(static service => !service.Removing))
        {
            ServiceRecord changed = ServiceRevisions.Change(transaction, service, With(service.Spec, newest)) with { Job = service.Job };
            if (transaction.GetTemplate(changed.Template) is null) transaction.Put(TaskTemplates.From(changed.Spec));
            RevisionHistory.Keep(transaction, service, changed, new TransactionWriter(transaction));
            transaction.Put(changed);
        }
    }

    private static ServiceSpec With(ServiceSpec spec, FileRecord newest) => spec with
    {
        Container = spec.Container with
        {
            Files = spec.Container.Files
                .Select(file => file.Kind == newest.Kind && file.Name == newest.Name ? file with { Id = newest.Id } : file).ToValueList(),
        },
    };
}

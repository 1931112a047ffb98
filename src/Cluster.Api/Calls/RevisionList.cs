using Cluster.Api.Codec;
using Cluster.Api.V1;
using Revision = Cluster.Model.Objects.Revision;

namespace Cluster.Api.Calls;

/// <summary>
/// The revisions of a service or stack, oldest first, with the secrets and configs that they reference.
/// </summary>
public sealed class RevisionList(IReadOnlyList<Revision> revisions, IEnumerable<StoredFile> files)
{
    private readonly Dictionary<SecretId, SecretRecord> _files =
        files.Select(SecretCodec.ToModel).DistinctBy(file => file.Id).ToDictionary(file => file.Id);

    public IReadOnlyList<Revision> Revisions => revisions;

    /// <summary>Returns a revision's secrets and configs that still exist, without their contents.</summary>
    public IEnumerable<SecretRecord> FilesOf(Revision revision) => revision.Secrets.Select(_files.GetValueOrDefault)
        .OfType<SecretRecord>();
}

/// <summary>Reads what services and stacks were, and what a stack is now.</summary>
public static class RevisionCalls
{
    /// <summary>Returns the revisions of a service or stack, oldest first, including the current one.</summary>
    public static async Task<RevisionList> ListRevisionsAsync(this ClusterConnection daemon, string objectId,
        CancellationToken ct)
    {
        (List<Revision> revisions, List<StoredFile> files) = ([], []);
        while (true)
        {
            ListRevisionsRequest request =
                new() { ObjectId = objectId, AfterNumber = revisions.Count == 0 ? 0 : revisions[^1].Key.Number };
            ListRevisionsResponse page =
                await daemon.CallAsync(() => daemon.Control.ListRevisionsAsync(request, daemon.Soon(ct)));
            revisions.AddRange(page.Revisions.Select(RevisionCodec.ToModel));
            files.AddRange(page.Files);
            if (!page.HasMore) return new RevisionList(revisions, files);
        }
    }

    /// <summary>Returns the spec that reproduces a stack. It has the contents of configs, and no secrets.</summary>
    public static async Task<Model.Specs.StackSpec> ReadStackSpecAsync(
        this ClusterConnection daemon, string name, CancellationToken ct)
    {
        List<Model.Specs.SecretSpec> configs = [];
        foreach (SecretRecord config in await daemon.ListSecretsAsync(Model.States.SecretKind.Config, ct))
        {
            if (!IsMember(config.Labels)) continue;
            configs.Add((await daemon.GetFileAsync(Model.States.SecretKind.Config, config.Id.ToString(), ct)).ToSpec());
        }

        return new()
        {
            Name = name,
            Networks =
            [
                .. (await daemon.ListNetworksAsync(ct))
                    .Select(static network => network.Spec).Where(network => IsMember(network.Labels)),
            ],
            Secrets = [.. configs],
            Services =
            [
                .. (await daemon.ListServicesAsync(ct))
                    .Where(static row => !row.Service.Removing).Select(static row => row.Service.Spec.ToModel())
                    .Where(service => IsMember(service.Labels))
                    .OrderBy(static service => service.Name, StringComparer.Ordinal),
            ],
        };

        bool IsMember(Model.Specs.Labels labels) => labels.Get(StackRecord.Label) == name;
    }
}

using System.Collections.Immutable;
using Cluster.Control.Routes;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Implements the API's commands on secrets and configs. A command that fails writes nothing, and no error includes the
/// content.
/// </summary>
public static class SecretCommands
{
    private static readonly RequestKind<SecretRecord> CreateSecret = CreateRequestOf(SecretKind.Secret);
    private static readonly RequestKind<SecretRecord> CreateConfig = CreateRequestOf(SecretKind.Config);
    private static readonly RequestKind<SecretRecord> UpdateSecret = CreateSecret with { Operation = "secret.update" };
    private static readonly RequestKind<SecretRecord> UpdateConfig = CreateConfig with { Operation = "config.update" };
    private static readonly RequestKind<SecretId> RemoveSecret = RemoveRequestOf(SecretKind.Secret);
    private static readonly RequestKind<SecretId> RemoveConfig = RemoveRequestOf(SecretKind.Config);

    public static RequestKind<SecretRecord> CreateRequest(SecretKind kind) => kind == SecretKind.Secret ? CreateSecret : CreateConfig;

    public static RequestKind<SecretRecord> UpdateRequest(SecretKind kind) => kind == SecretKind.Secret ? UpdateSecret : UpdateConfig;

    public static RequestKind<SecretId> RemoveRequest(SecretKind kind) => kind == SecretKind.Secret ? RemoveSecret : RemoveConfig;

    public static Result<SecretRecord> Create(WorkingTransaction transaction, SecretSpec spec, IIdSource ids)
    {
        Result<SecretSpec> opened = SecretEncryption.Open(transaction, spec);
        if (opened.Error is { } error) return error;
        spec = opened.Value;
        if (transaction.FindSecretByName(spec.Kind, spec.Name) is not null)
            return ClusterError.AlreadyExists(
                $"name conflicts with an existing object: {SecretReferenceSyntax.Name(spec.Kind)} {spec.Name} already exists");
        SecretId id = new(ids.Next());
        transaction.Put(new SecretRecord
        {
            Id = id,
            Kind = spec.Kind,
            Name = spec.Name,
            Labels = spec.Labels,
            Content = spec.Content,
            IsTemplate = spec.IsTemplate,
        });
        return transaction.GetSecret(id)!;
    }

    /// <summary>
    /// Changes labels, content or both, and writes nothing if they are unchanged. Services that use the object get a
    /// rolling update; with <paramref name="refresh"/>, their running containers are hot-reloaded instead.
    /// </summary>
    /// <param name="transaction">Receives the change.</param>
    /// <param name="kind">Secret or config.</param>
    /// <param name="id">The id of the newest revision.</param>
    /// <param name="version">The version on which the change is based.</param>
    /// <param name="labels">The complete new set of labels.</param>
    /// <param name="content">Null keeps the content.</param>
    /// <param name="refresh">Null selects rolling updates.</param>
    /// <param name="ids">Supplies the id of the next revision.</param>
    /// <param name="isEncrypted">Whether the content is an age file.</param>
    public static Result<SecretRecord> Update(
        WorkingTransaction transaction, SecretKind kind, SecretId id, ulong version, Labels labels, ImmutableArray<byte>? content, HotReload? refresh,
        IIdSource ids, bool isEncrypted = false)
    {
        string noun = SecretReferenceSyntax.Name(kind);
        if (transaction.GetSecret(id) is not { } file || file.Kind != kind) return Lookup.NotFound(noun, id.ToString());
        if (file.IsReplaced || file.Meta.Version != version)
            return ServiceCommands.OutOfSequence(noun, file.Name, (transaction.FindSecretByName(kind, file.Name) ?? file).Meta.Version, version);
        SecretSpec spec = new() { Kind = kind, Name = file.Name, Labels = labels, Content = content ?? file.Content, IsTemplate = file.IsTemplate };
        Result<SecretSpec> opened = SecretEncryption.Open(transaction, spec with { IsEncrypted = isEncrypted });
        if ((opened.Error ?? HotReloadValidator.Validate(refresh)) is { } error) return error;
        spec = opened.Value;
        bool isUnchanged = file.Content.AsSpan().SequenceEqual(spec.Content.AsSpan());
        if (!isUnchanged && SecretVariableChecks.CheckUpdate(transaction, spec, isHotReload: refresh is not null) is { } unfit) return unfit;
        if (TraefikChecks.FileUpdate(transaction, file, spec) is { } unreadable) return unreadable;
        if (isUnchanged)
        {
            transaction.Put(file with { Labels = labels });
        }
        else if (refresh is not null)
        {
            transaction.Put(file with { Labels = labels, Content = spec.Content, Revision = file.Revision + 1, Refresh = refresh });
            SecretRevisions.Spread(transaction, transaction.GetSecret(id)!); // to who went back to an older one
        }
        else
        {
            file = SecretRevisions.Replace(transaction, file, spec, ids);
            SecretRevisions.Spread(transaction, file);
        }

        return transaction.GetSecret(file.Id)!;
    }

    /// <summary>Removes a secret or config unless a service or an unfinished task uses any of its revisions.</summary>
    public static Result<SecretId> Remove(WorkingTransaction transaction, SecretKind kind, SecretId id)
    {
        if (transaction.GetSecret(id) is not { } file || file.Kind != kind) return Lookup.NotFound(SecretReferenceSyntax.Name(kind), id.ToString());
        SecretRecord[] revisions = [.. SecretRevisions.Of(transaction, kind, file.Name)];
        SecretId[] used = [.. revisions.Select(static revision => revision.Id).Where(transaction.IsSecretUsed)];
        if (used.Length > 0)
        {
            string users = UsedByText.Of(
                transaction, used.SelectMany(transaction.ServicesOfSecret),
                template => template.Container.Secrets.Any(reference => used.Contains(reference.Id)));
            return ClusterError.FailedPrecondition($"{SecretReferenceSyntax.Name(kind)} {file.Name} is in use by {users}");
        }

        if (CheckUnreferenced(transaction, file) is { } needed) return needed;
        foreach (SecretRecord revision in revisions) transaction.Delete(revision);
        StackDeclarations.Forget(transaction, file.Labels);
        return id;
    }

    /// <summary>Finds what needs a secret or config by its name, apart from containers.</summary>
    internal static ClusterError? CheckUnreferenced(StoreView view, SecretRecord file) =>
        RouteChecks.Removal(view, file)
        ?? MiddlewareChecks.Removal(view, file)
        ?? AcmeChecks.Removal(view, file)
        ?? Csi.CsiVolumeCommands.CheckUnused(view, file)
        ?? Git.GitSourceCommands.CheckUnused(view, file);

    private static RequestKind<SecretRecord> CreateRequestOf(SecretKind kind) => new(
        $"{SecretReferenceSyntax.Name(kind)}.create",
        file => file.Id.Value,
        (view, id) => view.GetSecret(new SecretId(id)) is { } file
            ? file
            : ClusterError.NotFound($"{SecretReferenceSyntax.Name(kind)} {new SecretId(id)} was created by this request and has since been removed"));

    private static RequestKind<SecretId> RemoveRequestOf(SecretKind kind) =>
        new($"{SecretReferenceSyntax.Name(kind)}.remove", id => id.Value, (_, id) => new SecretId(id));
}

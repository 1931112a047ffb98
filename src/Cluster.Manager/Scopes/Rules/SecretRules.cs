using Cluster.Api.Codec;
using Cluster.Api.V1;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Labels = Cluster.Model.Specs.Labels;
using SecretKind = Cluster.Model.States.SecretKind;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for secrets and configs, under both the present and the older names of their methods.</summary>
internal static class SecretRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            ScopeRule.Harmless("Control/GetSecretRecipients"),
            new ScopeRule<GetSecretRequest, GetSecretResponse>("Control/GetSecret")
            {
                Check = static (view, request) =>
                    view.ResolveFile(SecretKind.Secret, request.Secret, id => request.Secret = id),
                Shows = static (call, _, response) => call.View.Sees(response.Secret),
            },
            new ScopeRule<ListSecretsRequest, ListSecretsResponse>("Control/ListSecrets")
            {
                Reduce = static (view, response) => response.Secrets.Keep(view.Sees),
                Paging = new(
                    static page => page.NextAfterSecretId,
                    static page => page.Secrets.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterSecretId = id,
                    static (request, id) => request.AfterSecretId = id
                ),
            },
            new ScopeRule<CreateSecretRequest, CreateSecretResponse>("Control/CreateSecret")
            {
                Check = static (view, request) => CheckCreation(view, request.Spec, FileKind.Secret),
            },
            new ScopeRule<UpdateSecretRequest, UpdateSecretResponse>("Control/UpdateSecret")
            {
                Check = static (view, request) =>
                    CheckUpdate(view, request.SecretId, request.Labels, request.EncryptedContent),
            },
            new ScopeRule<RemoveSecretRequest, RemoveSecretResponse>("Control/RemoveSecret")
            {
                Check = static (view, request) => view.RequireFile(request.SecretId),
            },
            new ScopeRule<GetConfigRequest, GetConfigResponse>("Control/GetConfig")
            {
                Check = static (view, request) =>
                    view.ResolveFile(SecretKind.Config, request.Config, id => request.Config = id),
                Shows = static (call, _, response) => call.View.Sees(response.Config),
            },
            new ScopeRule<ListConfigsRequest, ListConfigsResponse>("Control/ListConfigs")
            {
                Reduce = static (view, response) => response.Configs.Keep(view.Sees),
                Paging = new(
                    static page => page.NextAfterConfigId,
                    static page => page.Configs.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterConfigId = id,
                    static (request, id) => request.AfterConfigId = id
                ),
            },
            new ScopeRule<CreateConfigRequest, CreateConfigResponse>("Control/CreateConfig")
            {
                Check = static (view, request) => CheckCreation(view, request.Spec, FileKind.Config),
            },
            new ScopeRule<UpdateConfigRequest, UpdateConfigResponse>("Control/UpdateConfig")
            {
                Check = static (view, request) => CheckUpdate(view, request.ConfigId, request.Labels, ByteString.Empty),
            },
            new ScopeRule<RemoveConfigRequest, RemoveConfigResponse>("Control/RemoveConfig")
            {
                Check = static (view, request) => view.RequireFile(request.ConfigId),
            },
            new ScopeRule<GetFileRequest, GetFileResponse>("Control/GetFile")
            {
                Check = static (view, request) =>
                    view.ResolveFile(request.Kind.ToModel("kind"), request.File, id => request.File = id),
                Shows = static (call, _, response) => call.View.Sees(response.File),
            },
            new ScopeRule<ListFilesRequest, ListFilesResponse>("Control/ListFiles")
            {
                Reduce = static (view, response) => response.Files.Keep(view.Sees),
                Paging = new(
                    static page => page.NextAfterFileId,
                    static page => page.Files.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterFileId = id,
                    static (request, id) => request.AfterFileId = id
                ),
            },
            new ScopeRule<CreateFileRequest, CreateFileResponse>("Control/CreateFile")
            {
                Check = static (view, request) => CheckCreation(view, request.Spec, FileKind.Unspecified),
            },
            new ScopeRule<UpdateFileRequest, UpdateFileResponse>("Control/UpdateFile")
            {
                Check = static (view, request) =>
                    CheckUpdate(view, request.FileId, request.Labels, request.EncryptedContent),
            },
            new ScopeRule<RemoveFileRequest, RemoveFileResponse>("Control/RemoveFile")
            {
                Check = static (view, request) => view.RequireFile(request.FileId),
            },
        ];

    /// <param name="kind">Counts if the spec names none.</param>
    private static ClusterError? CheckCreation(ScopedView view, FileSpec? spec, FileKind kind)
    {
        if (spec is null)
        {
            return ClusterError.Invalid("spec: missing");
        }

        view.Adopt(spec.Name, spec.Labels);
        FileSpec complete = spec.Kind == FileKind.Unspecified ? new(spec) { Kind = kind } : spec;
        return view.Check(complete.ToModel());
    }

    private static ClusterError? CheckUpdate(
        ScopedView view,
        string id,
        MapField<string, string> given,
        ByteString encrypted
    )
    {
        if (view.Store.GetSecret(new(ScopedView.IdOf(id))) is not { } file)
        {
            return null;
        }

        Labels labels = Labels.From(given);
        ClusterError? error = view.CheckFileMembership(labels)
            ?? (encrypted.IsEmpty ? null : view.CheckEncryption(labels, encrypted.Span));
        return view.RequireFile(id) ?? error.In(file.Name);
    }
}

using System.Collections.Immutable;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Routes;
using Cluster.Model.Objects;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using SecretKind = Cluster.Model.States.SecretKind;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Api;

/// <summary>
/// API calls for secrets and configs. Every response goes through <see cref="SecretCodec.ToPublicProto"/>, which
/// withholds the contents of secrets.
/// </summary>
internal sealed partial class ControlService
{
    public override Task<GetSecretResponse> GetSecret(GetSecretRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetSecretResponse { Secret = Find(view, SecretKind.Secret, request.Secret) });

    public override Task<ListSecretsResponse> ListSecrets(ListSecretsRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
        {
            UInt128 after = ReadOptionalId(request.AfterSecretId, "after_secret_id");
            (IEnumerable<StoredFile> items, string next) = PageOf(view, SecretKind.Secret, after, request.Limit);
            return new ListSecretsResponse { Secrets = { items }, NextAfterSecretId = next };
        });

    public override Task<CreateSecretResponse> CreateSecret(CreateSecretRequest request, ServerCallContext context) =>
        Replies.Of(async () => new CreateSecretResponse
        {
            Secret = await CreateAsync(request.RequestId, WithKind(request.Spec, FileKind.Secret), context),
        });

    public override Task<UpdateSecretResponse> UpdateSecret(UpdateSecretRequest request, ServerCallContext context) =>
        Replies.Of(async () => new UpdateSecretResponse
        {
            Secret = await UpdateAsync(
                SecretKind.Secret, ReadId(request.SecretId, "secret_id"), request.RequestId, request.Version,
                request.Labels, request.HasContent ? request.Content : null, request.Refresh, context, request.EncryptedContent),
        });

    public override Task<RemoveSecretResponse> RemoveSecret(RemoveSecretRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await RemoveAsync(SecretKind.Secret, ReadId(request.SecretId, "secret_id"), request.RequestId, context);
            return new RemoveSecretResponse();
        });

    public override Task<GetConfigResponse> GetConfig(GetConfigRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetConfigResponse { Config = Find(view, SecretKind.Config, request.Config) });

    public override Task<ListConfigsResponse> ListConfigs(ListConfigsRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
        {
            UInt128 after = ReadOptionalId(request.AfterConfigId, "after_config_id");
            (IEnumerable<StoredFile> items, string next) = PageOf(view, SecretKind.Config, after, request.Limit);
            return new ListConfigsResponse { Configs = { items }, NextAfterConfigId = next };
        });

    public override Task<CreateConfigResponse> CreateConfig(CreateConfigRequest request, ServerCallContext context) =>
        Replies.Of(async () => new CreateConfigResponse
        {
            Config = await CreateAsync(request.RequestId, WithKind(request.Spec, FileKind.Config), context),
        });

    public override Task<UpdateConfigResponse> UpdateConfig(UpdateConfigRequest request, ServerCallContext context) =>
        Replies.Of(async () => new UpdateConfigResponse
        {
            Config = await UpdateAsync(
                SecretKind.Config, ReadId(request.ConfigId, "config_id"), request.RequestId, request.Version,
                request.Labels, request.HasContent ? request.Content : null, request.Refresh, context),
        });

    public override Task<RemoveConfigResponse> RemoveConfig(RemoveConfigRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await RemoveAsync(SecretKind.Config, ReadId(request.ConfigId, "config_id"), request.RequestId, context);
            return new RemoveConfigResponse();
        });

    public override Task<GetFileResponse> GetFile(GetFileRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetFileResponse
        {
            File = Find(view, request.Kind.ToModel("kind"), request.File),
        });

    public override Task<ListFilesResponse> ListFiles(ListFilesRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
        {
            (IEnumerable<StoredFile> items, string next) = PageOf(
                view, request.Kind.ToModel("kind"), ReadOptionalId(request.AfterFileId, "after_file_id"),
                request.Limit);
            return new ListFilesResponse { Files = { items }, NextAfterFileId = next };
        });

    public override Task<CreateFileResponse> CreateFile(CreateFileRequest request, ServerCallContext context) =>
        Replies.Of(async () => new CreateFileResponse
        {
            File = await CreateAsync(request.RequestId, request.Spec, context),
        });

    public override Task<UpdateFileResponse> UpdateFile(UpdateFileRequest request, ServerCallContext context) =>
        Replies.Of(async () => new UpdateFileResponse
        {
            File = await UpdateAsync(
                request.Kind.ToModel("kind"), ReadId(request.FileId, "file_id"), request.RequestId, request.Version,
                request.Labels, request.HasContent ? request.Content : null, request.Refresh, context, request.EncryptedContent),
        });

    public override Task<RemoveFileResponse> RemoveFile(RemoveFileRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await RemoveAsync(
                request.Kind.ToModel("kind"), ReadId(request.FileId, "file_id"), request.RequestId, context);
            return new RemoveFileResponse();
        });

    private static StoredFile Find(Store.StoreSnapshot view, SecretKind kind, string name) =>
        Lookup.Secret(view, kind, name).OrThrow().ToPublicProto(withContent: true);

    private static (IEnumerable<StoredFile> Items, string Next) PageOf(
        Store.StoreSnapshot view, SecretKind kind, UInt128 afterId, int limit)
    {
        SecretId after = new(afterId);
        IEnumerable<SecretRecord> rows = view.Secrets.SkipWhile(row => row.Id.CompareTo(after) <= 0 && !after.IsNone)
            .Where(row => row.Kind == kind && !row.IsReplaced);
        ListPage<SecretRecord, StoredFile> page =
            ListPage.Of(rows, limit, MaxListedSecrets, row => row.ToPublicProto());
        return (page.Items, page.HasMore ? page.Items[^1].Id : "");
    }

    /// <summary>A spec of the other kind is refused, because a secret must not become a readable config.</summary>
    private static FileSpec? WithKind(FileSpec? spec, FileKind kind)
    {
        if (spec is null || spec.Kind == kind) return spec;
        return spec.Kind == FileKind.Unspecified
            ? new FileSpec(spec) { Kind = kind }
            : throw Replies.Refused(
                ErrorKind.Invalid, $"spec.kind: Create{kind} cannot create a {spec.Kind}; leave the kind out");
    }

    private async Task<StoredFile> CreateAsync(string request, FileSpec? given, ServerCallContext context)
    {
        if (given is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        RequestId requestId = ReadRequestId(request);
        Model.Specs.SecretSpec spec = given.ToModel();
        return (await control.SubmitAsync(
            ActorOf(context), requestId, SecretCommands.CreateRequest(spec.Kind),
            tx => SecretCommands.Create(tx, spec, ids), context.CancellationToken)).OrThrow().ToPublicProto();
    }

    private async Task<StoredFile> UpdateAsync(
        SecretKind kind, UInt128 id, string request, ulong version, MapField<string, string> newLabels,
        ByteString? newContent, LiveRefresh? refresh, ServerCallContext context, ByteString? encrypted = null)
    {
        RequestId requestId = ReadRequestId(request);
        Model.Specs.Labels labels = Model.Specs.Labels.From(newLabels);
        ImmutableArray<byte>? content = newContent is null ? null : SecretCodec.BytesOf(newContent);
        bool isEncrypted = encrypted is { IsEmpty: false };
        if (isEncrypted) content = SecretCodec.ContentOf(newContent ?? ByteString.Empty, encrypted!);
        return (await control.SubmitAsync(
            ActorOf(context), requestId, SecretCommands.UpdateRequest(kind),
            tx => OpenRoutes.Keep(
                tx, () => SecretCommands.Update(tx, kind, new SecretId(id), version, labels, content, refresh?.ToModel(), ids, isEncrypted)),
            context.CancellationToken)).OrThrow().ToPublicProto();
    }

    private async Task RemoveAsync(SecretKind kind, UInt128 id, string request, ServerCallContext context) =>
        (await control.SubmitAsync(
            ActorOf(context), ReadRequestId(request), SecretCommands.RemoveRequest(kind),
            tx => SecretCommands.Remove(tx, kind, new SecretId(id)), context.CancellationToken)).OrThrow();
}

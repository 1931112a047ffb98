using System.Runtime.CompilerServices;
using Cluster.Api.V1;
using Cluster.DockerApi.Services;
using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;
using SecretKind = Cluster.Model.States.SecretKind;

namespace Cluster.DockerApi.Secrets;

/// <summary>
/// Serves <c>/secrets</c> or <c>/configs</c>. Unlike Docker, it accepts new content under the same name, and services
/// pick that up through an update.
/// </summary>
internal sealed class SecretRoutes(NodeConnection node, SecretKind kind)
{
    private static readonly string[] Known = ["id", "label", "name", "names"];

    private readonly string _noun = SecretReferenceSyntax.Name(kind);

    public void AddTo(Router router)
    {
        router.Get($"/{_noun}s", ListAsync);
        router.Post($"/{_noun}s/create", CreateAsync);
        router.Get($"/{_noun}s/{{id}}", InspectAsync);
        router.Post($"/{_noun}s/{{id}}/update", UpdateAsync);
        router.Delete($"/{_noun}s/{{id}}", RemoveAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters(Known);
        SecretRecord[] files = [.. (await node.ListSecretsAsync(kind, call.Ct)).Where(file =>
            filters.AllowsPrefix("id", file.Id.ToString()) && filters.AllowsPrefix("name", file.Name)
            && filters.Allows("names", name => name == file.Name) && filters.AllowsLabels("label", file.Labels))];
        if (kind == SecretKind.Config) await call.ReplyAsync(WithContentsAsync(files, call.Ct));
        else await call.ReplyAsync(new JsonArray([.. files.Select(SecretJson.Of)]));
    }

    /// <summary>The managers' lists carry no contents, but Docker's clients read those of configs from the list.</summary>
    private async IAsyncEnumerable<JsonObject> WithContentsAsync(SecretRecord[] configs, [EnumeratorCancellation] CancellationToken ct)
    {
        foreach (SecretRecord listed in configs)
        {
            SecretRecord config;
            try
            {
                config = await GetAsync(listed.Name, ct); // new content has a new id
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                continue; // it was removed meanwhile
            }

            // The name of a removed config can be the beginning of another one's id.
            if (config.Name == listed.Name) yield return SecretJson.Of(config);
        }
    }

    private async Task InspectAsync(ApiCall call) => await call.ReplyAsync(SecretJson.Of(await GetAsync(call["id"], call.Ct)));

    private async Task CreateAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        FileSpec spec = new()
        {
            Kind = kind.ToProto(),
            Name = json.Text("Name"),
            Labels = { json.Map("Labels").Items },
            Content = SecretReader.Content(json) ?? ByteString.Empty,
            Template = SecretReader.IsTemplate(json.Object("Templating")),
        };
        json.RefuseRest();
        CreateFileRequest request = new() { Spec = spec };
        StoredFile file = (await node.ChangeAsync(
            id => node.Control.CreateFileAsync(new CreateFileRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct)).File;
        await call.ReplyAsync(new JsonObject { ["ID"] = file.Id }, 201);
    }

    private async Task UpdateAsync(ApiCall call)
    {
        ulong version = call.ObjectVersion();
        JsonFields json = new(await call.BodyAsync());
        SecretRecord file = await GetAsync(call["id"], call.Ct);
        if (json.Text("Name") is { Length: > 0 } name && name != file.Name)
            throw ApiException.Invalid($"only updates to Labels are allowed, and of Data: a {_noun} keeps its name");
        if (SecretReader.IsTemplate(json.Object("Templating")) && !file.IsTemplate)
            throw ApiException.Invalid($"Templating: {_noun} {file.Name} was created without it: create another one");
        UpdateFileRequest request = new()
        {
            Kind = kind.ToProto(), FileId = file.Id.ToString(), Version = version, Labels = { json.Map("Labels").Items },
        };
        if (SecretReader.Content(json) is { } content) request.Content = content;
        json.RefuseRest();
        await node.ChangeAsync(id => node.Control.UpdateFileAsync(new UpdateFileRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        await call.DoneAsync();
    }

    private async Task RemoveAsync(ApiCall call)
    {
        SecretRecord file = await GetAsync(call["id"], call.Ct);
        RemoveFileRequest request = new() { Kind = kind.ToProto(), FileId = file.Id.ToString() };
        await Users.WaitUntilGoneAsync(
            node,
            () => node.ChangeAsync(
                id => node.Control.RemoveFileAsync(new RemoveFileRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct),
            StatusCode.FailedPrecondition,
            service => service.Spec.Container.Files.Any(used => used.Kind == request.Kind && used.Name == file.Name),
            call.Ct);
        await call.DoneAsync(204);
    }

    private Task<SecretRecord> GetAsync(string file, CancellationToken ct) => node.GetFileAsync(kind, file, ct);
}

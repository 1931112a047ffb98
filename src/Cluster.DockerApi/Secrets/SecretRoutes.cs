using Cluster.Api.V1;
using Cluster.DockerApi.Services;
using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;
using FileKind = Cluster.Model.States.FileKind;

namespace Cluster.DockerApi.Files;

/// <summary>
/// <c>/secrets</c> or <c>/configs</c>. Another content is taken under the same name, where Docker would refuse it: services follow by an update.
/// </summary>
internal sealed class FileRoutes(NodeConnection node, FileKind kind)
{
    private static readonly string[] Known = ["id", "label", "name", "names"];

    private readonly string _noun = FileReferenceSyntax.Name(kind);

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
        JsonArray list = [];
        foreach (FileRecord file in await node.ListFilesAsync(kind, call.Ct))
        {
            bool isWanted = filters.AllowsPrefix("id", file.Id.ToString()) && filters.AllowsPrefix("name", file.Name)
                && filters.Allows("names", name => name == file.Name) && filters.AllowsLabels("label", file.Labels);

            // Lists have no contents; Docker's clients take those of configs from there.
            if (isWanted) list.Add((JsonNode)FileJson.Of(kind == FileKind.Config ? await GetAsync(file.Id.ToString(), call.Ct) : file));
        }

        await call.ReplyAsync(list);
    }

    private async Task InspectAsync(ApiCall call) => await call.ReplyAsync(FileJson.Of(await GetAsync(call["id"], call.Ct)));

    private async Task CreateAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        FileSpec spec = new()
        {
            Kind = kind.ToProto(),
            Name = json.Text("Name"),
            Labels = { json.Map("Labels").Items },
            Content = Content(json) ?? ByteString.Empty,
            Template = IsTemplate(json.Object("Templating")),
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
        FileRecord file = await GetAsync(call["id"], call.Ct);
        if (json.Text("Name") is { Length: > 0 } name && name != file.Name)
            throw ApiException.Invalid($"only updates to Labels are allowed, and of Data: a {_noun} keeps its name");
        if (IsTemplate(json.Object("Templating")) && !file.IsTemplate)
            throw ApiException.Invalid($"Templating: {_noun} {file.Name} was created without it: create another one");
        UpdateFileRequest request = new()
        {
            Kind = kind.ToProto(), FileId = file.Id.ToString(), Version = version, Labels = { json.Map("Labels").Items },
        };
        if (Content(json) is { } content) request.Content = content;
        json.RefuseRest();
        await node.ChangeAsync(id => node.Control.UpdateFileAsync(new UpdateFileRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        await call.DoneAsync();
    }

    private async Task RemoveAsync(ApiCall call)
    {
        FileRecord file = await GetAsync(call["id"], call.Ct);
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

    private async Task<FileRecord> GetAsync(string file, CancellationToken ct) =>
        (await node.Control.GetFileAsync(new GetFileRequest { Kind = kind.ToProto(), File = file }, node.Soon(ct))).File.ToModel();

    /// <summary>Null: not given.</summary>
    private static ByteString? Content(JsonFields json)
    {
        if (!json.Has("Data")) return null;
        try
        {
            return ByteString.FromBase64(json.Text("Data"));
        }
        catch (FormatException)
        {
            throw json.Wrong("Data", "a content in base64");
        }
    }

    private static bool IsTemplate(JsonFields json)
    {
        json.Only("Name", Model.Specs.FileSpec.TemplateDriver);
        return json.Text("Name").Length > 0;
    }
}

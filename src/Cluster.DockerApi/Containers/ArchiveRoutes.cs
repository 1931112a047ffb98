using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// <c>/containers/{id}/archive</c>, what <c>docker cp</c> copies out of containers of this machine and into them, and <c>…/changes</c>, what a
/// container has made of its image, and <c>…/export</c>.
/// </summary>
internal sealed class ArchiveRoutes(NodeConnection node)
{
    private const string About = "X-Docker-Container-Path-Stat", Pattern = "/containers/{id}/archive";
    private const int PartBytes = 64 << 10;

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get(Pattern, _own.Answer(ReadAsync));
        router.Add("HEAD", Pattern, _own.Answer(ReadAsync));
        router.Add("PUT", Pattern, _own.Answer(WriteAsync));
        router.Get("/containers/{id}/changes", _own.Answer(CompareAsync));
        router.Get("/containers/{id}/export", _own.Answer(ExportAsync));
    }

    private async Task ReadAsync(ApiCall call)
    {
        ReadContainerFilesRequest request = new() { Container = call["id"], Path = PathOf(call), OnlyAbout = call.Method == "HEAD" };
        using AsyncServerStreamingCall<ReadContainerFilesResponse> files = node.Containers.ReadContainerFiles(request, cancellationToken: call.Ct);
        await files.ResponseStream.MoveNext(call.Ct);
        call.Response.Headers[About] = Convert.ToBase64String(Encoding.UTF8.GetBytes(JsonText.Compact(Json(files.ResponseStream.Current.File))));
        if (request.OnlyAbout) return;
        Stream body = await call.BeginStreamAsync("application/x-tar");
        while (await files.ResponseStream.MoveNext(call.Ct)) await body.WriteAsync(files.ResponseStream.Current.Archive.Memory, call.Ct);
    }

    /// <summary>
    /// A directory never replaces another kind of file, regardless of <c>noOverwriteDirNonDir</c>. Owners are never
    /// changed, which is what <c>copyUIDGID</c> asks for.
    /// </summary>
    private async Task WriteAsync(ApiCall call)
    {
        using AsyncClientStreamingCall<WriteContainerFilesRequest, WriteContainerFilesResponse> files =
            node.Containers.WriteContainerFiles(cancellationToken: call.Ct);
        await RequestParts.SendAsync(
            files.RequestStream, new WriteContainerFilesRequest { Container = call["id"], Directory = PathOf(call) }, call.OpenBody(), PartBytes,
            static part => new WriteContainerFilesRequest { Archive = ByteString.CopyFrom(part.Span) }, call.Ct);
        await files;
        await call.DoneAsync();
    }

    private async Task ExportAsync(ApiCall call)
    {
        using AsyncServerStreamingCall<ReadContainerFilesResponse> files = node.Containers.ReadContainerFiles(
            new ReadContainerFilesRequest { Container = call["id"], Export = true }, cancellationToken: call.Ct);
        Stream? body = null;
        while (await files.ResponseStream.MoveNext(call.Ct))
        {
            body ??= await call.BeginStreamAsync("application/x-tar");
            await body.WriteAsync(files.ResponseStream.Current.Archive.Memory, call.Ct);
        }
    }

    /// <summary>Docker uses the same numbers for the kinds of change.</summary>
    private async Task CompareAsync(ApiCall call)
    {
        using AsyncServerStreamingCall<CompareContainerFilesResponse> changes = node.Containers.CompareContainerFiles(
            new CompareContainerFilesRequest { Container = call["id"] }, cancellationToken: call.Ct);
        JsonArray all = [];
        while (await changes.ResponseStream.MoveNext(call.Ct))
            foreach (FileChange change in changes.ResponseStream.Current.Changes)
                all.Add((JsonNode)new JsonObject { ["Path"] = change.Path, ["Kind"] = (int)change.Kind });
        await call.ReplyAsync(all);
    }

    private static string PathOf(ApiCall call) =>
        call.Query("path") is { Length: > 0 } path ? path : throw ApiException.Invalid("path: a file or directory is required");

    private static JsonObject Json(CopiedFile file) => new()
    {
        ["name"] = file.Name,
        ["size"] = file.SizeBytes,
        ["mode"] = GoFileMode.Of(file.Mode),
        ["mtime"] = JsonText.Of(new ClusterTime(file.ModifiedAtTicks)),
        ["linkTarget"] = file.LinkTarget,
    };
}

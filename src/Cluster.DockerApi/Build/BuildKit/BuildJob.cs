using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Cluster.Rpc;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// The builds of one connection. The calls of a build arrive in any order, so the first makes its job.
/// </summary>
internal sealed class BuildJobs(NodeConnection node, ClientSessions sessions)
{
    private readonly ConcurrentDictionary<string, BuildJob> _jobs = new(StringComparer.Ordinal);

    public BuildJob this[string id] => _jobs.GetOrAdd(id, _ => new BuildJob(node, sessions));
}

/// <summary>
/// One build of a BuildKit client: calls the node's builder, and answers its questions from the session.
/// </summary>
internal sealed class BuildJob(NodeConnection node, ClientSessions sessions)
{
    private const int PartBytes = 256 << 10;

    private readonly TaskCompletionSource<SolveRequest> _solve =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<ReturnedError?> _returned =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SolveResponse _result = new();

    public BuildProgress Progress { get; } = new(node.Clock);

    /// <summary>
    /// Lasts until the client returns from the gateway, or builds at once if the request names a frontend.
    /// </summary>
    public async Task<SolveResponse> SolveAsync(SolveRequest solve, CancellationToken ct)
    {
        if (!_solve.TrySetResult(solve)) throw BuildOptions.Refusal($"the build {solve.Ref} already exists");
        try
        {
            if (solve.Frontend.Length > 0)
                await BuildAsync(
                    new FrontendRequest { Frontend = solve.Frontend, Options = { solve.FrontendAttributes } }, ct);
            else if (await _returned.Task.WaitAsync(ct) is { } error)
                throw BuildOptions.Refusal(error.Message);
            return _result;
        }
        finally
        {
            Progress.Complete();
        }
    }

    public void Return(ReturnedError? error) => _returned.TrySetResult(error);

    /// <summary>Builds and names the image, and returns its digest.</summary>
    public async Task<string> BuildAsync(FrontendRequest frontend, CancellationToken ct)
    {
        SolveRequest solve = await _solve.Task.WaitAsync(ct);
        BuildStart start = BuildOptions.Read(solve, frontend);
        try
        {
            await Progress.BeginAsync($"[internal] load build definition from {start.Dockerfile}", ct);
            if (solve.Cache is { } cache && cache.Imports.Count + cache.Exports.Count > 0)
                await Progress.WarnAsync("cache-from and cache-to have no effect: the node uses its own cache", ct);
            await using Stream exported = start.ExportFiles ? OpenTemporaryFile() : Stream.Null;
            string digest = await FollowAsync(start, solve.Session, frontend.Options, exported, ct);
            if (start.ExportFiles) await ExportAsync(exported, solve, ct);
            if (!start.CacheOnly) await ReportImageAsync(digest, start.Names, ct);
            await Progress.EndAsync(error: "", ct);
            return digest;
        }
        catch (Exception e) when (e is RpcException or IOException && !ct.IsCancellationRequested)
        {
            string reason = (e as RpcException)?.Status.Detail ?? e.Message;
            await Progress.EndAsync(reason, ct);
            throw BuildOptions.Refusal(reason);
        }
    }

    /// <summary>The file loses its name at once, so it ends with the daemon at the latest.</summary>
    private FileStream OpenTemporaryFile()
    {
        string path = Path.Combine(node.StateDirectory, "build-output-" + Path.GetRandomFileName());
        FileStream file = new(path, FileMode.CreateNew, FileAccess.ReadWrite);
        File.Delete(path);
        return file;
    }

    private async Task ExportAsync(Stream archive, SolveRequest solve, CancellationToken ct)
    {
        bool isDirectory = BuildOptions.ExporterOf(solve)!.Type == BuildOptions.ToDirectory;
        await Progress.BeginAsync($"exporting to client {(isDirectory ? "directory" : "tarball")}", ct);
        ClientSession session = await sessions.FindAsync(solve.Session, ct);
        (Timestamp started, archive.Position) = (Progress.Now, 0);
        await (isDirectory ? session.WriteFilesAsync(archive, ct) : session.WriteFileAsync(archive, ct));
        await Progress.ReportAsync("copying files", archive.Length, started, ct);
    }

    private async Task<string> FollowAsync(
        BuildStart start, string session, IDictionary<string, string> options, Stream exported, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<BuildImageRequest, BuildImageResponse> call =
            node.Builds.BuildImage(cancellationToken: ct);
        await call.RequestStream.WriteAsync(new BuildImageRequest { Start = start }, ct);
        BuildImageRequest? answer = null;
        while (await (answer is null ? call.ResponseStream.MoveNext(ct) : RequestParts.ExchangeAsync(call, answer, ct)))
        {
            BuildImageResponse news = call.ResponseStream.Current;
            answer = null;
            if (news.Step.Length > 0) await Progress.BeginAsync(news.Step, ct);
            if (news.Cached) Progress.MarkCached();
            if (news.Output.Length > 0) await Progress.PrintAsync(news.Output, ct);
            if (news.Files.Length > 0) await exported.WriteAsync(news.Files.Memory, ct);
            if (news.Error.Length > 0) throw BuildOptions.Refusal(news.Error);
            if (news.Digest.Length > 0) return news.Digest;
            if (news.Question is not { } question) continue;
            BuildReply reply = new();
            if (question.Files is { } files) await SendFilesAsync(files, session, options, call.RequestStream, ct);
            else reply = await AskAsync(await sessions.FindAsync(session, ct), question, ct);
            answer = new BuildImageRequest { Reply = reply };
        }

        throw BuildOptions.Refusal("the node has ended the build without a result");
    }

    private static async Task<BuildReply> AskAsync(ClientSession session, BuildQuestion question, CancellationToken ct)
    {
        if (question.HasRegistry) return new BuildReply { Login = await session.ReadLoginAsync(question.Registry, ct) };
        return await session.ReadSecretAsync(question.Secret, ct) is { } secret
            ? new BuildReply { Secret = secret } : new BuildReply();
    }

    private async Task SendFilesAsync(
        BuildFiles files, string own, IDictionary<string, string> options,
        IClientStreamWriter<BuildImageRequest> requests, CancellationToken ct)
    {
        string? upload = files.Directory.Length == 0 ? BuildOptions.UploadOf(options) : null;
        string directory =
            files.Directory.Length > 0 ? files.Directory : BuildOptions.Get(options, "contextkey", "context");

        // The targets of a bake get a directory that they share from one further session.
        ClientSession session =
            await sessions.FindAsync(BuildOptions.Get(options, "local-sessionid:" + directory, own), ct);
        (Timestamp started, long bytes) = (Progress.Now, 0);
        await WrittenContent.PassAsync(
            archive => upload is null
                ? session.ReadFilesAsync(directory, files, archive, ct)
                : session.ReadUploadAsync(upload, archive, ct),
            async archive =>
            {
                byte[] part = new byte[PartBytes];
                while (await archive.ReadAsync(part, ct) is > 0 and var count)
                {
                    await requests.WriteAsync(new BuildImageRequest { Data = ByteString.CopyFrom(part, 0, count) }, ct);
                    bytes += count;
                }
            });
        if (files.Paths is not [IgnoreRules.FileName])
            await Progress.ReportAsync($"transferring {directory}:", bytes, started, ct);
    }

    /// <summary>
    /// Clients take the id for --iidfile from either key; an image's id here is its manifest's digest.
    /// </summary>
    private async Task ReportImageAsync(string digest, IEnumerable<string> given, CancellationToken ct)
    {
        string[] names = [.. given.Select(static name => ImageReference.Parse(name).Value.Canonical)];
        await Progress.BeginAsync("exporting to image", ct);
        await Progress.ReportAsync($"writing image {digest}", bytes: 0, Progress.Now, ct);
        foreach (string name in names) await Progress.ReportAsync($"naming to {name}", bytes: 0, Progress.Now, ct);
        _result.Exported["containerimage.digest"] = _result.Exported["containerimage.config.digest"] = digest;
        if (names.Length > 0) _result.Exported["image.name"] = string.Join(',', names);
    }
}

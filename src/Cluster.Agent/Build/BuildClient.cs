using Cluster.Agent.Build.Transfer;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Google.Protobuf;
using Grpc.Core;
using Registry = Cluster.Model.Objects.Registry;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Build;

/// <summary>
/// The caller of one BuildImage. A plain caller sends the context, secrets and logins at the start, reads the progress
/// as text, and is asked only for the directories of named contexts. An interactive caller is asked for files, secrets
/// and logins when a step needs them, one question at a time. A remote caller is a plain one, except that it is asked
/// for the context too, and sends only the files that the cache lacks.
/// </summary>
internal sealed class BuildClient(
    BuildStart start, IAsyncStreamReader<BuildImageRequest> requests, IServerStreamWriter<BuildImageResponse> responses,
    FileCache cache, NewestImageLookup findNewestAsync)
    : IBuildClient
{
    private const int PartBytes = 256 << 10;

    private readonly Dictionary<string, IReadOnlyList<Registry>> _logins = new(StringComparer.Ordinal);

    public List<string> Warnings { get; } = [];

    public void Warn(string warning) => Warnings.Add(warning);

    public Task BeginStepAsync(BuildStep step, CancellationToken ct)
    {
        if (!start.Interactive) return SayAsync($"Step {step.Number}/{step.Count} : {step.Instruction}", ct);
        string title = $"[{$"{step.Stage} {step.Number}/{step.Count}".TrimStart()}] {step.Instruction}";
        return responses.WriteAsync(new BuildImageResponse { Step = title }, ct);
    }

    public Task ReportCachedAsync(CancellationToken ct) => start.Interactive
        ? responses.WriteAsync(new BuildImageResponse { Cached = true }, ct)
        : SayAsync(" ---> Using cache", ct);

    public Task PrintAsync(ReadOnlyMemory<byte> output, CancellationToken ct) =>
        responses.WriteAsync(new BuildImageResponse { Output = ByteString.CopyFrom(output.Span) }, ct);

    public async Task ReadFilesAsync(
        string directory, IReadOnlyList<string> paths, IReadOnlyList<string> excluded, Stream archive,
        CancellationToken ct)
    {
        BuildFiles files = new() { Directory = directory, Paths = { paths }, Excluded = { excluded } };
        if (start.TransfersFiles)
        {
            await responses.WriteAsync(new BuildImageResponse { Question = new BuildQuestion { Files = files } }, ct);
            TransferReceiver receiver = new(
                cache,
                async token => await requests.MoveNext(token) ? requests.Current.Transfer : null,
                needs => responses.WriteAsync(new BuildImageResponse { Needs = needs }, ct));
            await receiver.ReceiveAsync(archive, ct);
            return;
        }

        if (start.Interactive || directory.Length > 0)
        {
            await AskAsync(new BuildQuestion { Files = files }, archive, ct);
            return;
        }

        while (await requests.MoveNext(ct) && requests.Current.Reply is null)
            await archive.WriteAsync(requests.Current.Data.Memory, ct);
    }

    public async Task ExportAsync(Stream archive, CancellationToken ct)
    {
        byte[] part = new byte[PartBytes];
        while (await archive.ReadAsync(part, ct) is > 0 and var count)
            await responses.WriteAsync(new BuildImageResponse { Files = ByteString.CopyFrom(part, 0, count) }, ct);
    }

    public async Task<byte[]?> ReadSecretAsync(string id, CancellationToken ct)
    {
        if (start.Secrets.TryGetValue(id, out ByteString? sent)) return sent.ToByteArray();
        if (!start.Interactive) return null;
        BuildReply reply = await AskAsync(new BuildQuestion { Secret = id }, Stream.Null, ct);
        return reply.HasSecret ? reply.Secret.ToByteArray() : null;
    }

    public async Task<IReadOnlyList<Registry>> ReadLoginsAsync(string registry, CancellationToken ct)
    {
        if (!start.Interactive) return [.. start.Logins.Select(RegistryCodec.ToModel)];
        if (_logins.TryGetValue(registry, out IReadOnlyList<Registry>? known)) return known;
        BuildReply reply = await AskAsync(new BuildQuestion { Registry = registry }, Stream.Null, ct);
        return _logins[registry] = reply.Login is { } login ? [RegistryCodec.ToModel(login)] : [];
    }

    public async Task<string> ChooseImageAsync(string name, CancellationToken ct)
    {
        // A remote caller may have built the image on another manager, while this one was down.
        if (!start.TransfersFiles || ImageReference.Parse(name) is not { IsOk: true, Value: { Digest: null } image }) return name;
        if (await findNewestAsync(image, ct) is not { } newest) return name;
        if (newest.Warning.Length > 0) await SayAsync($"warning: image {newest.Warning}", ct);
        return newest.Reference;
    }

    private Task SayAsync(string line, CancellationToken ct) =>
        responses.WriteAsync(new BuildImageResponse { Output = ByteString.CopyFromUtf8(line + "\n") }, ct);

    private async Task<BuildReply> AskAsync(BuildQuestion question, Stream data, CancellationToken ct)
    {
        await responses.WriteAsync(new BuildImageResponse { Question = question }, ct);
        while (await requests.MoveNext(ct))
        {
            await data.WriteAsync(requests.Current.Data.Memory, ct);
            if (requests.Current.Reply is { } reply) return reply;
        }

        throw new RuntimeException("the client disconnected without responding to the build", IsTemporary: false);
    }
}

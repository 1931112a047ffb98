using Cluster.Api.V1;
using Cluster.Client.Build.Transfer;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Build;

/// <summary>One build, on this machine or through a context, for <c>image build</c> and stacks: sends the files, and follows it.</summary>
/// <param name="start">The directories of its named contexts are full paths.</param>
/// <param name="files">The build context.</param>
internal sealed class BuildCall(BuildStart start, BuildContext files)
{
    private const int PartBytes = 256 << 10;

    /// <param name="isQuiet">The transfer to a manager shows no progress.</param>
    /// <param name="printAsync">Gets the output of the steps.</param>
    /// <returns>The last message: it has the image's digest, or an error.</returns>
    public async Task<BuildImageResponse> RunAsync(
        CliContext context, DaemonConnection daemon, bool isQuiet, Func<ReadOnlyMemory<byte>, Task> printAsync, CancellationToken ct)
    {
        if (!daemon.IsRemote) return await RunHereAsync(daemon, printAsync, ct);
        await DrainedManagers.AvoidAsync(context, daemon, ct);
        RemoteBuildCall remote = new(context, daemon, isQuiet);
        return await ManagerFailover.RunAsync(context, daemon, () => remote.RunAsync(start, FilesFor, printAsync, ct), canRepeat: true, ct);
    }

    private async Task<BuildImageResponse> RunHereAsync(
        DaemonConnection daemon, Func<ReadOnlyMemory<byte>, Task> printAsync, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<BuildImageRequest, BuildImageResponse> call =
            daemon.Builds.BuildImage(cancellationToken: ct);
        try
        {
            Task sending = SendAsync(call.RequestStream, new BuildImageRequest { Start = start }, files, ct);
            while (true)
            {
                Task<bool> next = call.ResponseStream.MoveNext(ct);
                await RequestParts.WriteUnlessAnsweredAsync(sending, next);
                if (!await next) break;
                BuildImageResponse news = call.ResponseStream.Current;
                if (news.Output.Length > 0) await printAsync(news.Output.Memory);
                if (news.Digest.Length > 0 || news.Error.Length > 0) return news;
                if (news.Question?.Files is not { } wanted) continue;
                await sending;
                sending = SendAsync(call.RequestStream, null, FilesFor(wanted), ct);
            }

            return new BuildImageResponse { Error = "the daemon ended the build without an image", ExitCode = 1 };
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && !ct.IsCancellationRequested)
        {
            throw daemon.Explain(e);
        }
    }

    private BuildContext FilesFor(BuildFiles wanted) => wanted.Directory.Length == 0 ? files : NamedContextFor(wanted);

    private BuildContext NamedContextFor(BuildFiles wanted) =>
        start.Contexts.Any(context => context.HasDirectory && context.Directory == wanted.Directory)
            ? new BuildContext(wanted.Directory, dockerfile: "")
                { HasOnlyRules = wanted.Paths is [IgnoreRules.FileName] }
            : throw new CliException($"the build asks for {wanted.Directory}, which is not one of its contexts");

    /// <summary>The stream stays open only if the build can ask for further directories.</summary>
    private Task SendAsync(
        IClientStreamWriter<BuildImageRequest> requests, BuildImageRequest? first, BuildContext content,
        CancellationToken ct) => WrittenContent.PassAsync(
        archive => content.WriteAsync(archive, ct),
        archive => RequestParts.SendAsync(
            requests, first, archive, PartBytes,
            static part => new BuildImageRequest { Data = ByteString.CopyFrom(part.Span) }, ct,
            last: start.Contexts.Any(static context => context.HasDirectory) ? new() { Reply = new() } : null));
}

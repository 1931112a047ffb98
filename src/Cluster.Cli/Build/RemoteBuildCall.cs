using Cluster.Api.V1;
using Cluster.Cli.Build.Transfer;
using Cluster.Client.Build.Transfer;
using BuildStream = Cluster.Client.Build.Transfer.TurnTakingCall<
    Cluster.Api.V1.BuildImageRequest,
    Cluster.Api.V1.BuildImageResponse
>;

namespace Cluster.Cli.Build;

/// <summary>One build on a manager of a context, which gets only the files that it does not have yet.</summary>
/// <param name="context">Shows the progress of the transfers.</param>
/// <param name="daemon">A remote connection.</param>
/// <param name="isQuiet">No progress is shown.</param>
internal sealed class RemoteBuildCall(CliContext context, DaemonConnection daemon, bool isQuiet)
{
    /// <param name="start">The build's settings.</param>
    /// <param name="filesFor">Returns the files that the build asks for.</param>
    /// <param name="printAsync">Gets the output of the steps.</param>
    /// <param name="ct">Cancels the build.</param>
    /// <returns>The last message: it has the image's digest, or an error.</returns>
    public async Task<BuildImageResponse> RunAsync(
        BuildStart start,
        Func<BuildFiles, BuildContext> filesFor,
        Func<ReadOnlyMemory<byte>, Task> printAsync,
        CancellationToken ct
    )
    {
        using BuildStream call = new(daemon.HostBuilds.BuildImage(cancellationToken: ct));
        await call.SendAsync(new BuildImageRequest { Start = new BuildStart(start) { TransfersFiles = true } }, ct);
        while (true)
        {
            BuildImageResponse response = await call.ReadAsync(ct);
            if (response.Output.Length > 0)
            {
                await printAsync(response.Output.Memory);
            }

            if (response.Digest.Length > 0 || response.Error.Length > 0)
            {
                return response;
            }

            if (response.Question?.Files is { } wanted)
            {
                await SendAsync(call, filesFor(wanted), ct);
            }
        }
    }

    private async Task SendAsync(BuildStream call, BuildContext files, CancellationToken ct)
    {
        using TransferProgress progress = new(context, daemon.Manager, isQuiet || files.HasOnlyRules);
        List<ContextEntry> entries = [];
        foreach (ContextEntry entry in files.List())
        {
            ct.ThrowIfCancellationRequested();
            entries.Add(entry);
            if (!entry.IsDirectory)
            {
                progress.AddScanned();
            }
        }

        progress.EndScan(files.Root);
        TransferSender sender = new(
            (request, token) => call.SendAsync(new BuildImageRequest { Transfer = request }, token),
            async token => (await call.ReadAsync(token)).Needs,
            progress
        );
        await sender.SendAsync(ContextReader.Read(files, entries), ct);
        progress.EndContext();
    }
}

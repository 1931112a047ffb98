using Cluster.Api.V1;
using Cluster.Cli.Build.Transfer;
using Grpc.Core;

namespace Cluster.Cli.Images;

/// <summary><c>image load</c>: imports an archive into the images of this machine, or of a manager of a context.</summary>
internal sealed class ImageLoadCommand : CliCommand
{
    private const int PartBytes = 1 << 20;

    private readonly Option<string> _input;
    private readonly Option<bool> _quiet;

    public ImageLoadCommand(CliContext context)
        : base(context, "load",
            "Load an archive (from 'docker save', or an OCI layout) on this machine or through a context; "
                + "other nodes can fetch it only from a manager")
    {
        _input = Text("--input", "Archive to read (default: standard input)", "-i");
        _quiet = Switch("--quiet", "Print only image references", "-q");
        NotBuilt("--platform");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await using Stream archive = Open(flags.GetValue(_input));
        bool isQuiet = flags.GetValue(_quiet);
        IEnumerable<string> references = await LoadAsync(Context, daemon, archive, isQuiet, ct);
        foreach (string reference in references) await Output.WriteLineAsync(isQuiet ? reference : ImageText.Loaded(reference));
    }

    /// <summary>Returns the references of the loaded images.</summary>
    public static Task<IEnumerable<string>> LoadAsync(
        CliContext context, DaemonConnection daemon, Stream archive, bool isQuiet, CancellationToken ct) =>
        daemon.IsRemote
            ? ManagerFailover.RunAsync(context, daemon, () => LoadOnManagerAsync(context, daemon, archive, isQuiet, ct), archive.CanSeek, ct)
            : LoadHereAsync(daemon, archive, ct);

    private static async Task<IEnumerable<string>> LoadHereAsync(DaemonConnection daemon, Stream archive, CancellationToken ct)
    {
        using AsyncClientStreamingCall<LoadImageRequest, LoadImageResponse> call = daemon.Images.LoadImage(cancellationToken: ct);
        return (await Upload.SendAsync(daemon, call, archive, PartBytes, part => new LoadImageRequest { Data = part }, ct)).References;
    }

    /// <summary>Sends only the parts that no earlier archive has brought to the manager.</summary>
    private static async Task<IEnumerable<string>> LoadOnManagerAsync(
        CliContext context, DaemonConnection daemon, Stream archive, bool isQuiet, CancellationToken ct)
    {
        if (archive.CanSeek) archive.Position = 0; // this may be a second attempt
        using TurnTakingCall<TransferRequest, LoadArchiveResponse> call = new(daemon.Archives.LoadArchive(cancellationToken: ct));
        using TransferProgress progress = new(context, daemon.Manager, isQuiet);
        TransferSender sender = new(call.SendAsync, async token => (await call.ReadAsync(token)).Needs, progress);
        await sender.SendAsync(Chunker.Split(archive).Select(ContentPart.OfChunk), ct);
        progress.EndArchive();
        return (await call.ReadAsync(ct)).References;
    }

    private Stream Open(string? path)
    {
        bool isInput = path is null or "-";
        if (isInput && Context.IsInputTerminal) throw new CliException("no archive specified: use -i FILE, or pipe it to standard input");
        if (isInput) return Context.OpenInput();
        if (!File.Exists(path)) throw new CliException($"no such file '{path}': give the path of an image archive with -i");
        return File.OpenRead(path);
    }
}

using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Images;

/// <summary><c>image load</c>: imports an archive into this machine's images.</summary>
internal sealed class ImageLoadCommand : CliCommand
{
    private const int PartBytes = 1 << 20;

    private readonly Option<string> _input;
    private readonly Option<bool> _quiet;

    public ImageLoadCommand(CliContext context)
        : base(context, "load",
            "Load an archive (from 'docker save', or an OCI layout) on this machine; other nodes can fetch it only if this is a manager")
    {
        _input = Text("--input", "Archive to read (default: standard input)", "-i");
        _quiet = Switch("--quiet", "Print only image references", "-q");
        NotBuilt("--platform");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await using Stream archive = Open(flags.GetValue(_input));
        using AsyncClientStreamingCall<LoadImageRequest, LoadImageResponse> call = daemon.Images.LoadImage(cancellationToken: ct);
        LoadImageResponse response = await Upload.SendAsync(daemon, call, archive, PartBytes, part => new LoadImageRequest { Data = part }, ct);
        foreach (string reference in response.References)
            await Output.WriteLineAsync(flags.GetValue(_quiet) ? reference : ImageText.Loaded(reference));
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

using Cluster.Client.Images;

namespace Cluster.Cli.Images;

/// <summary><c>image load</c>: imports an archive into the images of this machine, or of a manager of a context.</summary>
internal sealed class ImageLoadCommand : CliCommand
{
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
        IEnumerable<string> references = await ImageLoader.LoadAsync(Context, daemon, archive, isQuiet, ct);
        foreach (string reference in references) await Output.WriteLineAsync(isQuiet ? reference : ImageText.Loaded(reference));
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

using Cluster.Api.V1;

namespace Cluster.Cli.Containers;

/// <summary><c>commit</c>: creates an image from a standalone container.</summary>
internal sealed class ContainerCommitCommand : CliCommand
{
    private readonly Argument<string> _container;
    private readonly Argument<string?> _image;
    private readonly Option<string> _author;
    private readonly Option<string> _message;
    private readonly Option<string[]> _changes;
    private readonly Option<bool> _pause;
    private readonly Option<bool> _noPause;

    public ContainerCommitCommand(CliContext context)
        : base(context, "commit", "Create an image from a container on this machine, without its volumes")
    {
        _container = One(ContainerText.Argument, ContainerText.Form);
        _image = Added(new Argument<string?>("NAME[:TAG]")
        {
            Description = "Name of the image (default: none, only an id)", Arity = ArgumentArity.ZeroOrOne,
        });
        _author = Text("--author", "Author, such as 'Ada <ada@example.org>'", "-a");
        _message = Text("--message", "Commit message", "-m");
        _changes = Texts("--change", "Dockerfile instruction to apply, such as 'CMD [\"web\"]'; can be repeated", "-c");
        _pause = new Option<bool>("--pause", "-p")
        {
            Description = "Pause the container during the commit (default)", DefaultValueFactory = static _ => true,
        };
        Add(_pause);
        _noPause = Switch("--no-pause", "Do not pause the container during the commit");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CommitContainerRequest request = new()
        {
            Container = flags.GetRequiredValue(_container),
            Name = flags.GetValue(_image) ?? "",
            Author = flags.GetValue(_author) ?? "",
            Comment = flags.GetValue(_message) ?? "",
            Changes = { flags.GetValue(_changes) ?? [] },
            Pause = flags.GetValue(_pause) && !flags.GetValue(_noPause),
        };
        await Output.WriteLineAsync((await daemon.CallAsync(() => daemon.Builds.CommitContainerAsync(request, cancellationToken: ct))).Digest);
    }
}

using Cluster.Api.V1;

namespace Cluster.Cli.Images;

/// <summary><c>image rm</c>: removes images.</summary>
internal sealed class ImageRemoveCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Argument<string[]> _images;

    public ImageRemoveCommand(CliContext context)
        : base(context, "rm", "Remove images from this machine", "remove")
    {
        _force = Switch("--force", "Remove the image even if a container uses it (the container keeps running), and all tags of an id", "-f");
        _images = OneOrMore("IMAGE", "Image name or id prefix");
        NotBuilt("--no-prune", "--platform");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_images), async name =>
        {
            RemoveImageRequest request = new() { Reference = name, Force = flags.GetValue(_force) };
            RemoveImagesResponse response = await daemon.CallAsync(() => daemon.Images.RemoveImageAsync(request, daemon.Soon(ct)));
            foreach (string reference in response.References)
                await Output.WriteLineAsync(ImageText.IsId(reference) ? $"Deleted: {reference}" : $"Untagged: {reference}");
        }, ct);
}

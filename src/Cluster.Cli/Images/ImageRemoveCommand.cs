using Cluster.Api.V1;
using Cluster.Client.Images;

namespace Cluster.Cli.Images;

/// <summary><c>image rm</c>: removes images.</summary>
internal sealed class ImageRemoveCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Argument<string[]> _images;

    public ImageRemoveCommand(CliContext context)
        : base(context, "rm", "Remove images from this machine, or from the managers of a context", "remove")
    {
        _force = Switch("--force", "Remove the image even if a container uses it (the container keeps running), and all tags of an id", "-f");
        _images = OneOrMore("IMAGE", "Image name or id prefix");
        NotBuilt("--no-prune", "--platform");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        using ImageHosts hosts = await ImageHosts.OpenAsync(Context, daemon, ct);
        await ForEachAsync(flags.GetRequiredValue(_images), async name =>
        {
            RemoveImageRequest request = new() { Reference = name, Force = flags.GetValue(_force) };
            HashSet<string> printed = new(StringComparer.Ordinal);

            // The newest goes last, so that a failure never leaves the name to an older image.
            foreach (DaemonConnection host in hosts.HostsOf(name).Reverse())
            {
                RemoveImagesResponse response = await host.CallAsync(() => host.HostImages.RemoveImageAsync(request, host.Soon(ct)));
                foreach (string reference in response.References.Where(printed.Add))
                    await Output.WriteLineAsync(ImageText.IsId(reference) ? $"Deleted: {reference}" : $"Untagged: {reference}");
            }
        }, ct);
    }
}

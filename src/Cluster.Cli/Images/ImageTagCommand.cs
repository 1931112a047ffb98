using Cluster.Api.V1;
using Cluster.Client.Images;

namespace Cluster.Cli.Images;

/// <summary><c>image tag</c>: gives an image another name.</summary>
internal sealed class ImageTagCommand : CliCommand
{
    private readonly Argument<string> _image;
    private readonly Argument<string> _name;

    public ImageTagCommand(CliContext context)
        : base(context, "tag", "Give an image another name: cluster image tag lab/web:1 registry.example.org/web:1")
    {
        _image = One("IMAGE", "Source image");
        _name = One("NAME", "Additional name for the image");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        TagImageRequest request = new() { Reference = flags.GetRequiredValue(_image), Name = flags.GetRequiredValue(_name) };
        using ImageHosts hosts = await ImageHosts.OpenAsync(Context, daemon, ct);
        DaemonConnection host = hosts.HostOf(request.Reference);
        await host.CallAsync(() => host.HostImages.TagImageAsync(request, host.Soon(ct)));
    }
}

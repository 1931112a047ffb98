using Cluster.Api.V1;

namespace Cluster.Cli.Images;

/// <summary><c>image prune</c>: removes images that no container on this machine uses.</summary>
internal sealed class ImagePruneCommand : CliCommand
{
    private readonly Option<bool> _all;
    private readonly Option<string[]> _filter;
    private readonly Option<bool> _force;

    public ImagePruneCommand(CliContext context)
        : base(context, "prune", "Remove images that no container, service or revision needs, except those built or loaded here with a name")
    {
        _all = Switch("--all", "Also remove images that were built here, or loaded from archives", "-a");
        _force = Added(ConfirmationFlag.OfDocker());
        _filter = Texts("--filter", "Only images with " + ImageFilterFlag.Help);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool all = flags.GetValue(_all);
        PruneImagesRequest request = new() { All = all, Filter = ImageFilterFlag.Read(flags.GetValue(_filter), Context.Time) };
        string which = request.Filter.CalculateSize() > 0 ? "the images matching the filter"
            : all ? "all images" : "all images without a name, or from registries and other nodes";
        if (!flags.GetValue(_force))
            await Confirmation.AskAsync(Context, $"This removes {which} that no container, service or revision needs. Continue?", ct);
        RemoveImagesResponse response = await daemon.CallAsync(() => daemon.Images.PruneImagesAsync(request, daemon.Soon(ct)));
        if (response.References.Count > 0) await Output.WriteLineAsync("Deleted Images:");
        foreach (string reference in response.References) await Output.WriteLineAsync(reference);
    }
}

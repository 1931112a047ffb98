using Cluster.Api.V1;
using Cluster.Client.Images;
using Cluster.Model.Time;

namespace Cluster.Cli.Images;

/// <summary><c>image ls</c>: lists images.</summary>
internal sealed class ImageListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("Repository", "REPOSITORY"), new("Tag", "TAG"), new("ID", "IMAGE ID"), new("CreatedSince", "CREATED"), new("Size", "SIZE"),
            new("Digest", "DIGEST"), new("Reference", "REFERENCE"), new("CreatedAt", "CREATED AT"),
        ],
        "{{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}");

    private const string WithDigests = "table {{.Repository}}\t{{.Tag}}\t{{.Digest}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}";

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;
    private readonly Option<bool> _noTrunc;
    private readonly Option<bool> _digests;
    private readonly Option<string[]> _filter;

    public ImageListCommand(CliContext context)
        : base(context, "ls", "List the images on this machine, or on the managers of a context", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids");
        _digests = Switch("--digests", "Show digests");
        _filter = Texts(
            "--filter", "reference=PATTERN, such as reference=lab/*:1, dangling=true for those without a tag, before=IMAGE, since=IMAGE, "
                + ImageFilterFlag.Help, "-f");
        NotBuilt("--tree");
        NotNeededSince("intermediate images are not kept", "--all", "-a");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListImagesRequest request =
            new() { Filter = ImageFilterFlag.Read(flags.GetValue(_filter), Context.Time, "reference", "dangling", "before", "since") };
        using ImageHosts hosts = await ImageHosts.OpenAsync(Context, daemon, ct);
        IEnumerable<Image> images = await hosts.ListAsync(request, ct);
        bool noTrunc = flags.GetValue(_noTrunc);
        IEnumerable<JsonObject> rows = images.OrderBy(image => image.Reference, StringComparer.Ordinal).Select(image => Row(image, noTrunc));
        bool isQuiet = flags.GetValue(_quiet);
        string? format = flags.GetValue(_format) ?? (flags.GetValue(_digests) && !isQuiet ? WithDigests : null);
        await Format.WriteAsync(Output, format, isQuiet, rows);
    }

    private JsonObject Row(Image image, bool noTrunc)
    {
        ImageReference? reference = ImageReference.Parse(image.Reference) is { IsOk: true } parsed ? parsed.Value : null;
        const string none = "<none>";
        ClusterTime created = new(image.CreatedAtTicks);
        return new JsonObject
        {
            ["Repository"] = ImageText.IsId(image.Reference) ? none : reference?.FamiliarName ?? image.Reference,
            ["Tag"] = reference is { IsName: true } ? reference.Tag : none,
            ["ID"] = noTrunc ? image.Digest : ImageId.Short(image.Digest),
            ["CreatedSince"] = HumanText.Ago(created, Context.Time),
            ["Size"] = HumanText.DecimalSize(image.SizeBytes),
            ["Digest"] = image.Digest,
            ["Reference"] = image.Reference,
            ["CreatedAt"] = HumanText.Rfc3339(created),
        };
    }
}

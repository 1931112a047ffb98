using Cluster.Api.V1;

namespace Cluster.Cli.Registries;

/// <summary><c>registry ls</c>: lists the cluster's registries.</summary>
internal sealed class RegistryListCommand : CliCommand
{
    private const string Columns = "{{.Name}}\t{{.User}}\t{{.Certificates}}\t{{.Mirrors}}";

    private static readonly ListFormat Format = new(
        [
            new("ID", "REGISTRY"), new("Name", "REGISTRY"), new("User", "USER"), new("Certificates", "CERTIFICATES"),
            new("Mirrors", "MIRRORS"), new("Insecure", "INSECURE"),
        ],
        Columns);

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public RegistryListCommand(CliContext context)
        : base(context, "ls", "List the registries that the cluster has a login or certificates for; passwords are not shown", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.User}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListRegistriesResponse response =
            await daemon.CallAsync(() => daemon.Control.ListRegistriesAsync(new ListRegistriesRequest(), daemon.Soon(ct)));

        // The column appears only where it says something, so the usual table stays as scripts know it.
        string? format = flags.GetValue(_format);
        if (format is null or "table" && !flags.GetValue(_quiet)
            && response.Registries.Any(static registry => registry.Insecure))
            format = $"table {Columns}\t{{{{.Insecure}}}}";
        await Format.WriteAsync(
            Output, format, flags.GetValue(_quiet), response.Registries.Select(registry => new JsonObject
        {
            ["ID"] = registry.Name,
            ["Name"] = registry.Name,
            ["User"] = registry.User,
            ["Certificates"] = registry.Roots.Split("-----BEGIN CERTIFICATE-----").Length - 1,
            ["Mirrors"] = string.Join(',', registry.Mirrors),
            ["Insecure"] = registry.Insecure,
        }));
    }
}

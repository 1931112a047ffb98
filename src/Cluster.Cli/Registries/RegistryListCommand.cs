using Cluster.Api.V1;

namespace Cluster.Cli.Registries;

/// <summary><c>registry ls</c>: lists the cluster's registries.</summary>
internal sealed class RegistryListCommand : CliCommand
{
    private const string Columns = "{{.Name}}\t{{.User}}\t{{.Certificates}}\t{{.Mirrors}}";

    private static readonly ListFormat Format = new(
        [
            new("ID", "REGISTRY"), new("Name", "REGISTRY"), new("User", "USER"), new("Certificates", "CERTIFICATES"),
            new("Mirrors", "MIRRORS"), new("Insecure", "INSECURE"), new("CredentialHelper", "CREDENTIAL HELPER"), new("Service", "SERVICE"),
        ],
        Columns);

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public RegistryListCommand(CliContext context)
        : base(context, "ls", "List the cluster's registry logins and settings; passwords are not shown", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.User}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListRegistriesResponse response =
            await daemon.CallAsync(() => daemon.Control.ListRegistriesAsync(new ListRegistriesRequest(), daemon.Soon(ct)));

        IEnumerable<JsonObject> rows = response.Registries.SelectMany(RowsOf);
        string? format = flags.GetValue(_format);
        if (flags.GetValue(_quiet))
            rows = rows.DistinctBy(static row => (string?)row["ID"]);
        else if (format is null or "table")
            format = TableFor(response.Registries);
        await Format.WriteAsync(Output, format, flags.GetValue(_quiet), rows);
    }

    /// <summary>Returns the names that <c>registry logout</c> accepts.</summary>
    public static IEnumerable<string> NamesOf(Registry registry) => RowsOf(registry).Select(static row => (string)row["ID"]!).Distinct();

    /// <summary>A column appears only where it says something, so the usual table stays as scripts know it.</summary>
    private static string TableFor(IReadOnlyList<Registry> registries)
    {
        RegistryLogin[] logins = [.. registries.SelectMany(static registry => registry.Logins)];
        string table = "table " + Columns;
        if (registries.Any(static registry => registry.Insecure)) table += "\t{{.Insecure}}";
        if (logins.Any(static login => login.CredentialHelper.Length > 0)) table += "\t{{.CredentialHelper}}";
        if (logins.Any(static login => login.Service.Length > 0)) table += "\t{{.Service}}";
        return table;
    }

    /// <summary>
    /// Returns a row for each login, and one for the registry's settings if it has no login of its own. Longer paths come first,
    /// because logging out of a path also removes the logins of services below it.
    /// </summary>
    private static IEnumerable<JsonObject> RowsOf(Registry registry)
    {
        List<RegistryLogin> logins = [.. registry.Logins];
        bool hasOwnRow = !(registry.ToModel() with { Logins = [] }).IsEmpty();
        if (hasOwnRow && logins.TrueForAll(static login => login.Repository.Length > 0)) logins.Add(new RegistryLogin { User = registry.User });
        return logins.OrderByDescending(static login => login.Repository.Split('/', StringSplitOptions.RemoveEmptyEntries).Length)
            .ThenBy(static login => login.Repository, StringComparer.Ordinal).ThenBy(static login => login.Service, StringComparer.Ordinal)
            .Select(login => RowOf(registry, login));
    }

    private static JsonObject RowOf(Registry registry, RegistryLogin login)
    {
        string name = new RepositoryPrefix(registry.Name, login.Repository).ToString();
        return new JsonObject
        {
            ["ID"] = name,
            ["Name"] = name,
            ["User"] = login.User,
            ["Certificates"] = registry.Roots.Split("-----BEGIN CERTIFICATE-----").Length - 1,
            ["Mirrors"] = string.Join(',', registry.Mirrors),
            ["Insecure"] = registry.Insecure,
            ["CredentialHelper"] = login.CredentialHelper,
            ["Service"] = login.Service,
        };
    }
}

namespace Cluster.Cli.Contexts;

/// <summary><c>context create</c>: stores an identity under a name.</summary>
internal sealed class ContextCreateCommand : CliCommand
{
    private readonly Option<string> _identity;
    private readonly Option<string> _host;
    private readonly Argument<string> _name;

    public ContextCreateCommand(CliContext context)
        : base(context, "create", "Create a context: a named connection to a cluster")
    {
        _identity = Text("--identity", "Identity file written by 'cluster cert issue'");
        _identity.Required = true;
        _host = Text("--host", "Manager addresses, host:port, comma-separated (default: those in the file)");
        _name = One("NAME", "Context name");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        IdentityBundle bundle = IdentityBundle.Read(flags.GetRequiredValue(_identity));
        if (flags.GetValue(_host) is { } hosts) bundle = bundle with { Managers = ConnectionChoice.ParseHosts(hosts) };
        string name = flags.GetRequiredValue(_name);
        await new ContextStore(Context.Environment).CreateAsync(name, bundle);
        await Output.WriteLineAsync(name);
    }
}

/// <summary><c>context use</c>: selects the context for later commands.</summary>
internal sealed class ContextUseCommand : CliCommand
{
    private readonly Argument<string> _name;

    public ContextUseCommand(CliContext context)
        : base(context, "use", "Set the current context; 'default' is the daemon of this machine") =>
        _name = One("CONTEXT", "Context name");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        new ContextStore(Context.Environment).Use(name);
        await Output.WriteLineAsync(name);
    }
}

/// <summary><c>context ls</c>: lists the contexts.</summary>
internal sealed class ContextListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [new("ID", "NAME"), new("Name", "NAME"), new("Managers", "MANAGERS"), new("Current", "CURRENT")], "{{.Name}}\t{{.Managers}}");

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public ContextListCommand(CliContext context)
        : base(context, "ls", "List contexts; * marks the current one", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Managers}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ContextStore store = new(Context.Environment);
        string current = store.Current, format = flags.GetValue(_format) ?? "";
        bool isTable = ListFormat.IsTable(format);
        IEnumerable<JsonObject> rows = store.List().Select(name => Row(name, string.Join(",", store.Load(name).Managers)))
            .Prepend(Row(ContextStore.Default, "the daemon of this machine"));
        await Format.WriteAsync(Output, format, flags.GetValue(_quiet), rows);

        JsonObject Row(string name, string managers) => new()
        {
            ["ID"] = name,
            ["Name"] = isTable && name == current ? $"{name} *" : name,
            ["Managers"] = managers,
            ["Current"] = name == current,
        };
    }
}

/// <summary><c>context rm</c>: removes contexts.</summary>
internal sealed class ContextRemoveCommand : CliCommand
{
    private readonly Argument<string[]> _names;

    public ContextRemoveCommand(CliContext context)
        : base(context, "rm", "Delete contexts and their keys", "remove") => _names = OneOrMore("CONTEXT", "Context name");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await ForEachAsync(flags.GetRequiredValue(_names), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            new ContextStore(Context.Environment).Remove(name);
            await Output.WriteLineAsync(name);
        }
    }
}

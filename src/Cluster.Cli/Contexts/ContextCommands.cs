using Cluster.Cli.Ssh;
using Cluster.Client.Contexts;
using Cluster.Client.Ssh;

namespace Cluster.Cli.Contexts;

/// <summary><c>context create</c>: stores an identity or SSH addresses under a name.</summary>
internal sealed class ContextCreateCommand : CliCommand
{
    private readonly Option<string> _identity;
    private readonly Option<string> _host;
    private readonly Argument<string> _name;
    private readonly Argument<string[]> _addresses;

    public ContextCreateCommand(CliContext context)
        : base(context, "create", "Create a context: a named connection to a cluster")
    {
        _identity = Text("--identity", "Identity file written by 'cluster cert issue'");
        _host = Text("--host", "Manager addresses, host:port, comma-separated (default: those in the file)");
        _name = One("NAME", "Context name");
        _addresses = Added(SshFlags.CreateAddresses("Instead of --identity: the nodes to reach through SSH, at least one of them a manager"));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        ContextStore contexts = new(Context.Environment);
        SshAddress[] addresses = SshAddress.ParseAll(flags.GetValue(_addresses) ?? []);
        if (addresses.Length == 0)
        {
            await contexts.CreateAsync(name, ReadIdentity(flags));
        }
        else
        {
            if ((flags.GetValue(_identity) ?? flags.GetValue(_host)) is not null)
                throw new CliException("SSH addresses cannot be combined with --identity or --host");
            contexts.RequireUnused(name);
            await contexts.SaveAsync(name, await SshContextCreation.DiscoverAsync(Context, addresses, ct));
        }

        await Output.WriteLineAsync(name);
    }

    private IdentityBundle ReadIdentity(ParseResult flags)
    {
        string path = flags.GetValue(_identity) ?? throw new CliException($"give --identity FILE, or the addresses of nodes as {SshAddress.Form}");
        IdentityBundle bundle = IdentityBundle.Read(path);
        return flags.GetValue(_host) is { } hosts ? bundle with { Managers = ConnectionChoice.ParseHosts(hosts) } : bundle;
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
        await ConnectionChoice.WarnIfOverriddenAsync(Context);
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
        IEnumerable<JsonObject> rows = store.List().Select(name => Row(name, ManagersOf(name)))
            .Prepend(Row(ContextStore.Default, "the daemon of this machine"));
        await Format.WriteAsync(Output, format, flags.GetValue(_quiet), rows);
        await ConnectionChoice.WarnIfOverriddenAsync(Context);

        string ManagersOf(string name) =>
            store.FindSsh(name) is { } ssh ? string.Join(",", ssh.Managers) : string.Join(",", store.Load(name).Managers);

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

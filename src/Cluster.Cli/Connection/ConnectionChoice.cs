using Cluster.Client.Contexts;
using Cluster.Client.Ssh;
using Cluster.Dashboard.Volumes;
using Cluster.Rpc;

namespace Cluster.Cli.Connection;

/// <summary>
/// Selects the endpoint that a command talks to: the local daemon, or a remote manager with a user certificate.
/// </summary>
internal static class ConnectionChoice
{
    public const string ContextVariable = "CLUSTER_CONTEXT";

    private const string Socket = "--socket", Context = "--context", Identity = "--identity", Host = "--host";

    /// <summary>Returns the flags that all commands have. A flag keeps its command tree alive, so each tree gets its own.</summary>
    public static Option[] CreateFlags() =>
    [
        Flag(Socket, $"Unix socket of the daemon (default: ${CliContext.SocketVariable}, or {CliContext.DefaultSocket})"),
        Flag(Context, $"Context to use (default: ${ContextVariable}, then the one set by 'cluster context use', then this machine's daemon)"),
        Flag(Identity, "Identity file from 'cluster cert issue', to use instead of a context"),
        Flag(Host, "Manager addresses, HOST:PORT,HOST:PORT or ssh://HOST,ssh://HOST (default: those in the identity or context)", "-H"),
    ];

    public static DaemonConnection Open(ParseResult flags, CliContext context)
    {
        string? socket = NotEmpty(ValueOf(flags, Socket)) ?? NotEmpty(context.Environment(CliContext.SocketVariable));
        string? name = ValueOf(flags, Context);
        string? identity = ValueOf(flags, Identity);
        if (new[] { ValueOf(flags, Socket), name, identity }.Count(way => way is not null) > 1)
            throw new CliException("give one of --socket, --context and --identity");
        if (name == DelegatedContext.Name) return OpenDelegated(context);
        if (ValueOf(flags, Host) is { } sshHosts && SshAddress.HasScheme(sshHosts)) return OpenSshHosts(flags, context, sshHosts);
        IReadOnlyList<string>? hosts = ValueOf(flags, Host) is { } host ? ParseHosts(host) : null;
        if (identity is not null) return new DaemonConnection(context, identity, () => At(IdentityBundle.Read(identity), hosts));

        // Flags take precedence over the environment, and a socket over the current context.
        ContextStore contexts = new(context.Environment);
        name ??= NotEmpty(ValueOf(flags, Socket)) is not null ? ContextStore.Default : NameOfDefault(context, contexts);
        if (name == ContextStore.Default && hosts is not null)
            throw new CliException("--host needs an identity: give --identity FILE too ('cluster cert issue' creates one), or a context");
        if (name == ContextStore.Default) return new DaemonConnection(context, socket ?? CliContext.DefaultSocket);
        if (hosts is not null) return new DaemonConnection(context, name, () => At(contexts.Load(name), hosts));
        if (contexts.IsSsh(name))
        {
            return new DaemonConnection(context, name, () => contexts.FindSsh(name)!.StartingWith(contexts.BuildManagerOf(name)))
            {
                StoreManager = manager => contexts.SetBuildManager(name, manager),
            };
        }

        // Builds stay on one manager while it is up, because it has their files and steps.
        return new DaemonConnection(context, name, () => StartingWith(contexts.Load(name), contexts.BuildManagerOf(name)))
        {
            StoreManager = manager => contexts.SetBuildManager(name, manager),
        };
    }

    /// <summary>Warns if a variable keeps commands without connection flags from using the current context.</summary>
    public static async Task WarnIfOverriddenAsync(CliContext context)
    {
        ContextStore contexts = new(context.Environment);
        string current = contexts.Current;
        if (NameOfDefault(context, contexts) == current) return;
        string variable = NotEmpty(context.Environment(CliContext.SocketVariable)) is null ? ContextVariable : CliContext.SocketVariable;
        await context.Error.WriteLineAsync(
            $"warning: {variable}={context.Environment(variable)} overrides the current context, {current}: "
                + $"unset {variable}, or give --context {current} to each command");
    }

    /// <summary>Returns the connection flags that were given, for a command that runs other commands.</summary>
    public static IEnumerable<string> Repeat(ParseResult flags) => new[] { Socket, Context, Identity, Host }.SelectMany(
        name => ValueOf(flags, name) is { } value ? (string[])[name, value] : []);

    /// <summary>Returns the value of <c>--context</c>, or null.</summary>
    public static string? ContextNamedIn(ParseResult flags) => ValueOf(flags, Context);

    /// <summary>Returns the context of commands without connection flags.</summary>
    private static string NameOfDefault(CliContext context, ContextStore contexts) =>
        NotEmpty(context.Environment(CliContext.SocketVariable)) is not null
            ? ContextStore.Default
            : NotEmpty(context.Environment(ContextVariable)) ?? contexts.Current;

    private static DaemonConnection OpenDelegated(CliContext context)
    {
        if (context.Environment(DelegatedContext.HeaderVariable)?.Split(':', 2) is not [var header, var user]
            || context.Environment(DelegatedContext.SocketVariable) is not { } socket)
            throw new CliException($"--context {DelegatedContext.Name} is only for commands that the dashboard runs");
        RpcChannelOptions options = new() { Address = RpcAddress.Unix(socket), DefaultMetadata = new() { { header, user } } };
        return DaemonConnection.OnBehalf(context, () => new RpcChannel(options));
    }

    private static DaemonConnection OpenSshHosts(ParseResult flags, CliContext context, string hosts)
    {
        if ((ValueOf(flags, Identity) ?? ValueOf(flags, Socket)) is not null)
            throw new CliException("--host ssh://… uses the login of ssh, and cannot be combined with --identity or --socket");
        string? name = ValueOf(flags, Context);
        string clusterId = name is null ? "" : new ContextStore(context.Environment).FindSsh(name)?.ClusterId
            ?? throw new CliException($"--host ssh://… cannot be combined with --context {name}, which is not an SSH context");
        SshContext given = SshContext.Of(clusterId, SshAddress.ParseAll(hosts.Split(',')));
        return new DaemonConnection(context, name ?? hosts, () => given);
    }

    private static Option<string> Flag(string name, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, Recursive = true };

    /// <summary>Asks the root, because a command may have another flag of the same name.</summary>
    private static string? ValueOf(ParseResult flags, string name) =>
        flags.GetValue((Option<string>)flags.RootCommandResult.Command.Options.First(flag => flag.Name == name));

    /// <summary>An empty value counts as unset, as in <c>CLUSTER_SOCKET= cluster</c>.</summary>
    private static string? NotEmpty(string? text) => text is { Length: > 0 } ? text : null;

    private static IdentityBundle At(IdentityBundle identity, IReadOnlyList<string>? hosts) =>
        hosts is null ? identity : identity with { Managers = hosts };

    private static IdentityBundle StartingWith(IdentityBundle identity, string? first) =>
        At(identity, [.. identity.Managers.OrderBy(manager => RpcAddress.Parse(manager).ToString() != first)]);

    public static IReadOnlyList<string> ParseHosts(string text)
    {
        List<string> hosts = [];
        foreach (string part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            string host = ManagerAddress.WithPort(part);
            try
            {
                RpcAddress.Parse(host);
            }
            catch (FormatException)
            {
                throw new CliException($"--host: '{part}' is not host:port");
            }

            hosts.Add(host);
        }

        return hosts.Count > 0 ? hosts : throw new CliException("--host: an address is required");
    }
}

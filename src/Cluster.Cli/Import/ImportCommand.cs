using Cluster.Cli.Ssh;
using Cluster.Client.Ssh;
using Cluster.Import;
using Cluster.Import.Progress;
using Cluster.Import.Source;

namespace Cluster.Cli.Import;

/// <summary><c>import</c>: moves running stacks with their data from a Swarm or a Compose host into the cluster.</summary>
internal sealed class ImportCommand : CliCommand
{
    private readonly ImportReport _report = new();
    private readonly Argument<string> _source;
    private readonly Argument<string[]> _stacks = new("STACK")
    {
        Description = "Stacks, Compose projects, or services outside a stack (default: all)",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _yes;
    private readonly Option<bool> _undo;
    private readonly Option<bool> _force;
    private readonly Option<string[]> _map;
    private readonly Option<string[]> _ssh;
    private readonly Option<string[]> _acceptBind;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<string> _sudoPasswordFile = SshFlags.CreateSudoPassword();

    public ImportCommand(CliContext context)
        : base(context, "import", "Move running stacks with their data from Docker Swarm or Compose into this cluster")
    {
        CleansUp = true;
        _source = One("SOURCE", $"A manager of the Swarm, or a Compose host, as {SshAddress.Form}");
        Added(_stacks);
        _dryRun = Switch("--dry-run", "Run the checks and print the plan, but change nothing");
        _yes = Switch("--yes", "Do not ask for confirmation", "-y");
        _undo = Switch("--undo", "Remove the imported services, keep their volumes, and start the old ones again");
        _force = Switch(
            "--force",
            "With --undo: start the old services even if the new ones cannot be stopped, or their files not returned"
        );
        _map = Texts("--map", "OLD=NEW: give the volumes and labels of node OLD to node NEW; can be repeated");
        _ssh = Texts(
            "--ssh",
            "NODE=ADDRESS: the SSH address of a Swarm node (default: its Swarm address); can be repeated"
        );
        _acceptBind = Texts(
            "--accept-bind",
            "A path of bind mounts that you have provided on the new nodes, and that is not copied; can be repeated"
        );
        _timeout.Description = "Maximum time to wait for an image, or for services to stop or start (default: 10m)";
        Add(_timeout);
        Add(_sudoPasswordFile);
        FormatsResult("{{json .Steps}}", () => ImportJson.Of(_report));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ImportOptions options = ReadOptions(flags);
        Validate(options);
        await using SshHosts ssh = new(
            Context,
            await SudoPassword.ReadAsync(Context, flags.GetValue(_sudoPasswordFile), ct)
        );
        using SourceHosts hosts = await SourceHosts.ConnectAsync(ssh, options, ct);
        await JournalMarker.CheckAsync(hosts.Main, ct);
        using ImportJournal journal = new(hosts.Main.Shell, $"{hosts.Main.RootDirectory}/cluster-import");
        if (!options.IsDryRun)
        {
            await journal.LockAsync(ct);
        }

        await journal.ReadAsync(ct);
        await new Importer(new ImportSession(Context, options, daemon, hosts, journal) { Report = _report }).RunAsync(
            ct
        );
    }

    private ImportOptions ReadOptions(ParseResult flags) =>
        new(SshAddress.Parse(flags.GetRequiredValue(_source)), flags.GetValue(_stacks) ?? [])
        {
            IsDryRun = flags.GetValue(_dryRun),
            IsConfirmed = flags.GetValue(_yes),
            IsUndo = flags.GetValue(_undo),
            IsForced = flags.GetValue(_force),
            Successors = ReadPairs(flags, _map, "OLD=NEW"),
            Addresses = ReadPairs(flags, _ssh, $"NODE={SshAddress.Form}")
                .ToDictionary(static pair => pair.Key, static pair => SshAddress.Parse(pair.Value)),
            AcceptedBinds = flags.GetValue(_acceptBind) ?? [],
            Timeout = flags.GetValue(_timeout) ?? Polling.DefaultTimeout,
        };

    private static void Validate(ImportOptions options)
    {
        if (options.Timeout <= TimeSpan.Zero)
        {
            throw new CliException("--timeout must be greater than zero");
        }

        if (options is { IsForced: true, IsUndo: false })
        {
            throw new CliException("--force needs --undo: use --yes to skip the prompt");
        }

        if (options.AcceptedBinds.FirstOrDefault(static path => !path.StartsWith('/')) is { } relative)
        {
            throw new CliException($"--accept-bind: '{relative}' is not an absolute path");
        }

        if (options.Stacks.FirstOrDefault(static name => name.StartsWith('-')) is { } flag)
        {
            throw new CliException($"unknown flag '{flag}'; see 'cluster import --help'");
        }
    }

    private static Dictionary<string, string> ReadPairs(ParseResult flags, Option<string[]> flag, string form)
    {
        Dictionary<string, string> pairs = [];
        foreach (string text in flags.GetValue(flag) ?? [])
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } node, { Length: > 0 } value])
            {
                throw new CliException($"{flag.Name}: '{text}' is not of the form {form}");
            }

            if (!pairs.TryAdd(node, value))
            {
                throw new CliException($"{flag.Name}: {node} is given twice");
            }
        }

        return pairs;
    }
}

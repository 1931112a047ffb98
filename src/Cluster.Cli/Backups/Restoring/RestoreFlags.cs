using Cluster.Api.V1;
using Cluster.Backups.Restoring;
using Cluster.Backups.Volumes;

namespace Cluster.Cli.Backups.Restoring;

/// <summary>The flags of <c>backup restore --from</c>.</summary>
internal sealed class RestoreFlags
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(10);

    private readonly CredentialFlags _credentials = new();

    private readonly Option<string> _from = new("--from")
    {
        Description = "Repository of 'cluster backup schedule', instead of FILE: also restores volumes and images",
    };

    private readonly Option<string> _backup = new("--backup")
    {
        Description = "Backup id from 'cluster backup ls' (default: the newest complete backup)",
    };

    private readonly Option<int?> _nodes = new("--nodes")
    {
        Description = "Print the join command, and wait until the cluster has this many nodes (default: 1)",
    };

    private readonly Option<string[]> _map = new("--map")
    {
        Description = "OLD=NEW: give the volumes and labels of node OLD to node NEW, and wait for it; can be repeated",
    };

    private readonly Option<string[]> _skip = new("--skip-volume")
    {
        Description = "Do not restore this volume; can be repeated",
    };

    private readonly Option<string> _timeout = new("--timeout")
    {
        Description = "Maximum time to wait for the services once their data is there (default: 10m)",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Check the backup and show what would be restored where, but change nothing",
    };

    private readonly Option<bool> _stateOnly = new("--state-only")
    {
        Description = "Restore only the state and the images, for workers that have survived with their volumes",
    };

    private readonly Option<bool> _noBackups = new("--no-backups")
    {
        Description =
            "Remove the restored backup schedules and drills, so that a rehearsal never writes to the repository",
    };

    public IEnumerable<Option> Options => [_from, .. _credentials.Options, _backup, _dryRun, _stateOnly, .. OfNewNodes];

    private Option[] OfNewNodes => [_nodes, _map, _skip, _timeout, _noBackups];

    /// <summary>Returns null if no repository is named.</summary>
    public async Task<RestoreOptions?> ReadAsync(
        CliContext context,
        ParseResult flags,
        RestoreRequest node,
        CancellationToken ct
    )
    {
        if (S3Address.WithoutLogin(flags.GetValue(_from)) is not { } address)
        {
            return FindGiven(flags, Options) is { } idle
                ? throw new CliException($"{idle.Name} requires --from")
                : null;
        }

        if (flags.GetValue(_stateOnly) && FindGiven(flags, OfNewNodes) is { } needless)
        {
            throw new CliException($"{needless.Name} cannot be used with {_stateOnly.Name}");
        }

        if (flags.GetValue(_nodes) is < 1 and var count)
        {
            throw new CliException($"{_nodes.Name} {count}: must be at least 1, since this machine counts");
        }

        return new RestoreOptions
        {
            Address = address,
            Node = node,
            Backup = flags.GetValue(_backup),
            Nodes = flags.GetValue(_nodes) ?? 1,
            Map = ReadMap(flags),
            SkippedVolumes = flags.GetValue(_skip) ?? [],
            Timeout = flags.GetValue(_timeout) is { } text
                ? GoDuration.Parse(text).OrFail(_timeout.Name)
                : DefaultTimeout,
            IsDryRun = flags.GetValue(_dryRun),
            IsStateOnly = flags.GetValue(_stateOnly),
            RemovesSchedules = flags.GetValue(_noBackups),
            Credentials = await _credentials.ReadAllAsync(context, flags, address, ct),
        };
    }

    private static Option? FindGiven(ParseResult flags, IEnumerable<Option> options) =>
        options.FirstOrDefault(option => flags.GetResult(option) is { Implicit: false });

    private Dictionary<string, string> ReadMap(ParseResult flags)
    {
        Dictionary<string, string> map = [];
        foreach (string pair in flags.GetValue(_map) ?? [])
        {
            if (pair.Split('=') is not [{ Length: > 0 } old, { Length: > 0 } successor])
            {
                throw new CliException($"{_map.Name} {pair}: expected the names of two nodes, OLD=NEW");
            }

            if (!map.TryAdd(old, successor))
            {
                throw new CliException($"{_map.Name} names {old} twice: each old node has one successor");
            }
        }

        return map;
    }
}

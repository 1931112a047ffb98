using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups;

/// <summary><c>backup ls</c>: lists the cluster backups in a repository, oldest first.</summary>
internal sealed class BackupListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "BACKUP"),
            new("Age", "TAKEN"),
            new("TakenAt", "TAKEN AT"),
            new("Status", "STATUS"),
            new("Volumes", "VOLUMES"),
            new("Size", "VOLUME SIZE"),
            new("Cluster", "CLUSTER"),
        ],
        "{{.ID}}\t{{.Age}}\t{{.TakenAt}}\t{{.Status}}\t{{.Volumes}}\t{{.Size}}\t{{.Cluster}}"
    );

    private readonly Option<string> _from;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;
    private readonly CredentialFlags _credentials = new();

    public BackupListCommand(CliContext context)
        : base(context, "ls", "List the cluster backups in a repository, and whether each is complete", "list")
    {
        CleansUp = true;
        _from = Text(
            "--from",
            "Repository to read: on this machine, or with secrets on a manager (default: that of the schedule)"
        );
        foreach (Option option in _credentials.Options)
        {
            Add(option);
        }

        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.ID}} {{.Status}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        BackupCatalog catalog = S3Address.WithoutLogin(flags.GetValue(_from)) switch
        {
            null => await ReadScheduledAsync(flags, daemon, ct),
            { } address when _credentials.FindSecret(flags) is null => await ReadHereAsync(flags, address, ct),
            { } address => await ReadWithSecretsAsync(flags, daemon, address, ct),
        };
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), catalog.Backups.Select(Row));
    }

    private async Task<BackupCatalog> ReadHereAsync(ParseResult flags, string address, CancellationToken ct)
    {
        Dictionary<Credential, byte[]> credentials = await _credentials.ReadAllAsync(Context, flags, address, ct);
        using LocalRepository repository = new(Context, address, address, credentials);
        return await repository.OpenAsync(ct);
    }

    /// <summary>Only a job can read secrets.</summary>
    private async Task<BackupCatalog> ReadWithSecretsAsync(
        ParseResult flags,
        DaemonConnection daemon,
        string address,
        CancellationToken ct
    )
    {
        BackupCatalog? catalog = null;
        CredentialSecrets secrets = new(daemon);
        await secrets.UseAsync(ListAsync, Context.Error);
        return catalog!;

        async Task ListAsync()
        {
            Dictionary<Credential, string> names = await _credentials.StoreGivenAsync(
                Context,
                flags,
                address,
                secrets,
                ct
            );
            catalog = await ReadOnManagerAsync(daemon, Context, Credential.RepositoryOf(address, names), ct);
        }
    }

    private async Task<BackupCatalog> ReadScheduledAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CancellationToken ct
    )
    {
        if (_credentials.Options.FirstOrDefault(option => flags.GetResult(option) is not null) is { } given)
        {
            throw new CliException($"{given.Name} requires --from");
        }

        return await ReadScheduledAsync(daemon, Context, ct);
    }

    /// <summary>Lists the repository of the schedule through a job, so it works from any machine.</summary>
    public static async Task<BackupCatalog> ReadScheduledAsync(
        DaemonConnection daemon,
        CliContext context,
        CancellationToken ct
    )
    {
        ServiceRecord job = await BackupSchedule.RequireJobAsync(daemon, ct);
        return await ReadOnManagerAsync(daemon, context, BackupRepository.Of(job.Spec), ct);
    }

    private static async Task<BackupCatalog> ReadOnManagerAsync(
        DaemonConnection daemon,
        CliContext context,
        BackupRepository repository,
        CancellationToken ct
    )
    {
        NodeRecord? manager = (await daemon.ListNodesAsync(ct))
            .Select(static node => node.ToModel())
            .FirstOrDefault(static node => node.Manager is not null && BackupSchedule.FindObstacle(node) is null);
        RepositoryClient client = new(daemon, context, repository);
        return new BackupCatalog(await client.ListAsync(volume: null, manager?.Id.ToString(), ct));
    }

    private JsonObject Row(ClusterBackup backup)
    {
        VolumeBackup[] volumes = [.. backup.Snapshots.Where(static snapshot => snapshot.IsOfVolume)];
        return new JsonObject
        {
            ["ID"] = backup.Id,
            ["Age"] = HumanText.Ago(backup.State.Time, Context.Time),
            ["TakenAt"] = HumanText.Rfc3339(backup.State.Time),
            ["Status"] = backup.Status,
            ["Volumes"] = volumes.Length,
            ["Size"] = HumanText.DecimalSize(volumes.Sum(static volume => volume.About.SizeBytes ?? 0)),
            ["Cluster"] = HumanText.ShortId(backup.ClusterId),
        };
    }
}

using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Volumes.Backups;

/// <summary><c>volume backup ls</c>: lists the backups of a volume, oldest first.</summary>
internal sealed class VolumeBackupListCommand : VolumeBackupCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "BACKUP"),
            new("Volume", "VOLUME"),
            new("Age", "TAKEN"),
            new("TakenAt", "TAKEN AT"),
            new("Size", "SIZE"),
            new("VolumeID", "VOLUME ID"),
        ],
        "{{.ID}}\t{{.Volume}}\t{{.Age}}\t{{.TakenAt}}\t{{.Size}}\t{{.VolumeID}}"
    );

    private readonly Argument<string?> _volume;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public VolumeBackupListCommand(CliContext context)
        : base(context, "ls", "List the backups in a repository", "--from", "list")
    {
        _volume = Optional("VOLUME", "Show only the backups of this volume");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.ID}} {{.TakenAt}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CredentialSecrets secrets,
        CancellationToken ct
    )
    {
        string? volume = flags.GetValue(_volume);
        if (volume is null && Repository.AddressOf(flags) is null)
        {
            throw new CliException("name a volume, or a repository with --from");
        }

        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, secrets, volume ?? "", ct);
        VolumeNode? node = await FindRepositoryNodeAsync(flags, daemon, repository, volume ?? "", ct);
        RepositoryClient client = new(daemon, Context, repository);
        IReadOnlyList<VolumeBackup> backups = await client.ListAsync(volume, node?.Found.NodeId, ct);
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), backups.Select(Row));
    }

    private JsonObject Row(VolumeBackup backup) =>
        new()
        {
            ["ID"] = backup.ShortId,
            ["Volume"] = backup.Volume,
            ["Age"] = HumanText.Ago(backup.Time, Context.Time),
            ["TakenAt"] = HumanText.Rfc3339(backup.Time),
            ["Size"] = backup.About.SizeBytes is { } size ? HumanText.DecimalSize(size) : "",
            ["VolumeID"] = backup.About.Identity.IdText,
        };
}

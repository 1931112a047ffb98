using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Cli.Services.Flags;
using Cluster.Client.Services;
using Cluster.Client.Volumes;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Cli.Volumes.Backups;

/// <summary><c>volume backup create</c>: backs up a volume once, or creates a job that does so on a schedule.</summary>
internal sealed class VolumeBackupCreateCommand : VolumeBackupCommand
{
    private readonly Argument<string> _volume;
    private readonly Option<string> _name;
    private readonly BackupRunFlags _run = new("With any --keep flag, backups that match none of them are deleted");
    private readonly ScheduleFlags _schedule = new(isUpdate: false);

    public VolumeBackupCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Back up a snapshot of a volume with restic, now or on a schedule: cluster volume backup create "
                + "--to /backups --password-secret backup-password --schedule @daily --keep-daily 7 db",
            "--to"
        )
    {
        _volume = One("VOLUME", "Volume name");
        _name = Text(
            "--name",
            "Name of the scheduled job (default: backup-VOLUME); that of a team gets the prefix STACK_"
        );
        foreach (Option option in _schedule.Options.Concat(_run.Options))
        {
            Add(option);
        }
    }

    protected override bool ReadsBackups => false;

    protected override async Task RunAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CredentialSecrets secrets,
        CancellationToken ct
    )
    {
        string volume = flags.GetRequiredValue(_volume);
        BackupSettings settings = new()
        {
            Keep = _run.ReadKeep(flags)?.ToResticOptions() ?? [],
            Timeout = _run.ReadTimeout(flags) ?? BackupJobs.DefaultTimeout,
        };
        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, secrets, volume, ct);
        string name = flags.GetValue(_name) ?? NameOf(volume);
        ServiceSpec job = _schedule.Apply(repository.Backup(name, volume, settings), flags);
        if (job.Schedule is null && flags.GetValue(_name) is not null)
        {
            throw new CliException("--name requires --schedule");
        }

        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, null, flags.GetValue(NodeFlag), ct);
        if (node.Find(volume)!.Storage is not null)
        {
            throw new CliException(
                $"volume {volume} mounts a network share or another directory, and does not support snapshots"
            );
        }

        string? pinnedNode = flags.GetValue(NodeFlag) is null ? null : node.Found.NodeId;
        RepositoryClient client = new(daemon, Context, repository);
        if (job.Schedule is null)
        {
            await Output.WriteLineAsync((await client.BackUpAsync(volume, pinnedNode, settings, ct)).Summary);
            return;
        }

        // The check may create the repository, so whatever else can fail comes first.
        await RequireCreatableAsync(daemon, job, ct);
        await client.CheckAsync(node.Found.NodeId, ct);
        Service created = await new JobRunner(daemon, Context).CreateAsync(JobRunner.On(job, pinnedNode), ct);
        secrets.Keep();
        await Output.WriteLineAsync(job.Name);
        await Output.FlushAsync(ct);
        await WarnOfFullCopiesAsync(node, volume);
        await ServiceWaiter.WaitAsync(daemon, Context, isQuiet: false, [created], timeout: null, ct);
    }

    private static async Task RequireCreatableAsync(DaemonConnection daemon, ServiceSpec job, CancellationToken ct)
    {
        if (ServiceSpecValidator.Validate(job) is { } error)
        {
            throw new CliException(error.Message);
        }

        IEnumerable<Service> services = (await daemon.ListServicesAsync(ct)).Select(static one => one.Service);
        if (services.Any(service => service.Spec.Name == job.Name && !service.Removing))
        {
            throw new CliException($"service {job.Name} already exists: remove it first, or choose another --name");
        }
    }

    private static string NameOf(string volume) =>
        TextRules.Truncate($"backup-{volume.Replace('.', '-')}", SpecLimits.MaxName).TrimEnd('\u2026', '-', '_');

    private async Task WarnOfFullCopiesAsync(VolumeNode node, string volume)
    {
        if (node.Found.Lack.Length == 0 && !node.Found.Unprepared.Contains(volume))
        {
            return;
        }

        string remedy =
            node.Found.Lack.Length > 0
                ? $"On {node.Name}, {node.Found.Lack}"
                : $"'cluster volume snapshot prepare {volume}' prevents that, with one restart of its tasks";
        await Context.Error.WriteLineAsync(
            $"warning: each backup first copies all of volume {volume}, and fails once the files that are being "
                + $"written take more than 3 s to read. {remedy}"
        );
    }
}

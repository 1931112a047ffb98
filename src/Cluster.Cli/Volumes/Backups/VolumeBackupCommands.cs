using System.Globalization;
using System.Text.Json;
using Cluster.Api.V1;
using Cluster.Cli.Services;
using Cluster.Cli.Services.Flags;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Grpc.Core;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>A command that runs restic as a job of the cluster.</summary>
internal abstract class VolumeBackupCommand : VolumeCommand
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    private readonly Option<string> _address, _secret, _s3Secret, _image;

    protected VolumeBackupCommand(
        CliContext context, string name, string description, string addressFlag, params string[] aliases)
        : base(context, name, description, aliases)
    {
        _address = Text(
            addressFlag,
            "Repository: /DIRECTORY on the node, nfs://SERVER/EXPORT, or s3:https://SERVER/BUCKET (default: that "
                + "of the volume's backup job)");
        _secret = Text("--secret", "Secret that contains the password that encrypts the repository");
        _s3Secret = Text("--s3-secret", "Secret that contains ACCESS_KEY:SECRET_KEY for S3");
        _image = Text("--image", "Image that contains restic and a shell, such as restic/restic (default: the restic that "
            + "the node has installed)");
    }

    /// <summary>Takes what the flags leave open from the volume's backup job.</summary>
    protected async Task<BackupRepository> ReadRepositoryAsync(
        ParseResult flags, DaemonConnection daemon, string volume, CancellationToken ct)
    {
        string? address = flags.GetValue(_address);
        BackupRepository[] known =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static one => one.Service.ToModel().Spec)
                .Where(spec => spec.Labels.Get(BackupRepository.VolumeLabel) == volume).Select(BackupRepository.Of)
                .Where(one => address is null || one.Address == address).Distinct(),
        ];
        BackupRepository? usual = known is [var only] ? only : null;
        string because = known.Length > 1
            ? $"volume {volume} has several backup jobs"
            : $"volume {volume} has no scheduled backup to take it from";
        return new BackupRepository(
            address ?? usual?.Address ?? throw new CliException($"{_address.Name} is missing, and {because}"),
            flags.GetValue(_secret) ?? usual?.Secret
                ?? throw new CliException("--secret is missing: it names the secret with the repository's password"),
            flags.GetValue(_s3Secret) ?? usual?.S3Secret ?? "",
            flags.GetValue(_image) ?? usual?.Image ?? VolumeSnapshotNames.ResticImage);
    }

    /// <summary>Places a job on --node. A directory is looked for on the volume's node by default.</summary>
    protected async Task<ServiceSpec> PlaceAsync(
        ServiceSpec job, ParseResult flags, DaemonConnection daemon, BackupRepository repository, string volume,
        CancellationToken ct)
    {
        if (flags.GetValue(NodeFlag) is null && !repository.IsDirectory) return job;
        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, volume, withSize: false, ct);
        return On(job, (nodes is [var only]
            ? only
            : VolumeNode.ChooseFor(volume, nodes, $"volume {volume}", one => one.Find(volume) is not null))
            ?? throw new CliException($"use --node to specify which node has the directory {repository.Address}"));
    }

    protected static ServiceSpec On(ServiceSpec job, VolumeNode node) =>
        job with { Placement = job.Placement with { Constraints = [$"node.id=={node.Found.NodeId}"] } };

    protected static string TemporaryName(DaemonConnection daemon, string verb) =>
        $"volume-{verb}-{daemon.NewName()[..8]}";

    protected static async Task<Service> CreateAsync(DaemonConnection daemon, ServiceSpec job, CancellationToken ct)
    {
        if (ServiceSpecValidator.Validate(job) is { } error) throw new CliException(error.Message);
        return (await daemon.ChangeAsync(
            id => daemon.Control.CreateServiceAsync(
                new CreateServiceRequest { Spec = job.ToProto(), RequestId = id }, daemon.Soon(ct)),
            ct)).Service;
    }

    /// <summary>Runs a job once, removes it, and returns what it has printed on standard output.</summary>
    protected async Task<string> RunOnceAsync(DaemonConnection daemon, ServiceSpec job, CancellationToken ct)
    {
        Service service = await CreateAsync(daemon, job, ct);
        try
        {
            Model.Objects.TaskRecord task = await WaitAsync(daemon, service, ct);
            if (task.Status.State != TaskState.Complete)
            {
                IReadOnlyList<string> lines = await Explanations.LastLines.OfAsync(daemon, task, ct);
                throw new CliException(
                    $"restic failed: {(lines.Count > 0 ? string.Join(" ", lines) : task.Status.Error)}");
            }

            using MemoryStream output = new();
            using AsyncServerStreamingCall<LogBatch> log = daemon.Logs.SubscribeLogs(
                new SubscribeLogsRequest { TaskId = task.Id.ToString(), Tail = -1, Follow = true },
                cancellationToken: ct);
            await foreach (LogBatch batch in log.ResponseStream.ReadAllAsync(ct))
            {
                foreach (LogLine line in batch.Lines.Where(static line => line.Stream != Api.V1.LogStream.Stderr))
                {
                    line.Data.WriteTo(output);
                    if (!line.GoesOn) output.WriteByte((byte)'\n');
                }
            }

            return System.Text.Encoding.UTF8.GetString(output.ToArray());
        }
        finally
        {
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveServiceAsync(
                    new RemoveServiceRequest { ServiceId = service.Id, RequestId = id },
                    daemon.Soon(CancellationToken.None)),
                CancellationToken.None);
            if (!ct.IsCancellationRequested)
                await Removal.WaitUntilGoneAsync(Context, () => daemon.GetServiceAsync(service.Id, ct), ct);
        }
    }

    private async Task<Model.Objects.TaskRecord> WaitAsync(
        DaemonConnection daemon, Service service, CancellationToken ct)
    {
        for (string told = ""; ; await Task.Delay(PollPeriod, Context.Time, ct))
        {
            List<Model.Objects.TaskRecord> tasks = await daemon.ListTasksAsync(service.Id, "", ct);
            if (tasks.Find(static task => task.Status.State >= TaskState.Complete) is { } ended) return ended;
            if (tasks is [{ Status.Error: { Length: > 0 } error }] && error != told)
                await Context.Error.WriteLineAsync($"job {service.Spec.Name} waits: {told = error}");
        }
    }
}

/// <summary><c>volume backup create</c>: backs up a volume once, or creates a job that does so on a schedule.</summary>
internal sealed class VolumeBackupCreateCommand : VolumeBackupCommand
{
    private static readonly string[] Periods = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];

    private readonly Argument<string> _volume;
    private readonly Option<string> _name;
    private readonly Option<string>[] _keep;
    private readonly ScheduleFlags _schedule = new(isUpdate: false);

    public VolumeBackupCreateCommand(CliContext context)
        : base(context, "create", "Back up a snapshot of a volume with restic, now or on a schedule: "
            + "cluster volume backup create --to /backups --secret backup-password --schedule @daily --keep-daily 7 db",
            "--to")
    {
        _volume = One("VOLUME", "Volume name");
        _name = Text("--name", "Name of the scheduled job (default: backup-VOLUME)");
        foreach (Option option in _schedule.Options) Add(option);
        _keep =
        [
            .. Periods.Select(period => Text($"--keep-{period}", period == "last"
                ? "Number of most recent backups to keep. With any --keep flag, backups that match none of them are "
                    + "deleted"
                : $"Number of {period} backups to keep")),
        ];
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string volume = flags.GetRequiredValue(_volume);
        string[] keep =
            [.. _keep.Where(option => flags.GetValue(option) is not null).Select(option => KeepOf(flags, option))];
        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, volume, ct);
        ServiceSpec job =
            _schedule.Apply(repository.Backup(flags.GetValue(_name) ?? NameOf(volume), volume, keep), flags);
        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, null, flags.GetValue(NodeFlag), ct);
        if (node.Find(volume)!.Storage is not null)
            throw new CliException($"volume {volume} mounts a network share or another directory, and does not support snapshots");
        if (flags.GetValue(NodeFlag) is not null) job = On(job, node);
        if (job.Schedule is null)
        {
            if (flags.GetValue(_name) is not null) throw new CliException("--name requires --schedule");
            string output = await RunOnceAsync(daemon, job with { Name = TemporaryName(daemon, "backup") }, ct);
            await Output.WriteLineAsync(output.Trim());
            return;
        }

        Service created = await CreateAsync(daemon, job, ct);
        await Output.WriteLineAsync(job.Name);
        await Output.FlushAsync(ct);
        await ServiceWaiter.WaitAsync(daemon, Context, isQuiet: false, [created], timeout: null, ct);
    }

    private static string NameOf(string volume) =>
        HumanText.Shorten($"backup-{volume.Replace('.', '-')}", 63).TrimEnd('\u2026', '-', '_');

    private static string KeepOf(ParseResult flags, Option<string> option) =>
        int.TryParse(flags.GetValue(option), NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            && count > 0
            ? $"{option.Name}={flags.GetValue(option)}"
            : throw new CliException($"{option.Name} {flags.GetValue(option)}: must be at least 1");
}

/// <summary><c>volume backup ls</c>: lists the backups of a volume, oldest first.</summary>
internal sealed class VolumeBackupListCommand : VolumeBackupCommand
{
    private static readonly ListFormat Format = new(
        [new("ID", "BACKUP"), new("Volume", "VOLUME"), new("Age", "TAKEN"), new("TakenAt", "TAKEN AT")],
        "{{.ID}}\t{{.Volume}}\t{{.Age}}\t{{.TakenAt}}");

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

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string? volume = flags.GetValue(_volume);
        if (volume is null && flags.GetValue<string>("--from") is null)
            throw new CliException("name a volume, or a repository with --from");
        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, volume ?? "", ct);
        ServiceSpec job = await PlaceAsync(
            repository.List(TemporaryName(daemon, "backups"), volume), flags, daemon, repository, volume ?? "", ct);
        string printed = await RunOnceAsync(daemon, job, ct);
        List<JsonObject> rows;
        try
        {
            rows = [.. (JsonNode.Parse(printed)?.AsArray() ?? []).Select(backup => Row(backup!))];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException($"cannot parse the output of restic: {e.Message}");
        }

        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), rows);
    }

    private JsonObject Row(JsonNode backup)
    {
        DateTimeOffset time = DateTimeOffset.Parse((string?)backup["time"] ?? "", CultureInfo.InvariantCulture);
        ClusterTime at = ClusterTime.FromUtc(DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds()));
        return new JsonObject
        {
            ["ID"] = (string?)backup["short_id"],
            ["Volume"] = (string?)backup["hostname"],
            ["Age"] = HumanText.Ago(at, Context.Time),
            ["TakenAt"] = HumanText.Rfc3339(at),
        };
    }
}

/// <summary><c>volume backup restore</c>: creates a volume from a backup.</summary>
internal sealed class VolumeBackupRestoreCommand : VolumeBackupCommand
{
    private readonly Argument<string> _volume, _newVolume;
    private readonly Option<string> _backup;

    public VolumeBackupRestoreCommand(CliContext context)
        : base(context, "restore", "Create a new volume from a backup: cluster volume backup restore db db-again",
            "--from")
    {
        _volume = One("VOLUME", "Volume that was backed up; it does not have to exist");
        _newVolume = One("NEW_VOLUME", "Name of the new volume");
        _backup = Text("--backup", "Backup id from 'cluster volume backup ls' (default: the newest backup)");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        (string volume, string created) = (flags.GetRequiredValue(_volume), flags.GetRequiredValue(_newVolume));
        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, volume, ct);
        if (await OwnersAsync(daemon, created, ct) is [var owner, ..])
            throw new CliException($"volume {created} already exists on {owner.Name}: choose another name, and then mount that volume instead");
        ServiceSpec job =
            repository.Restore(TemporaryName(daemon, "restore"), volume, flags.GetValue(_backup) ?? "latest", created);
        job = await PlaceAsync(job, flags, daemon, repository, volume, ct);
        try
        {
            await RunOnceAsync(daemon, job, ct);
        }
        catch (CliException)
        {
            // A part of a backup must not look like all of it.
            foreach (VolumeNode node in await OwnersAsync(daemon, created, ct))
                await VolumeRemoval.RemoveAsync(node, created, ct);
            throw;
        }

        await Output.WriteLineAsync(created);
    }

    private static async Task<List<VolumeNode>> OwnersAsync(
        DaemonConnection daemon, string volume, CancellationToken ct) =>
        (await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest { Volume = volume }, ct))
            .FindAll(node => node.Find(volume) is not null);
}

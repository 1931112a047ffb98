using System.Security.Cryptography;
using System.Text;
using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Cli.Services.Flags;
using Cluster.Cli.Volumes.Backups;
using Cluster.Model;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary>
/// <c>backup schedule</c>: creates or changes the job that backs up the whole cluster. The job changes in one step,
/// after the new settings have passed their check, so a failure leaves a working schedule as it was.
/// </summary>
internal sealed class BackupScheduleCommand : CliCommand
{
    /// <summary>It outlives a failed check, since a repository may already be encrypted with it.</summary>
    private const string GeneratedSecret = "cluster-backup-password";

    private const string PasswordCharacters = "abcdefghijkmnpqrstuvwxyz23456789";
    private const int PasswordLength = 32;

    private readonly Option<string> _address;
    private readonly BackupRunFlags _run = new(
        $"Any --keep flag replaces all rules (default: {RetentionPolicy.Default})"
    );
    private readonly CredentialFlags _credentials = new();
    private readonly ScheduleFlags _schedule = new(isUpdate: false);

    public BackupScheduleCommand(CliContext context)
        : base(
            context,
            "schedule",
            "Back up the cluster state, the data of services and the images that exist in no registry, by default "
                + "daily at 03:00 UTC with a generated password. Run it again to change settings"
        )
    {
        CleansUp = true;
        _address = Text(
            "--to",
            "Repository: s3:https://SERVER/BUCKET, sftp:USER@SERVER:/PATH, or a /DIRECTORY that all nodes share"
        );
        foreach (Option option in _credentials.Options.Concat(_schedule.Options).Concat(_run.Options))
        {
            Add(option);
        }
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RetentionPolicy? keep = _run.ReadKeep(flags);
        TimeSpan? timeout = _run.ReadTimeout(flags);
        SavedState state = await SavedState.ReadAsync(daemon, ct);
        if (state.FeatureLevel < FeatureLevels.Third)
        {
            throw new CliException(FeatureLevels.TooLow("backups cannot be scheduled").Message);
        }

        ServiceSpec? present = BackupLabels.FindScheduledJob(state.Services)?.Spec;
        BackupSchedule? before = present is null ? null : BackupSchedule.Of(present);
        string address = S3Address.WithoutLogin(flags.GetValue(_address))
            ?? before?.Repository.Address
            ?? throw new CliException("--to is missing: it names the repository, such as s3:https://SERVER/BUCKET");
        Dictionary<Credential, byte[]> given = await _credentials.ReadGivenAsync(Context, flags, address, ct);
        bool hasSettings =
            given.ContainsKey(Credential.Settings)
            || _credentials.SecretOf(Credential.Settings, flags) is not null
            || before?.Repository.SettingsSecret.Length > 0;
        Dictionary<Credential, string> names = Credential
            .UsedBy(address, hasSettings)
            .ToDictionary(
                static one => one,
                one =>
                    _credentials.SecretOf(one, flags)
                    ?? ChooseSecret(daemon, state, present, one, given.GetValueOrDefault(one))
            );

        BackupSchedule schedule = new(
            Credential.RepositoryOf(address, names),
            keep ?? before?.Keep ?? RetentionPolicy.Default,
            timeout ?? before?.Timeout ?? BackupJobs.DefaultTimeout
        );
        ServiceSpec job = _schedule.Apply(schedule.ToJob(present), flags);
        if (ServiceSpecValidator.Validate(job) is { } error)
        {
            throw new CliException(error.Message);
        }

        string? generated =
            names[Credential.Password] == GeneratedSecret ? await GenerateAsync(daemon, state, ct) : null;
        CredentialSecrets secrets = new(daemon);
        Api.V1.Service stored;
        try
        {
            foreach (
                (Credential credential, byte[] content) in given.Where(one => state.FindSecret(names[one.Key]) is null)
            )
            {
                await secrets.CreateAsync(names[credential], content, label: null, ct);
            }

            await new RepositoryCheck(daemon, Context, schedule.Repository).RunAsync(state, ct);
            stored = present is null
                ? await new JobRunner(daemon, Context).CreateAsync(job, ct)
                : await ServiceChange.UpdateAsync(
                    daemon,
                    job.Name,
                    now => _schedule.Apply(schedule.ToJob(now), flags),
                    ct
                );
        }
        catch
        {
            await secrets.RemoveCreatedAsync();
            throw;
        }

        await BackupStatusCommand.PrintSettingsAsync(Output, stored.ToModel());
        await DataReport.PrintPlanAsync(daemon, Context, state, schedule.Scope, ct);
        await PrintAsync(stored.ToModel(), flags, address == before?.Repository.Address ? null : generated);
        await new DrillJobs(daemon, Context).FollowAsync(schedule.Repository, ct);
        await WeeklyDrill.EnsureAsync(daemon, Context, ct);
        if (before is not null && before.Repository.Address != address)
        {
            await Context.Error.WriteLineAsync(
                $"note: the earlier backups stay in {before.Repository.Address}. Restores, drills and the jobs of teams "
                    + "now use the new repository, so run 'cluster backup run' soon"
            );
        }
    }

    /// <summary>Returns the name of the secret that has the credential, or that will have it.</summary>
    private static string ChooseSecret(
        DaemonConnection daemon,
        SavedState state,
        ServiceSpec? present,
        Credential credential,
        byte[]? given
    )
    {
        string? inUse = present
            ?.Container.Secrets.FirstOrDefault(one => one.Target.EndsWith(credential.File, StringComparison.Ordinal))
            ?.Name;
        if (given is null)
        {
            return inUse ?? (credential == Credential.Password ? GeneratedSecret : throw credential.Missing());
        }

        bool isUnchanged = inUse is not null && state.FindSecret(inUse)?.Span.SequenceEqual(given) == true;
        return isUnchanged ? inUse! : $"{BackupSchedule.JobName}-{credential.File}-{daemon.NewName()[^6..]}";
    }

    /// <summary>Returns the cluster's generated password, which is made on first use.</summary>
    private static async Task<string> GenerateAsync(DaemonConnection daemon, SavedState state, CancellationToken ct)
    {
        if (state.FindSecret(GeneratedSecret) is { } earlier)
        {
            return earlier.ToStringUtf8().Trim();
        }

        string password = RandomNumberGenerator.GetString(PasswordCharacters, PasswordLength);
        await new CredentialSecrets(daemon).CreateAsync(
            GeneratedSecret,
            Encoding.UTF8.GetBytes(password),
            label: null,
            ct
        );
        return password;
    }

    /// <param name="job">The stored job.</param>
    /// <param name="flags">The command line.</param>
    /// <param name="password">The generated password, if the owner may not have it yet.</param>
    private async Task PrintAsync(ServiceRecord job, ParseResult flags, string? password)
    {
        BackupRepository repository = BackupRepository.Of(job.Spec);
        string address = repository.Address;
        await Output.WriteLineAsync("\nKeep these outside the cluster. Without them, no backup can be restored:");
        await Output.WriteLineAsync($"  the repository's address: {address}");
        foreach (Credential credential in repository.Credentials)
        {
            string? path = _credentials.PathOf(credential, flags);
            string value = path is null or "-" ? "as you gave it" : $"the file {path}";
            if (credential == Credential.Password && path is null)
            {
                value = password ?? "as before";
            }

            if (_credentials.SecretOf(credential, flags) is { } secret)
            {
                value = $"the content of the secret {secret}";
            }

            await Output.WriteLineAsync($"  {credential.Description}: {value}");
        }

        string files = string.Join(' ', repository.Credentials.Select(static one => $"{one.Flag} FILE"));
        await Output.WriteLineAsync($"\nTo restore, on a new machine: cluster backup restore --from {address} {files}");
        await Output.WriteLineAsync("To make a backup now: cluster backup run");
    }
}

using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Cli.Backups.Scheduling;
using Cluster.Cli.Services.Flags;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Validation;

namespace Cluster.Cli.Backups.Drills;

/// <summary><c>backup verify</c>: runs, schedules or removes a restore drill.</summary>
internal sealed class BackupVerifyCommand : CliCommand
{
    private const string ManualSuffix = "-manual";

    private readonly DrillFlags _settings = new();
    private readonly ScheduleFlags _schedule = new(isUpdate: false);
    private readonly Option<string> _name;
    private readonly Option<string> _remove;
    private DrillStatus? _result;

    public BackupVerifyCommand(CliContext context)
        : base(
            context,
            "verify",
            "Run or schedule a restore drill: restore the latest backup into isolated clones, wait for their health "
                + "checks, run an optional command, and remove them"
        )
    {
        Added(_settings.Words);
        foreach (Option option in _settings.Options.Concat(_schedule.Options))
        {
            Add(option);
        }

        _name = Text(
            "--name",
            "Name of the drill (default: its stacks, joined by '-', or 'all'); alone, it runs that drill with its stored settings"
        );
        _remove = Text("--remove", "Remove the drill of this name, with its schedule, its result and its clones");
        FormatsResult("{{.Result}} {{.Backup}}", () => DrillJson.Of(_result));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        DrillSettings settings = _settings.Read(flags);

        // The managers refuse this to identities that may not read backups.
        SavedState state = await SavedState.ReadAsync(daemon, ct);
        DrillJobs jobs = new(daemon, Context);
        if (flags.GetValue(_remove) is { } removed)
        {
            if (settings.Stacks.Count > 0 || IsAnyGiven(flags, Options.Except([_remove])))
            {
                throw new CliException("--remove takes the name of one drill, and no stacks or other flags");
            }

            ServiceRecord drill = await jobs.FindAsync(removed, ct) ?? throw NoSuchDrill(removed);
            await jobs.RemoveAsync(drill, ct);
            _result = new DrillStatus(
                drill with
                {
                    Spec = drill.Spec with { Schedule = null },
                    Job = new(),
                },
                Run: null
            );
            return;
        }

        BackupRepository repository = BackupRepository.Of(BackupSchedule.RequireJob(state.Services).Spec);
        string name = ReadName(flags, settings);
        ServiceSpec job = _schedule.Apply(DrillJobs.ToJob(name, settings, repository), flags);
        if (job.Schedule is not null && settings.Backup is not null)
        {
            throw new CliException("--backup cannot be used with --schedule: each run takes the latest backup");
        }

        await CheckNamesAsync(daemon, state, settings, ct);
        ServiceRecord? present = await jobs.FindAsync(name, ct);
        if (job.Schedule is not null)
        {
            _result = DrillStatus.Of(await jobs.StoreAsync(present, job, runsNow: false, ct));
            _result.Print(Context, Output);
            await Output.WriteLineAsync($"\nTo run it now: cluster backup verify --name {name}");
            return;
        }

        bool hasSettings = settings.Stacks.Count > 0 || IsAnyGiven(flags, _settings.Options);
        bool isOnlyNamed = flags.GetValue(_name) is not null && !hasSettings;
        if (isOnlyNamed || present?.Spec.Container.Args == job.Container.Args)
        {
            ServiceSpec stored = present?.Spec ?? throw NoSuchDrill(name);
            job = DrillJobs.ToJob(name, DrillSettings.Of(stored), repository) with { Schedule = stored.Schedule };
        }
        else if (present?.Spec.Schedule is not null)
        {
            // Other settings must neither replace those of a schedule, nor end its alert.
            job = DrillJobs.ToJob(name + ManualSuffix, settings, repository);
            present = await jobs.FindAsync(name + ManualSuffix, ct);
        }

        await WaitTimeout.WaitAsync(
            Context,
            timeout: null,
            "the drill: 'cluster backup status' shows its result",
            token => RunNowAsync(daemon, present, job, token),
            ct
        );
    }

    private static bool IsAnyGiven(ParseResult flags, IEnumerable<Option> options) =>
        options.Any(option => flags.GetResult(option) is { Implicit: false });

    private static CliException NoSuchDrill(string name) =>
        new($"no such drill: {name}; 'cluster backup status' lists them");

    private string ReadName(ParseResult flags, DrillSettings settings)
    {
        string name = flags.GetValue(_name) ?? string.Join('-', settings.Stacks.DefaultIfEmpty("all"));
        int maxLength = SpecLimits.MaxName - DrillJobs.NamePrefix.Length - ManualSuffix.Length;
        return name.Length <= maxLength && TextRules.IsDnsLabel(name)
            ? name
            : throw new CliException(
                $"'{name}' cannot name a drill: give --name with up to {maxLength} letters, digits, '-' and '_'"
            );
    }

    /// <summary>A typo must be an error here, rather than a failed drill that alerts somebody.</summary>
    private async Task CheckNamesAsync(
        DaemonConnection daemon,
        SavedState state,
        DrillSettings settings,
        CancellationToken ct
    )
    {
        if (settings.Backup is null)
        {
            DrillSelection.Of(state, settings, "the cluster");
            return;
        }

        // An earlier backup may have stacks that are gone.
        (await BackupListCommand.ReadScheduledAsync(daemon, Context, ct)).Choose(settings.Backup);
    }

    private async Task RunNowAsync(
        DaemonConnection daemon,
        ServiceRecord? present,
        ServiceSpec job,
        CancellationToken ct
    )
    {
        if (await BackupStatusCommand.FindRestoreAsync(daemon, ct) is { } restore)
        {
            throw new CliException($"drills and {restore}");
        }

        RunFollower follower = new(daemon, Context, "drill")
        {
            OnEnd = (ended, run) => _result = new DrillStatus(ended, run),
        };
        if (present is not null)
        {
            await follower.WaitUntilIdleAsync(present, ct);
        }

        await follower.FollowAsync(
            await new DrillJobs(daemon, Context).StoreAsync(present, job, runsNow: true, ct),
            ct
        );
    }
}

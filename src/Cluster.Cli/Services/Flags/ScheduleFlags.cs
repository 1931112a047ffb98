using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>Defines the cron schedule of a job.</summary>
internal sealed class ScheduleFlags : SpecFlags
{
    private readonly Option<string> _schedule;
    private readonly Option<string> _timeZone;
    private readonly Option<string> _overlap;
    private readonly Option<string> _missed;

    public ScheduleFlags(bool isUpdate)
        : base(isUpdate)
    {
        _schedule = Text(
            "--schedule",
            "Cron schedule of the job: minute, hour, day of the month, month, day of the week, such as '0 3 * * *', or a macro such as @daily"
                + (isUpdate ? "; off: only on request" : ""));
        _timeZone = Text("--timezone", "Time zone of the schedule, such as Europe/Berlin (default: UTC)");
        _overlap = Text("--overlap", "If the previous run is still active: skip the new one (default), or replace the old one");
        _missed = Text("--missed", "If a run was missed because the cluster had no leader: run later (default), or skip");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        string? cron = TextOr(flags, _schedule, spec.Schedule?.Cron);
        if (cron is null || (IsUpdate && cron == Spelling.Off))
        {
            if (!IsUpdate && IsGiven(flags, _schedule)) throw new CliException("--schedule is empty: give an expression such as '0 3 * * *'");
            Option? idle = new[] { _timeZone, _overlap, _missed }.FirstOrDefault(option => IsGiven(flags, option));
            return idle is null ? spec with { Schedule = null } : throw new CliException($"{idle.Name} requires --schedule");
        }

        JobSchedule present = spec.Schedule ?? new() { Cron = cron };
        return spec with
        {
            Schedule = new JobSchedule
            {
                Cron = cron,
                TimeZone = ValueOr(flags, _timeZone, present.TimeZone, zone => zone),
                Overlap = ValueOr(flags, _overlap, present.Overlap, text => PolicyNames.ParseOverlap(text).OrFail()),
                Missed = ValueOr(flags, _missed, present.Missed, text => PolicyNames.ParseMissedRun(text).OrFail()),
            },
        };
    }
}

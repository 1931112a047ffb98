using System.Globalization;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>
/// The flags for a service's replica count: a number, or a range with what to scale by, like <c>x-cluster-scaling</c>
/// in a Compose file.
/// </summary>
internal sealed class ReplicaFlags : SpecFlags
{
    private readonly Option<string> _replicas, _targets, _timeZone, _downDelay, _idle;
    private readonly ListFlag _schedule;

    public ReplicaFlags(bool isUpdate)
        : base(isUpdate)
    {
        _replicas = Text(
            "--replicas",
            "Number of tasks to keep running, or a range such as 2..20 for autoscaling; for a "
                + "job, the number that must succeed" + (isUpdate ? "" : " (default: 1)"));
        _replicas.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: var text }] && NumberOf(text) is null
                && !ScalingSyntax.ParseRange(text).IsOk)
                result.AddError($"--replicas '{text}' is not a number, or a range such as 2..20");
        });
        _targets = Text(
            "--scale-on",
            "Autoscaling target per task: cpu=60%,memory=80% of its limit (or its reservation, or one CPU), "
                + "requests=200 per second through routes" + (isUpdate ? "; off: no target" : ""));
        _schedule = List(
            "--scale-at", "Scheduled minimum number of tasks, which applies until the next entry, such as '0 8 * * 1-5=10'",
            "schedule entry", "its cron expression");
        _timeZone =
            Text("--scale-timezone", "Time zone of the scaling schedule, such as Europe/Berlin (default: UTC)");
        _downDelay =
            Text("--scale-down-delay", "Time that the load must stay low before scaling down (default: 15s)");
        _idle = Text(
            "--scale-idle", "Time without requests before scaling to zero, if the range starts at 0 (default: 15m)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        if (flags.GetValue(_replicas) is { } text) spec = WithReplicas(spec, text);
        if (spec.Scaling is not { } present)
        {
            return Options.FirstOrDefault(option => option != _replicas && IsGiven(flags, option)) is { } idle
                ? throw new CliException($"{idle.Name} needs a range of replicas, such as --replicas 2..20")
                : spec;
        }

        ValueList<ScheduledReplicas> schedule = _schedule.Apply(
            present.Schedule, _schedule.Removed(flags).Select(static entry => entry.Split('=')[0].Trim()),
            _schedule.Added(flags).Select(static entry => ScalingSyntax.ParseScheduled(entry).OrFail()),
            static entry => entry.Cron);
        if (IsGiven(flags, _idle) && present.Min > 0)
            throw new CliException("--scale-idle needs a range that begins with 0, such as --replicas 0..5");
        return spec with
        {
            Scaling = present with
            {
                Targets =
                    ValueOr(flags, _targets, present.Targets, static one => ScalingSyntax.ParseTargets(one).OrFail()),
                Schedule = schedule,
                TimeZone = ValueOr(flags, _timeZone, schedule.IsEmpty ? "" : present.TimeZone, static zone => zone),
                DownDelay = ValueOr(flags, _downDelay, present.DownDelay, static one => GoDuration.Parse(one).OrFail()),
                IdleTime = ValueOr(flags, _idle, present.IdleTime, static one => GoDuration.Parse(one).OrFail()),
            },
        };
    }

    /// <summary>A number ends scaling. A range keeps the present count as far as it can.</summary>
    private static ServiceSpec WithReplicas(ServiceSpec spec, string text)
    {
        if (spec.Mode.IsGlobal())
        {
            throw new CliException(
                "--replicas is for --mode replicated and replicated-job: a global service runs one task on each node");
        }

        if (NumberOf(text) is { } count) return spec with { Replicas = count, Scaling = null };
        (int min, int max) = ScalingSyntax.ParseRange(text).OrFail();
        ScalingPolicy policy = spec.Scaling is { } present
            ? present with { Min = min, Max = max } : new() { Min = min, Max = max };
        return ScalingPolicy.WithNearest(spec with { Scaling = policy }, spec.Replicas);
    }

    private static int? NumberOf(string text) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out int number) ? number : null;
}

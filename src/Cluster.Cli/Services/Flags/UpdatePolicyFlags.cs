using System.Globalization;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>
/// <c>--update-*</c> and <c>--rollback-*</c>: the flags for how tasks are replaced in an update and in a rollback.
/// </summary>
internal sealed class UpdatePolicyFlags : SpecFlags
{
    private readonly Func<ServiceSpec, UpdatePolicy> _get;
    private readonly Func<ServiceSpec, UpdatePolicy, ServiceSpec> _set;
    private readonly Option<int?> _parallelism;
    private readonly Option<string> _delay;
    private readonly Option<string> _order;
    private readonly Option<string> _monitor;
    private readonly Option<string> _failureAction;
    private readonly Option<string> _maxFailureRatio;
    private readonly Option<string> _progressDeadline;

    private UpdatePolicyFlags(
        bool isUpdate, string prefix, string actions, Func<ServiceSpec, UpdatePolicy> get, Func<ServiceSpec, UpdatePolicy, ServiceSpec> set)
        : base(isUpdate)
    {
        (_get, _set) = (get, set);
        _parallelism = Number(prefix + "parallelism", "Maximum number of tasks to replace simultaneously (default: 1; 0: all)");
        _delay = Text(prefix + "delay", "Delay between task replacements (default: 0s)");
        _order = Text(
            prefix + "order",
            "stop-first (default), or start-first (default in production, without data): the old task stays until the new one runs");
        _monitor = Text(prefix + "monitor", "A new task counts as failed if it exits within this time after starting (default: 5s)");
        _failureAction = Text(prefix + "failure-action", $"Action when too many tasks fail: {actions}");
        _maxFailureRatio = Text(prefix + "max-failure-ratio", "Fraction of tasks that may fail, from 0 (default) to 1");
        _progressDeadline = Text(prefix + "progress-deadline", "A new task counts as failed if it is not running within this time (default: 10m)");
    }

    public static UpdatePolicyFlags ForUpdates(bool isUpdate) =>
        new(
            isUpdate, "--update-", "pause (default), continue, or rollback (default in production)", spec => spec.Update,
            (spec, policy) => spec with { Update = policy });

    public static UpdatePolicyFlags ForRollbacks(bool isUpdate) =>
        new(isUpdate, "--rollback-", "pause (default) or continue", spec => spec.Rollback, (spec, policy) => spec with { Rollback = policy });

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        UpdatePolicy present = _get(spec).Stating(
            IsGiven(flags, _order) ? Read(flags, _order, default, PolicyNames.ParseOrder) : null,
            IsGiven(flags, _failureAction) ? Read(flags, _failureAction, default, PolicyNames.ParseFailureAction) : null);
        return _set(spec, present with
        {
            Parallelism = NumberOr(flags, _parallelism, present.Parallelism),
            Delay = Read(flags, _delay, present.Delay, GoDuration.Parse),
            Monitor = Read(flags, _monitor, present.Monitor, GoDuration.Parse),
            MaxFailureRatio = Read(flags, _maxFailureRatio, present.MaxFailureRatio, Ratio),
            ProgressDeadline =
                IsGiven(flags, _progressDeadline) ? Read(flags, _progressDeadline, TimeSpan.Zero, GoDuration.Parse) : present.ProgressDeadline,
        });
    }

    private static Result<double> Ratio(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double ratio)
            ? ratio
            : ClusterError.Invalid($"'{text}' is not a number from 0 to 1");

    /// <summary>Many flags take the same kinds of values, so the error names the flag.</summary>
    internal static T Read<T>(ParseResult flags, Option<string> option, T present, Func<string, Result<T>> parse) =>
        ValueOr(flags, option, present, text => parse(text) is { Error: { } error }
            ? throw new CliException($"{option.Name}: {error.Message}")
            : parse(text).Value);
}

/// <summary>The flags of canary and blue-green updates.</summary>
internal sealed class UpdateStrategyFlags : SpecFlags
{
    private readonly Option<string> _strategy, _steps, _pause;

    public UpdateStrategyFlags(bool isUpdate)
        : base(isUpdate)
    {
        _strategy = Text(
            "--update-strategy",
            "Deployment strategy: rolling (default); canary: new tasks get a growing share of requests; blue-green: all traffic switches at once");
        _steps = Text("--update-steps", "Percentage of requests at each canary step (default: 5%,25%,100%)");
        _pause = Text(
            "--update-pause",
            "Time at each step of a canary, or how long blue-green keeps the old tasks (default: 5m)");
    }

    /// <summary>Another strategy drops the settings that it does not have.</summary>
    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        UpdatePolicy present = spec.Update;
        UpdateStrategy strategy = UpdatePolicyFlags.Read(flags, _strategy, present.Strategy, PolicyNames.ParseStrategy);
        ValueList<int> steps = strategy == UpdateStrategy.Canary ? present.Steps : [];
        return spec with
        {
            Update = present with
            {
                Strategy = strategy,
                Steps = UpdatePolicyFlags.Read(flags, _steps, steps, PolicyNames.ParseSteps),
                Pause = IsGiven(flags, _pause) ? UpdatePolicyFlags.Read(flags, _pause, TimeSpan.Zero, GoDuration.Parse)
                    : strategy == UpdateStrategy.Rolling ? null
                    : present.Pause,
            },
        };
    }
}

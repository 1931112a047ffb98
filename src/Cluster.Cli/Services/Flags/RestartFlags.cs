using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The restart policy flags.</summary>
internal sealed class RestartFlags : SpecFlags
{
    private readonly Option<string> _condition;
    private readonly Option<string> _delay;
    private readonly Option<int?> _attempts;
    private readonly Option<string> _window;

    public RestartFlags(bool isUpdate)
        : base(isUpdate)
    {
        _condition = Text("--restart-condition", "When to restart a task that has exited: any (default), on-failure or none");
        _delay = Text("--restart-delay", "Delay between restart attempts (default: 5s); doubled each time a task fails within 10s, up to 5m");
        _attempts = Number("--restart-max-attempts", "Maximum number of restarts within the window (default: unlimited; 3 for jobs in production)");
        _window = Text("--restart-window", "Time window in which restart attempts are counted (default: unlimited)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => spec with
    {
        Restart = new RestartPolicy
        {
            Condition = ValueOr(flags, _condition, spec.Restart.Condition, text => PolicyNames.ParseRestartCondition(text).OrFail()),
            Delay = ValueOr(flags, _delay, spec.Restart.Delay, text => GoDuration.Parse(text).OrFail()),
            MaxAttempts = NumberOr(flags, _attempts, spec.Restart.MaxAttempts),
            Window = ValueOr(flags, _window, spec.Restart.Window, text => GoDuration.Parse(text).OrFail()),
        },
    };
}

using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags of the readiness check.</summary>
internal sealed class ReadinessFlags : SpecFlags
{
    private readonly CheckTestFlags _test;
    private readonly Option<string> _interval;
    private readonly Option<string> _timeout;
    private readonly Option<int?> _retries;

    public ReadinessFlags(bool isUpdate)
        : base(isUpdate)
    {
        _test = new(
            Text("--readiness-cmd", "Shell command that must succeed for a task to get traffic; '' removes the check"),
            Text("--readiness-http", "Check readiness with an HTTP request to [PORT][/PATH], such as 8080/ready"),
            Text("--readiness-tcp", "Check readiness by connecting to this TCP port")
        );
        _interval = Text("--readiness-interval", "Time between readiness checks (default: 5s)");
        _timeout = Text("--readiness-timeout", "Maximum time for one readiness check (default: 5s)");
        _retries = Number("--readiness-retries", "Consecutive failures that withdraw a task's traffic (default: 3)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        if (!Options.Any(option => IsGiven(flags, option)))
        {
            return spec;
        }

        ValueList<string>? test = _test.Read(flags);
        HealthCheck present = test is { IsEmpty: true } ? new() : spec.Container.Readiness ?? new();
        HealthCheck check = new()
        {
            Test = test ?? present.Test,
            Interval = ValueOr(flags, _interval, present.Interval, HealthFlags.Span),
            Timeout = ValueOr(flags, _timeout, present.Timeout, HealthFlags.Span),
            Retries = flags.GetValue(_retries) ?? present.Retries,
        };
        return spec with { Container = spec.Container with { Readiness = check == new HealthCheck() ? null : check } };
    }
}

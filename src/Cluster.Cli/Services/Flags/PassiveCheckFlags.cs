using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags of a check that never stops its task: the readiness check or the primary check.</summary>
internal sealed class PassiveCheckFlags : SpecFlags
{
    private readonly Func<ContainerSpec, HealthCheck?> _get;
    private readonly Func<ContainerSpec, HealthCheck?, ContainerSpec> _set;
    private readonly CheckTestFlags _test;
    private readonly Option<string> _interval;
    private readonly Option<string> _timeout;
    private readonly Option<int?> _retries;

    private PassiveCheckFlags(
        bool isUpdate,
        Wording words,
        Func<ContainerSpec, HealthCheck?> get,
        Func<ContainerSpec, HealthCheck?, ContainerSpec> set
    )
        : base(isUpdate)
    {
        _get = get;
        _set = set;
        string kind = words.Kind;
        _test = new(
            Text(
                $"--{kind}-cmd",
                $"Shell command that must succeed for a task to {words.Effect}; '' removes the check"
            ),
            Text($"--{kind}-http", $"{words.Action} with an HTTP request to [PORT][/PATH], such as {words.Example}"),
            Text($"--{kind}-tcp", $"{words.Action} by connecting to this TCP port")
        );
        _interval = Text($"--{kind}-interval", $"Time between {kind} checks (default: {words.Interval})");
        _timeout = Text($"--{kind}-timeout", $"Maximum time for one {kind} check (default: 5s)");
        _retries = Number(
            $"--{kind}-retries",
            $"Consecutive failures that withdraw a task's traffic (default: {words.Retries})"
        );
    }

    public static PassiveCheckFlags OfReadiness(bool isUpdate) =>
        new(
            isUpdate,
            new("readiness", "get traffic", "Check readiness", "8080/ready", Interval: "5s", Retries: "3"),
            static container => container.Readiness,
            static (container, check) => container with { Readiness = check }
        );

    public static PassiveCheckFlags OfPrimary(bool isUpdate) =>
        new(
            isUpdate,
            new(
                "primary",
                "be the primary, which alone gets the service's traffic",
                "Find the primary",
                "8008/primary",
                Interval: "1s",
                Retries: "1"
            ),
            static container => container.PrimaryCheck,
            static (container, check) => container with { PrimaryCheck = check }
        );

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        if (!Options.Any(option => IsGiven(flags, option)))
        {
            return spec;
        }

        ValueList<string>? test = _test.Read(flags);
        HealthCheck present = test is { IsEmpty: true } ? new() : _get(spec.Container) ?? new();
        HealthCheck check = new()
        {
            Test = test ?? present.Test,
            Interval = ValueOr(flags, _interval, present.Interval, HealthFlags.Span),
            Timeout = ValueOr(flags, _timeout, present.Timeout, HealthFlags.Span),
            Retries = flags.GetValue(_retries) ?? present.Retries,
        };
        return spec with { Container = _set(spec.Container, check == new HealthCheck() ? null : check) };
    }

    private sealed record Wording(
        string Kind,
        string Effect,
        string Action,
        string Example,
        string Interval,
        string Retries
    );
}

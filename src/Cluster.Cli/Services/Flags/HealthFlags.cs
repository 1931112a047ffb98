using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The health check flags. Unset values come from the image.</summary>
internal sealed class HealthFlags : SpecFlags
{
    private const string Nothing = "NONE";

    private readonly CheckTestFlags _test;
    private readonly Option<string> _interval;
    private readonly Option<string> _timeout;
    private readonly Option<int?> _retries;
    private readonly Option<string> _startPeriod;
    private readonly Option<string> _startInterval;
    private readonly Option<bool> _no;

    public HealthFlags(bool isUpdate, bool isService = true)
        : base(isUpdate)
    {
        _test = new(
            Text("--health-cmd", "Shell command that checks the container's health"),
            isService ? Text("--health-http", "Check the health with an HTTP request to [PORT][/PATH], such as 8080/healthz") : null,
            isService ? Text("--health-tcp", "Check the health by connecting to this TCP port") : null);
        _interval = Text("--health-interval", "Time between checks (default: from the image, or 30s)");
        _timeout = Text("--health-timeout", "Maximum time for one check (default: from the image, or 30s)");
        _retries = Number("--health-retries", "Consecutive failures needed to report unhealthy (default: from the image, or 3)");
        _startPeriod = Text("--health-start-period", "Start period, during which failed checks do not count");
        _startInterval = Text("--health-start-interval", "Time between checks in the start period (default: from the image, or 5s)");
        _no = Switch("--no-healthcheck", "Disable the image's health check");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        Option? first = Options.FirstOrDefault(option => IsGiven(flags, option));
        if (first is null) return spec;
        bool isOff = flags.GetValue(_no);
        if (isOff && first != _no) throw new CliException($"{first.Name} and --no-healthcheck cannot be combined");
        return spec with
        {
            Container = spec.Container with { HealthCheck = isOff ? new HealthCheck { Test = [Nothing] } : Read(flags, spec.Container.HealthCheck) },
        };
    }

    private HealthCheck? Read(ParseResult flags, HealthCheck? present)
    {
        HealthCheck check = present is null || present.Test == [Nothing] ? new HealthCheck() : present;
        check = new HealthCheck
        {
            Test = _test.Read(flags) ?? check.Test,
            Interval = ValueOr(flags, _interval, check.Interval, Span),
            Timeout = ValueOr(flags, _timeout, check.Timeout, Span),
            Retries = IsGiven(flags, _retries) ? (flags.GetValue(_retries) is { } retries and not 0 ? retries : null) : check.Retries,
            StartPeriod = ValueOr(flags, _startPeriod, check.StartPeriod, Span),
            StartInterval = ValueOr(flags, _startInterval, check.StartInterval, Span),
        };
        return check == new HealthCheck() ? null : check;
    }

    /// <summary>As in Docker, 0 means the image's value.</summary>
    public static TimeSpan? Span(string text) => GoDuration.Parse(text).OrFail() is { Ticks: > 0 } span ? span : null;
}

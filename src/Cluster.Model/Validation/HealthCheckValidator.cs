namespace Cluster.Model.Validation;

/// <summary>
/// Validates a health check: it must have Docker's form, and its durations must be long enough to be meaningful.
/// </summary>
internal static class HealthCheckValidator
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    public static ClusterError? Validate(HealthCheck? check)
    {
        if (check is null) return null;
        if (check.Retries is < 0) return ClusterError.Invalid($"health retries {check.Retries} are negative: 0 uses the image's setting");
        return Test(check)
            ?? TextRules.Texts("health check", check.Test)
            ?? Span("interval", check.Interval)
            ?? Span("timeout", check.Timeout)
            ?? Span("start period", check.StartPeriod)
            ?? Span("start interval", check.StartInterval);
    }

    /// <summary>Validates a check that never stops its task.</summary>
    public static ClusterError? ValidatePassive(string kind, HealthCheck? check) => check switch
    {
        null => null,
        { Test: [] or ["NONE", ..] } => ClusterError.Invalid($"a {kind} check needs a command, an HTTP path or a TCP port"),
        { StartPeriod: not null } or { StartInterval: not null } =>
            ClusterError.Invalid($"a {kind} check has no start period or start interval, because it never stops a task: leave them out"),
        _ => Validate(check) is { } error ? error with { Message = $"{kind} check: {error.Message}" } : null,
    };

    private static ClusterError? Test(HealthCheck check) => check.Test.Items switch
    {
        [] => null,
        ["NONE"] when check == new HealthCheck { Test = check.Test } => null,
        ["NONE"] => ClusterError.Invalid("a health check of NONE cannot have intervals, timeouts or retries: leave them out"),
        ["CMD" or "CMD-SHELL", _, ..] => null,
        _ when NetworkCheck.IsOne(check) => NetworkCheck.Parse(check.Test).Error,
        _ => ClusterError.Invalid(
            "invalid health check: you can use CMD with a program and its arguments, CMD-SHELL with one line, and NONE"),
    };

    private static ClusterError? Span(string what, TimeSpan? span) =>
        span is not { } given || given == TimeSpan.Zero || (given >= Shortest && given <= Longest)
            ? null
            : ClusterError.Invalid($"health {what} {Parsing.GoDuration.Format(given)} is not allowed: 1ms to 24h, or 0s for the image's setting");
}

namespace Cluster.Agent.Runtime;

/// <summary>A container's health check configuration, with all defaults resolved.</summary>
public sealed record HealthCheckConfig
{
    /// <summary>
    /// The check for containers that publish ports but have no health check: until such a container listens, it would
    /// refuse clients. The check is cheap and runs often. After the start period the container counts as running
    /// regardless.
    /// </summary>
    public static readonly HealthCheckConfig OfPorts = new()
    {
        Command = [], StartPeriod = TimeSpan.FromSeconds(30), StartInterval = TimeSpan.FromMilliseconds(500),
    };

    private const string None = "NONE", Program = "CMD", Shell = "CMD-SHELL";
    private static readonly string[] DefaultShell = ["/bin/sh", "-c"];
    private static readonly HealthCheck ReadinessDefaults = new() { Interval = TimeSpan.FromSeconds(5), Timeout = TimeSpan.FromSeconds(5) };
    private static readonly HealthCheck PrimaryDefaults = ReadinessDefaults with { Interval = TimeSpan.FromSeconds(1), Retries = 1 };

    /// <summary>The program and its arguments, run in the container.</summary>
    public required ValueList<string> Command { get; init; }

    /// <summary>What the agent connects to instead of running a command.</summary>
    public NetworkCheck? Target { get; init; }

    /// <summary>Whether the container of a <see cref="Target"/> uses the node's network.</summary>
    public bool IsOnHost { get; init; }

    /// <summary>Names the check in messages, and its process in the container.</summary>
    public string Kind { get; init; } = "health";

    public bool IsOfPorts => Command.IsEmpty && Target is null;

    public TimeSpan Interval { get; init; } = HealthCheck.DefaultInterval;

    public TimeSpan Timeout { get; init; } = HealthCheck.DefaultTimeout;

    public int Retries { get; init; } = HealthCheck.DefaultRetries;

    public TimeSpan StartPeriod { get; init; }

    public TimeSpan StartInterval { get; init; } = HealthCheck.DefaultStartInterval;

    /// <summary>
    /// Merges the settings as Docker does (moby daemon/commit.go): a value that the service omits or sets to 0 comes
    /// from the image, or else from Docker's default.
    /// </summary>
    /// <param name="shell">The image's shell. Empty means <c>/bin/sh -c</c>.</param>
    /// <returns>Null if there is no health check that is a command.</returns>
    /// <exception cref="RuntimeException">The test has none of the known forms.</exception>
    public static HealthCheckConfig? Of(HealthCheck? service, HealthCheck? image, IReadOnlyList<string> shell)
    {
        if (NetworkCheck.IsOne(service)) return null;
        if (CommandOf(service is { Test.IsEmpty: false } ? service.Test : image?.Test ?? [], shell) is not { } command) return null;
        return Merge(command, service, image);
    }

    /// <summary>Returns the health check if the agent makes it itself. It takes no settings from the image.</summary>
    public static HealthCheckConfig? OfNetworkCheck(TaskTemplate? template) =>
        template?.Container.HealthCheck is { } check && NetworkCheck.IsOne(check) ? OfTemplate(template, check, defaults: null) : null;

    public static HealthCheckConfig? OfReadiness(TaskTemplate? template) =>
        template?.Container.Readiness is { } check ? OfTemplate(template, check, ReadinessDefaults) with { Kind = "readiness" } : null;

    public static HealthCheckConfig? OfPrimaryCheck(TaskTemplate? template) =>
        template?.Container.PrimaryCheck is { } check ? OfTemplate(template, check, PrimaryDefaults) with { Kind = "primary" } : null;

    private static HealthCheckConfig OfTemplate(TaskTemplate template, HealthCheck check, HealthCheck? defaults) => NetworkCheck.IsOne(check)
        ? Merge([], check, defaults) with { Target = NetworkCheck.Parse(check.Test).Value, IsOnHost = template.Network == NetworkMode.Host }
        : Merge(CommandOf(check.Test, DefaultShell) ?? [], check, defaults);

    private static HealthCheckConfig Merge(ValueList<string> command, HealthCheck? service, HealthCheck? image)
    {
        return new HealthCheckConfig
        {
            Command = command,
            Interval = FirstGiven(service?.Interval, image?.Interval, HealthCheck.DefaultInterval),
            Timeout = FirstGiven(service?.Timeout, image?.Timeout, HealthCheck.DefaultTimeout),
            Retries = FirstGiven(service?.Retries, image?.Retries, HealthCheck.DefaultRetries),
            StartPeriod = FirstGiven(service?.StartPeriod, image?.StartPeriod, TimeSpan.Zero),
            StartInterval = FirstGiven(service?.StartInterval, image?.StartInterval, HealthCheck.DefaultStartInterval),
        };
    }

    private static ValueList<string>? CommandOf(ValueList<string> test, IReadOnlyList<string> shell)
    {
        if (test.IsEmpty || test[0] == None) return null;
        if (test.Count > 1 && test[0] == Program) return test.Skip(1).ToValueList();
        if (test.Count > 1 && test[0] == Shell) return (shell.Count > 0 ? shell : DefaultShell).Concat(test.Skip(1)).ToValueList();
        throw new RuntimeException(
            $"health check: the test '{string.Join(' ', test)}' is not one of '{None}', '{Program}' with a program and its arguments, "
                + $"and '{Shell}' with a shell command",
            IsTemporary: false);
    }

    private static T FirstGiven<T>(T? service, T? image, T otherwise) where T : struct, IComparable<T> =>
        service is { } own && own.CompareTo(default) > 0 ? own : image is { } given && given.CompareTo(default) > 0 ? given : otherwise;
}

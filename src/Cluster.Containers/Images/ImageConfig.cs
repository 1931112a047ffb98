using Cluster.Model.Validation;

namespace Cluster.Containers.Images;

/// <summary>An image's settings for running containers. Absent lists are empty.</summary>
internal sealed record ImageConfig
{
    public IReadOnlyList<string> Env { get; init; } = [];

    public IReadOnlyList<string> Entrypoint { get; init; } = [];

    public IReadOnlyList<string> Command { get; init; } = [];

    public string WorkingDirectory { get; init; } = "";

    public string User { get; init; } = "";

    public string StopSignal { get; init; } = "";

    /// <summary>The shell for commands in shell form. Empty means <c>/bin/sh -c</c>.</summary>
    public IReadOnlyList<string> Shell { get; init; } = [];

    /// <summary>Null if the image has no health check, or an invalid one.</summary>
    public HealthCheck? HealthCheck { get; init; }

    /// <summary>The paths that get an anonymous volume, in ordinal order.</summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    /// <summary>The exposed ports, such as <c>80/tcp</c>, in ordinal order.</summary>
    public IReadOnlyList<string> Ports { get; init; } = [];

    /// <exception cref="ImageFormatException">The configuration exceeds the limits of a service spec.</exception>
    public static ImageConfig Of(ConfigDocument document)
    {
        if (document.Config is not { } config) return new ImageConfig();
        Limit(config);
        return new ImageConfig
        {
            Env = config.Env ?? [],
            Entrypoint = config.Entrypoint is null or [""] ? [] : config.Entrypoint,
            Command = config.Command ?? [],
            WorkingDirectory = config.WorkingDirectory ?? "",
            User = config.User ?? "",
            StopSignal = config.StopSignal ?? "",
            Shell = config.Shell ?? [],
            HealthCheck = config.Health is { Test: ["CMD" or "CMD-SHELL", _, ..] or ["NONE", ..] } health ? Of(health) : null,
            Volumes = config.Volumes is null ? [] : [.. config.Volumes.Keys.Order(StringComparer.Ordinal)],
            Ports = config.Ports is null ? [] : [.. config.Ports.Keys.Order(StringComparer.Ordinal).Take(SpecLimits.MaxItems + 1)],
        };
    }

    /// <summary>The size is limited because the configuration is copied for each container.</summary>
    private static void Limit(ProcessDocument config)
    {
        (string Name, IEnumerable<string>? Items)[] lists =
        [
            ("Env", config.Env), ("Entrypoint", config.Entrypoint), ("Cmd", config.Command), ("Shell", config.Shell),
            ("Healthcheck", config.Health?.Test), ("Volumes", config.Volumes?.Keys),
            ("WorkingDir, User and StopSignal", [config.WorkingDirectory ?? "", config.User ?? "", config.StopSignal ?? ""]),
        ];
        long characters = 0;
        foreach ((string name, IEnumerable<string>? items) in lists)
        {
            int count = items?.Count() ?? 0;
            if (count > SpecLimits.MaxItems)
                throw new ImageFormatException($"{name} of the image's configuration has {count} entries, more than {SpecLimits.MaxItems}");
            characters += items?.Sum(item => item?.Length ?? 0) ?? 0;
        }

        if (characters <= SpecLimits.MaxTotalText) return;
        throw new ImageFormatException(
            $"the image's container configuration has {characters} characters, more than {SpecLimits.MaxTotalText}");
    }

    private static HealthCheck Of(HealthDocument health) => new()
    {
        Test = health.Test!.ToValueList(),
        Interval = FromNanoseconds(health.Interval),
        Timeout = FromNanoseconds(health.Timeout),
        Retries = health.Retries,
        StartPeriod = FromNanoseconds(health.StartPeriod),
        StartInterval = FromNanoseconds(health.StartInterval),
    };

    private static TimeSpan FromNanoseconds(long nanoseconds) => new(nanoseconds / TimeSpan.NanosecondsPerTick);
}

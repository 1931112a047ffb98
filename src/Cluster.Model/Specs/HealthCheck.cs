namespace Cluster.Model.Specs;

/// <summary>A container's health check. A null field uses the image's value, or else Docker's default.</summary>
public sealed record HealthCheck
{
    public static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan DefaultStartInterval = TimeSpan.FromSeconds(5);
    public const int DefaultRetries = 3;

    /// <summary>
    /// Empty for the image's check, <c>NONE</c> for no check, <c>CMD</c> followed by a program and its arguments, or
    /// <c>CMD-SHELL</c> followed by a shell command. See also <see cref="NetworkCheck"/>.
    /// </summary>
    public ValueList<string> Test { get; init; } = [];

    /// <summary>The time between the end of one check and the start of the next.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>A check that takes longer has failed.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The number of consecutive failed checks that make a container unhealthy.</summary>
    public int? Retries { get; init; }

    /// <summary>The time after the start during which failed checks do not count, until one has succeeded.</summary>
    public TimeSpan? StartPeriod { get; init; }

    /// <summary>The time between checks during the start period.</summary>
    public TimeSpan? StartInterval { get; init; }
}

using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for a service's dependencies, like <c>depends_on</c> in a Compose file.</summary>
internal sealed class DependencyFlags : SpecFlags
{
    private readonly ListFlag _services;

    public DependencyFlags(bool isUpdate)
        : base(isUpdate) => _services = List(
            "--depends-on", "Start after another service: db, or db=started, db=healthy, migration=completed", "dependency",
            "the other service's name");

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => spec with
    {
        DependsOn = _services.Apply(
            spec.DependsOn, _services.Removed(flags).Select(static text => Parse(text).Service), _services.Added(flags).Select(Parse),
            static dependency => dependency.Service),
    };

    /// <summary>Notes each dependency on the health of a service that defines no health check.</summary>
    public static async Task NoteMissingChecksAsync(
        DaemonConnection daemon, CliContext context, IEnumerable<ServiceDependency> dependencies, CancellationToken ct)
    {
        foreach (ServiceDependency other in dependencies)
        {
            if (other.Condition != DependencyCondition.Healthy) continue;
            if (await daemon.FindServiceAsync(other.Service, daemon.Briefly(ct)) is not { } service) continue;
            if (NoteOf(service.ToModel().Spec) is { } note) await context.Error.WriteLineAsync(note);
        }
    }

    private static string? NoteOf(ServiceSpec other) => other.Container.HealthCheck?.Test switch
    {
        null or [] => $"note: {other.Name} sets no health check (--health-cmd): "
            + "unless its image has one, it counts as healthy as soon as it runs",
        ["NONE", ..] => $"note: the health check of {other.Name} is turned off: it counts as healthy as soon as it runs",
        _ => null,
    };

    private static ServiceDependency Parse(string text)
    {
        string[] parts = text.Split('=', 2);
        return new ServiceDependency(parts[0], parts.Length == 1 ? DependencyCondition.Started : parts[1] switch
        {
            "started" => DependencyCondition.Started,
            "healthy" => DependencyCondition.Healthy,
            "completed" => DependencyCondition.Completed,
            _ => throw new CliException($"--depends-on '{text}': the name can be followed by =started, =healthy or =completed"),
        });
    }
}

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

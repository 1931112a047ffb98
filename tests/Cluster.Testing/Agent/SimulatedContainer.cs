using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;

namespace Cluster.Testing.Agent;

/// <summary>A container of a <see cref="SimulatedMachine"/>.</summary>
public sealed class SimulatedContainer(ContainerPlan plan)
{
    private const string Answer = "answer";

    public ContainerPlan Plan { get; internal set; } = plan;

    public RuntimeTaskState State { get; internal set; } = RuntimeTaskState.Created;

    /// <summary>0 unless it runs.</summary>
    public int Pid { get; internal set; }

    public ContainerExit? Exit { get; internal set; }

    /// <summary>As its specification says; the simulated images say nothing.</summary>
    public HealthCheckConfig? Health { get; } = HealthCheckConfig.Of(plan.Container.HealthCheck, null, []);

    /// <summary>What checks of its health find: healthy at first, unless the command of the check is <c>answer N</c>, which ends with N.</summary>
    public HealthResult Condition { get; set; } = plan.Container.HealthCheck?.Test is { Count: 3 } test && test[1] == Answer
        ? new HealthResult(int.Parse(test[2], System.Globalization.CultureInfo.InvariantCulture), "")
        : HealthResult.Healthy;

    /// <summary>What readiness checks find. Null means the same as health checks.</summary>
    public HealthResult? Readiness { get; set; }

    /// <summary>Whether primary checks pass.</summary>
    public bool IsPrimary { get; set; }

    /// <summary>How many looks it takes until it listens on a published port: none of most, and of some there are never enough.</summary>
    public int LooksUntilOpen { get; set; } = (int)(plan.TaskId.Value % 16) switch { 3 => 2, 5 => int.MaxValue, _ => 0 };

    /// <summary>Nobody new is let in.</summary>
    public bool IsClosed { get; internal set; }

    /// <summary>That others have to it.</summary>
    public int OpenConnections { get; set; }

    public TaskClients Clients { get; set; } = TaskClients.None;

    /// <summary>How often its health was checked.</summary>
    public int Checks { get; internal set; }
}

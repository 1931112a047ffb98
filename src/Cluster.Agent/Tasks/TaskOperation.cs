using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Tasks;

/// <summary>
/// A long-running action for one task. A task has one at a time, plus three of <see cref="Check"/> and one each of
/// <see cref="Drain"/> and <see cref="Refresh"/>. All can be repeated.
/// </summary>
public abstract record TaskOperation
{
    /// <summary>
    /// Attaches the network, then creates the container in it. Succeeds with <see cref="OperationOutcome.Prepared"/>.
    /// </summary>
    public sealed record Prepare(NetworkRequest Network, TaskPlan Plan) : TaskOperation;

    /// <summary>Reads the identities of local volumes. Succeeds with <see cref="OperationOutcome.VolumesFound"/>.</summary>
    public sealed record FindVolumes(ValueList<string> Names) : TaskOperation;

    /// <summary>Succeeds with <see cref="OperationOutcome.Started"/>.</summary>
    /// <param name="Ports">The task's host ports.</param>
    public sealed record Start(ValueList<HostPort> Ports) : TaskOperation
    {
        /// <summary>Whether the container starts only for a client.</summary>
        public bool IsOneOff { get; init; }
    }

    /// <summary>Succeeds with <see cref="OperationOutcome.Exited"/>.</summary>
    public sealed record Wait : TaskOperation
    {
        /// <summary>For a one-off task: how to stop it when its client has gone. Otherwise null.</summary>
        public StopOptions? OneOffStop { get; init; }
    }

    /// <summary>Runs one health, readiness or primary check. Succeeds with <see cref="OperationOutcome.Checked"/>.</summary>
    public sealed record Check(HealthCheckConfig Plan) : TaskOperation
    {
        /// <summary>For a readiness check, which also needs <see cref="FindOpen"/> to succeed: the task's host ports.</summary>
        public ValueList<HostPort>? Ports { get; init; }
    }

    /// <summary>
    /// Checks once whether a container without a health check is listening. Succeeds with
    /// <see cref="OperationOutcome.Checked"/>.
    /// </summary>
    public sealed record FindOpen(ValueList<HostPort> Ports) : TaskOperation;

    /// <summary>
    /// Counts the task's inbound connections once. Succeeds with <see cref="OperationOutcome.Draining"/>.
    /// </summary>
    /// <param name="Closing">The network to close to new connections first. Null if it is already closed.</param>
    public sealed record Drain(NetworkRequest? Closing, ServiceId ServiceId) : TaskOperation;

    /// <summary>Reloads the secrets and configs that have changed since the container was created.</summary>
    public sealed record Refresh(ValueList<ContainerSecret> Secrets) : TaskOperation;

    public sealed record Stop(StopOptions Options) : TaskOperation;

    /// <summary>Removes the container, then detaches its network.</summary>
    public sealed record Remove : TaskOperation
    {
        /// <summary>Whether the task keeps its network for another container.</summary>
        public bool IsForRestart { get; init; }
    }

    /// <summary>Removes the logs, which are the task's last remains.</summary>
    public sealed record Purge : TaskOperation;
}

/// <summary>How a <see cref="TaskOperation"/> ended.</summary>
public abstract record OperationOutcome
{
    public sealed record Succeeded : OperationOutcome
    {
        public static readonly Succeeded Instance = new();
    }

    /// <param name="Health">Null if the container has no health check.</param>
    public sealed record Prepared(HealthCheckConfig? Health) : OperationOutcome;

    /// <param name="IsOpen">See <see cref="INetworkDriver.IsOpenAsync"/>.</param>
    public sealed record Started(int Pid, bool IsOpen) : OperationOutcome;

    /// <param name="Volumes">Those of the volumes that the node has.</param>
    public sealed record VolumesFound(ValueList<HeldVolume> Volumes) : OperationOutcome;

    public sealed record Checked(HealthResult Result) : OperationOutcome;

    public sealed record Draining(int OpenConnections, TaskClients Clients) : OperationOutcome;

    public sealed record Exited(ContainerExit Exit) : OperationOutcome;

    public sealed record Failed(string Error, bool IsTemporary, TaskCause Cause = TaskCause.Other) : OperationOutcome;

    /// <summary>The operation was cancelled; how far it got is unknown.</summary>
    public sealed record Cancelled : OperationOutcome
    {
        public static readonly Cancelled Instance = new();
    }
}

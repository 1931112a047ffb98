namespace Cluster.Model.Objects;

/// <summary>Everything that the agent needs to run one task, as assigned by a manager.</summary>
public sealed record TaskAssignment
{
    public required TaskId TaskId { get; init; }

    public required ServiceId ServiceId { get; init; }

    public required string ServiceName { get; init; }

    public Labels ServiceLabels { get; init; } = Labels.Empty;

    public int Slot { get; init; }

    /// <summary>The node's name in the cluster.</summary>
    public string NodeName { get; init; } = "";

    public required TaskTemplate Template { get; init; }

    public TaskState DesiredState { get; init; } = TaskState.Running;

    /// <summary>
    /// The state known to the managers. An agent that lost its local state never goes back to an earlier one.
    /// </summary>
    public TaskState ObservedState { get; init; } = TaskState.Assigned;

    public ValueList<HostPort> HostPorts { get; init; } = [];

    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>See <see cref="Identities.TeamRecord.IsFirewalled"/>.</summary>
    public bool IsFirewalled { get; init; }

    public ValueList<GenericResource> Generic { get; init; } = [];

    /// <summary>The service's current stop periods, or null if they equal the template's.</summary>
    public StopPeriods? StopPeriods { get; init; }

    /// <summary>Whether it is the task's turn to be stopped for failed health checks. Only tasks that have asked get it.</summary>
    public bool RestartsIfUnhealthy { get; init; }

    /// <summary>The policy that the node applies while it cannot reach a leader. Null if only a leader may restart the task.</summary>
    public RestartPolicy? Restart { get; init; }

    /// <summary>The attempts of <see cref="Restart"/> that earlier tasks of the slot have used.</summary>
    public int UsedAttempts { get; init; }

    /// <summary>The volumes behind the mounts of type cluster. Empty once the task has ended.</summary>
    public ValueList<Csi.CsiMount> CsiMounts { get; init; } = [];

    /// <summary>The data that the task must find on the node. It may create its other volumes.</summary>
    public ValueList<Model.Volumes.ExpectedVolume> Volumes { get; init; } = [];
}

/// <summary>The key of an assignment on a node: its kind, and the value of that kind's typed id.</summary>
public readonly record struct AssignmentKey(AssignmentKind Kind, UInt128 Id) : IComparable<AssignmentKey>
{
    /// <summary>Whether the assignment describes networks or their endpoints.</summary>
    public bool IsOfNetworks => Kind is AssignmentKind.Node or AssignmentKind.Network or AssignmentKind.Service or AssignmentKind.Endpoint
        or AssignmentKind.Attachment or AssignmentKind.Routes;

    /// <summary>
    /// Whether a node may store the content on disk. It fetches secrets and configs again after a restart.
    /// </summary>
    public bool IsContentStored => Kind != AssignmentKind.Secret;

    public int CompareTo(AssignmentKey other)
    {
        int order = ((int)Kind).CompareTo((int)other.Kind); // an enum compares as an object
        return order == 0 ? Id.CompareTo(other.Id) : order;
    }

    public static AssignmentKey Of(TaskId id) => new(AssignmentKind.Task, id.Value);

    public static AssignmentKey Of(TemplateId id) => new(AssignmentKind.Template, id.Value);

    public static AssignmentKey Of(NodeId id) => new(AssignmentKind.Node, id.Value);

    public static AssignmentKey Of(SecretId id) => new(AssignmentKind.Secret, id.Value);

    /// <summary>Secrets and configs are called "File" here, as in the release.</summary>
    public override string ToString() => $"{(Kind == AssignmentKind.Secret ? "File" : Kind)} {Base36.Format(Id)}";
}

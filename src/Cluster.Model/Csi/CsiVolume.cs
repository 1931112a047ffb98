using Cluster.Model.Parsing;

namespace Cluster.Model.Csi;

/// <summary>
/// A volume that a CSI driver provides. The record always covers what the driver may have done: a step is stored
/// before its call is made, and is removed only when the driver has confirmed the opposite step. Stored from
/// <see cref="FeatureLevels.Second"/> on.
/// </summary>
public sealed record CsiVolume
{
    public required CsiVolumeId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required CsiVolumeSpec Spec { get; init; }

    /// <summary>The version that updates name. <see cref="Meta"/> changes with every call.</summary>
    public ulong SpecVersion { get; init; }

    /// <summary>Null until the driver has created the volume.</summary>
    public CsiVolumeInfo? Info { get; init; }

    /// <summary>The node whose controller was called last. It is called again while it is available.</summary>
    public NodeId Controller { get; init; }

    /// <summary>The topology of that node. A controller elsewhere may manage other storage.</summary>
    public Labels ControllerTopology { get; init; } = Labels.Empty;

    /// <summary>A call to create the volume has had no clear answer.</summary>
    public bool MayExist { get; init; }

    public bool Removing { get; init; }

    /// <summary>The driver's id of the snapshot from which the volume is created.</summary>
    public string SourceHandle { get; init; } = "";

    /// <summary>The tasks that were scheduled with the volume and may still use it.</summary>
    public ValueList<CsiUser> Users { get; init; } = [];

    /// <summary>The nodes that have the volume, or may have it.</summary>
    public ValueList<CsiAttachment> Attachments { get; init; } = [];

    public ValueList<CsiSnapshot> Snapshots { get; init; } = [];

    /// <summary>The one call that is under way. A new leader repeats it.</summary>
    public CsiCall? Call { get; init; }

    /// <summary>Why the volume is not created, expanded or deleted yet.</summary>
    public CsiProblem Problem { get; init; } = CsiProblem.None;

    public string Name => Spec.Name;

    public bool MustGrow => Info is { } info && Spec.RequiredBytes > info.CapacityBytes;

    /// <summary>The first problem of the volume or of an attachment. Empty if there is none.</summary>
    public string FirstProblem => Attachments.Select(static one => one.Problem).Prepend(Problem)
        .Concat(Snapshots.Where(static one => one.Removing).Select(static one => one.Problem))
        .FirstOrDefault(static problem => problem.Message.Length > 0)?.Message ?? "";

    /// <summary>The state for lists, beginning with Swarm's words.</summary>
    public string Status => (this switch
    {
        { Removing: true } => "pending removal",
        { Info: null } => "pending creation",
        { MustGrow: true } => $"growing to {ByteSize.Format(Spec.RequiredBytes)}",
        { Attachments.Count: 0 } => "created",
        { Attachments.Count: 1 } => "in use (1 node)",
        _ => $"in use ({Attachments.Count} nodes)",
    }) + (FirstProblem is { Length: > 0 } problem ? $": {problem}" : "");

    public CsiAttachment? AttachmentOn(NodeId node) => Attachments.FirstOrDefault(one => one.NodeId == node);

    public CsiSnapshot? FindSnapshot(string name) => Snapshots.FirstOrDefault(one => one.Name == name);

    public CsiVolume With(CsiAttachment changed) => this with
    {
        Attachments = [.. Attachments.Where(one => one.NodeId != changed.NodeId).Append(changed).OrderBy(static one => one.NodeId)],
    };

    public CsiVolume With(CsiSnapshot changed) => this with
    {
        Snapshots = [.. Snapshots.Where(one => one.Name != changed.Name).Append(changed).OrderBy(static one => one.Number)],
    };

    public CsiVolume Without(CsiAttachment gone) =>
        this with { Attachments = [.. Attachments.Where(one => one.NodeId != gone.NodeId)] };

    public CsiVolume Without(CsiSnapshot gone) =>
        this with { Snapshots = [.. Snapshots.Where(one => one.Name != gone.Name)] };
}

/// <summary>Identifies a cluster volume.</summary>
public readonly record struct CsiVolumeId(UInt128 Value) : ITypedId<CsiVolumeId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static CsiVolumeId From(UInt128 value) => new(value);
    public int CompareTo(CsiVolumeId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>What the driver has said about a volume.</summary>
/// <param name="Handle">The driver's id of the volume.</param>
/// <param name="Context">Values that later calls pass back to the driver.</param>
/// <param name="Accessible">The topologies from which the volume is reachable. Empty means all.</param>
/// <param name="NeedsAttach">The controller attaches the volume to a node before that node mounts it.</param>
/// <param name="NodeBytes">The size to which nodes must grow the file system. 0 if they need not. It exceeds the
/// capacity while a driver that expands only on nodes has yet to do so.</param>
public sealed record CsiVolumeInfo(
    string Handle, long CapacityBytes, Labels Context, ValueList<Labels> Accessible, bool NeedsAttach, long NodeBytes = 0)
{
    public bool IsReachableFrom(Labels topology) =>
        Accessible.IsEmpty || Accessible.Any(place => CsiDriver.IsWithin(topology, place));
}

/// <param name="Mount">The index among the mounts of the task's template.</param>
public sealed record CsiUser(TaskId TaskId, NodeId NodeId, int Mount, bool IsWriter);

/// <summary>Each state but Mounted names a step that may have happened wholly, partly or not at all.</summary>
public enum CsiAttachmentState { Attaching, Mounting, Mounted, Unmounting, Detaching }

/// <param name="NodeHandle">The driver's id of the node, kept for the time after the node's removal.</param>
public sealed record CsiAttachment(NodeId NodeId, string NodeHandle, CsiAttachmentState State)
{
    /// <summary>Values from the controller for the node, such as the path of a disk.</summary>
    public Labels Context { get; init; } = Labels.Empty;

    /// <summary>The node's <see cref="NodeDescription.CsiBoot"/> when it mounted the volume.</summary>
    public string Boot { get; init; } = "";

    /// <summary>The size to which the node has grown the file system.</summary>
    public long Bytes { get; init; }

    public CsiProblem Problem { get; init; } = CsiProblem.None;
}

/// <param name="Number">The version at which the snapshot was asked for. It makes the driver's name unique.</param>
public sealed record CsiSnapshot(string Name, ulong Number, ClusterTime CreatedAt)
{
    /// <summary>The driver's parameters. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
    public Labels Parameters { get; init; } = Labels.Empty;

    /// <summary>The driver's id of the snapshot. Empty until the driver has begun to create it.</summary>
    public string Handle { get; init; } = "";

    public long SizeBytes { get; init; }

    public bool IsReady { get; init; }

    /// <summary>A call to create the snapshot has had no clear answer.</summary>
    public bool MayExist { get; init; }

    public bool Removing { get; init; }

    public CsiProblem Problem { get; init; } = CsiProblem.None;
}

/// <summary>Why a step has not happened yet.</summary>
/// <param name="Failures">The number of failed calls in a row. 0 if the step only waits for something.</param>
public sealed record CsiProblem(string Message, int Failures = 0, ClusterTime RetryAt = default)
{
    public static readonly CsiProblem None = new("");
}

/// <summary>The volume behind one mount of a task, as the task's node learns it.</summary>
/// <param name="Mount">The index among the mounts of the task's template.</param>
/// <param name="Obstacle">Why the task cannot use the volume yet. Empty when the node has mounted it.</param>
public sealed record CsiMount(int Mount, CsiVolumeId VolumeId, string Name, bool IsBlock, string Obstacle);

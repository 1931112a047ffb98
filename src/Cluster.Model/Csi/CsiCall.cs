namespace Cluster.Model.Csi;

/// <summary>The steps that a driver is asked for. Mount is NodeStageVolume and NodePublishVolume together.</summary>
public enum CsiCallKind
{
    Create, Delete, Expand, Attach, Detach, Mount, Unmount, ExpandOnNode, CreateSnapshot, DeleteSnapshot,
}

/// <summary>A call to a driver. Making it twice has the effect of making it once.</summary>
/// <param name="Number">Grows from call to call, so that a node can refuse a call that arrives late.</param>
/// <param name="Runner">The node that calls the driver.</param>
public sealed record CsiCall(CsiCallKind Kind, ulong Number, NodeId Runner, TimeSpan Timeout)
{
    /// <summary>The node of the attachment that the call is about.</summary>
    public NodeId NodeId { get; init; }

    /// <summary>The name of the snapshot that the call is about.</summary>
    public string Snapshot { get; init; } = "";

    /// <summary>The size that the call asks for.</summary>
    public long Bytes { get; init; }

    /// <summary>The runner's <see cref="NodeDescription.CsiBoot"/> when the call was planned.</summary>
    public string Boot { get; init; } = "";

    public bool IsOfNode => Kind is CsiCallKind.Mount or CsiCallKind.Unmount or CsiCallKind.ExpandOnNode;
}

/// <summary>The outcome of a call. After an error the call may have had its effect, unless it was refused.</summary>
public sealed record CsiResult
{
    public static readonly CsiResult Done = new();

    public string Error { get; init; } = "";

    /// <summary>The driver has refused the request itself, so it has created nothing.</summary>
    public bool IsRefused { get; init; }

    /// <summary>The driver's id of a new volume or snapshot.</summary>
    public string Handle { get; init; } = "";

    public long Bytes { get; init; }

    public Labels Context { get; init; } = Labels.Empty;

    public ValueList<Labels> Accessible { get; init; } = [];

    public bool NeedsAttach { get; init; }

    public bool NeedsNodeExpansion { get; init; }

    /// <summary>Whether a snapshot is complete.</summary>
    public bool IsReady { get; init; }

    public static CsiResult Failed(string error) => new() { Error = error };
}

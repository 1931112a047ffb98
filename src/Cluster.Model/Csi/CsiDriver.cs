using Cluster.Model.Validation;

namespace Cluster.Model.Csi;

/// <summary>A driver that answers on a node, with what its controller and its node service there can do.</summary>
public sealed record CsiDriver(string Name, string Version, CsiFeatures Features)
{
    /// <summary>The most drivers that a node reports.</summary>
    public const int MaxOnNode = 16;

    /// <summary>The container label that makes a service a driver. Its value is the path of the socket.</summary>
    public const string SocketLabel = "cluster.csi.socket";

    /// <summary>The container label that limits a driver to <c>controller</c> or <c>node</c>.</summary>
    public const string RoleLabel = "cluster.csi.role";

    public const string ControllerRole = "controller", NodeRole = "node";

    /// <summary>The driver's id of the node. Empty if only its controller runs there.</summary>
    public string NodeHandle { get; init; } = "";

    public Labels Topology { get; init; } = Labels.Empty;

    /// <summary>The most volumes that the node can have attached. 0 means no limit.</summary>
    public long MaxVolumes { get; init; }

    public bool Has(CsiFeatures features) => (Features & features) == features;

    /// <summary>Returns all strings that the driver has chosen.</summary>
    public IEnumerable<string> Texts() =>
        [Name, Version, NodeHandle, .. Topology.Items.Select(static segment => segment.Key + segment.Value)];

    public static CsiDriver? On(NodeRecord? node, string name) =>
        node?.Description.CsiDrivers.FirstOrDefault(driver => driver.Name == name);

    /// <summary>Whether a node's topology has all segments of a place.</summary>
    public static bool IsWithin(Labels topology, Labels place) =>
        place.Items.All(segment => topology.Get(segment.Key) == segment.Value);

    public static bool IsDriver(ContainerSpec container) => container.Labels.Get(SocketLabel) is not null;

    /// <summary>Checks the labels that make a container a driver.</summary>
    public static ClusterError? Validate(Labels labels)
    {
        if (labels.Get(SocketLabel) is not { } socket) return null;
        if (!TextRules.IsAbsolutePath(socket) || socket.LastIndexOf('/') == 0 || socket.EndsWith('/'))
            return ClusterError.Invalid(
                $"label {SocketLabel}={socket} is not allowed: give a socket in a directory, such as /csi/csi.sock");
        return labels.Get(RoleLabel) is { } role and not (ControllerRole or NodeRole)
            ? ClusterError.Invalid($"label {RoleLabel}={role} is not allowed: {ControllerRole}, {NodeRole}")
            : null;
    }
}

/// <summary>The capabilities of a driver that matter here. The numbers are stored.</summary>
[Flags]
public enum CsiFeatures
{
    None = 0,

    /// <summary>A controller that creates and deletes volumes.</summary>
    Controller = 1,
    Attach = 2,
    AttachReadOnly = 4,
    Expand = 8,
    ExpandInUse = 16,
    Snapshots = 32,
    Capacity = 64,
    Topology = 128,
    Stage = 256,
    ExpandOnNode = 512,
}

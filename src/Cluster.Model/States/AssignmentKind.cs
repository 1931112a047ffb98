namespace Cluster.Model.States;

/// <summary>
/// The kinds of assignments that managers send to nodes, in the order in which a node applies them (a task refers to
/// its template). The numbers are used on the wire and in the nodes' files.
/// </summary>
public enum AssignmentKind
{
    /// <summary>The template of one of the node's tasks, keyed by <see cref="Ids.TemplateId"/>.</summary>
    Template = 1,

    /// <summary>A task assigned to the node, keyed by <see cref="Ids.TaskId"/>.</summary>
    Task = 2,

    /// <summary>
    /// The content of a secret or config that a task on the node needs, keyed by <see cref="Ids.SecretId"/>.
    /// </summary>
    Secret = 3,

    /// <summary>
    /// A node of the cluster, including this one, keyed by <see cref="Ids.NodeId"/>. Sent while the node is on a
    /// network.
    /// </summary>
    Node = 4,

    /// <summary>A network that the node takes part in, keyed by <see cref="Ids.NetworkId"/>.</summary>
    Network = 5,

    /// <summary>
    /// A service on one of the node's networks or in the routing mesh, keyed by <see cref="Ids.ServiceId"/>.
    /// </summary>
    Service = 6,

    /// <summary>The location of a task of an assigned service, keyed by <see cref="Ids.TaskId"/>.</summary>
    Endpoint = 7,

    /// <summary>
    /// The cluster network attachments of a standalone container on the node, keyed by <see cref="Ids.TaskId"/>.
    /// </summary>
    Attachment = 8,

    /// <summary>
    /// The node's duty for a volume that has copies or is moving, keyed by <see cref="Ids.VolumeId"/>.
    /// </summary>
    Volume = 100,

    /// <summary>The routes of a service, keyed by <see cref="Ids.ServiceId"/>. Every node gets them.</summary>
    Routes = 120,
}

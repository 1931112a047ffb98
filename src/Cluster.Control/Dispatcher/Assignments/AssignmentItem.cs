using System.Runtime.CompilerServices;
using Cluster.Model.Hashing;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// One item of a node's assignments. Its kind is declared here and encoded by Cluster.Api's AssignmentCodec.
/// </summary>
/// <param name="Digest">Changes whenever the content changes.</param>
/// <param name="Content">An object of the type that belongs to the kind.</param>
public sealed record AssignmentItem(AssignmentKey Key, UInt128 Digest, object Content)
{
    /// <summary>Thousands of nodes may hold the same template.</summary>
    private static readonly ConditionalWeakTable<TaskTemplate, AssignmentItem> Templates = [];

    public static AssignmentItem Of(TaskTemplate template) =>
        Templates.GetValue(template, static one => new(AssignmentKey.Of(one.Id), AssignmentDigest.Of(one), one));

    public static AssignmentItem Of(TaskAssignment task) => new(AssignmentKey.Of(task.TaskId), AssignmentDigest.Of(task), task);

    public static AssignmentItem Of(SecretRecord file) => new(AssignmentKey.Of(file.Id), AssignmentDigest.Of(file), file);

    public static AssignmentItem Of(NodeEndpoint node) => new(AssignmentKey.Of(node.Id), AssignmentDigest.Of(node), node);

    public static AssignmentItem Of(NetworkAssignment network) =>
        new(new(AssignmentKind.Network, network.Id.Value), AssignmentDigest.Of(network), network);

    public static AssignmentItem Of(ServiceEndpoint service) =>
        new(new(AssignmentKind.Service, service.Id.Value), AssignmentDigest.Of(service), service);

    public static AssignmentItem Of(TaskEndpoint task) => new(new(AssignmentKind.Endpoint, task.Id.Value), AssignmentDigest.Of(task), task);

    public static AssignmentItem Of(ContainerAttachment container) =>
        new(new(AssignmentKind.Attachment, container.Id.Value), AssignmentDigest.Of(container), container);

    public static AssignmentItem Of(VolumeAssignment volume) =>
        new(new(AssignmentKind.Volume, volume.Id.Value), AssignmentDigest.Of(volume), volume);

    /// <summary>Omits the content, which may be a secret.</summary>
    public override string ToString() => Key.ToString();
}

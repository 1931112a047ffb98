using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Objects;

namespace Cluster.Testing.Agent;

/// <summary>Differences as an agent gets them, without the way over the wire.</summary>
public static class SentAssignments
{
    public static ManagerMessage.Assignments ToMessage(this AssignmentDelta delta) =>
        Message(delta.Position.Incarnation, delta.Position.Version, delta.IsComplete, delta.Put, delta.Removed, delta.Digest);

    public static ManagerMessage.Assignments Message(
        ulong incarnation, ulong version, bool isComplete, IReadOnlyList<AssignmentItem> put, IReadOnlyList<AssignmentKey> removed, UInt128 digest) =>
        new(incarnation, version, isComplete, [.. put.Select(Pack)], removed, digest)
        {
            Observed =
                [.. put.Select(item => item.Content).OfType<TaskAssignment>().Select(task => new ObservedTask(task.TaskId, task.ObservedState))],
        };

    /// <summary>All that a node is to hold that has these tasks and nothing else.</summary>
    public static ManagerMessage.Assignments Complete(ulong incarnation, ulong version, params TaskAssignment[] tasks)
    {
        AssignmentItem[] items = [.. ItemsOf(tasks)];
        return Message(incarnation, version, isComplete: true, items, [], DigestOf(items));
    }

    public static UInt128 DigestOf(params TaskAssignment[] tasks) => DigestOf(ItemsOf(tasks));

    public static UInt128 DigestOf(IEnumerable<AssignmentItem> items) => items.Aggregate(UInt128.Zero, (sum, item) => unchecked(sum + item.Digest));

    /// <summary>The tasks with their templates.</summary>
    public static IEnumerable<AssignmentItem> ItemsOf(IEnumerable<TaskAssignment> tasks) =>
        tasks.Select(task => task.Template).DistinctBy(template => template.Id).Select(AssignmentItem.Of).Concat(tasks.Select(AssignmentItem.Of));

    public static PackedItem Pack(AssignmentItem item) => AssignmentCodec.Pack(item.Key, item.Digest, item.Content);
}

using System.Runtime.CompilerServices;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Objects;
using AssignmentItem = Cluster.Control.Dispatcher.Assignments.AssignmentItem;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Encodes assignment deltas as messages. A large delta is split into several messages, which the agent applies as one.
/// Items that go to many agents are encoded once. Thread-safe.
/// </summary>
internal sealed class AssignmentMessages
{
    private const int MaxItems = 1_000;

    /// <summary>Well below an agent's message size limit, even with the largest config added.</summary>
    private const int MaxBytes = 1 << 20;

    private readonly ConditionalWeakTable<object, V1.AssignmentItem> _written = [];
    private long _itemsSent;
    private long _bytesSent;

    /// <summary>The totals sent over all sessions so far.</summary>
    public (long Items, long Bytes) Sent => (Interlocked.Read(ref _itemsSent), Interlocked.Read(ref _bytesSent));

    public void CountSent(Assignments message)
    {
        Interlocked.Add(ref _itemsSent, message.Put.Count + message.Removed.Count);
        Interlocked.Add(ref _bytesSent, message.CalculateSize());
    }

    /// <summary>Returns at least one message, so that the agent always learns the version.</summary>
    public IEnumerable<ManagerMessage> Of(AssignmentDelta delta)
    {
        Assignments part = Begin(delta, delta.IsComplete);
        int bytes = 0;
        foreach (AssignmentKey key in delta.Removed)
        {
            if (part.Removed.Count == MaxItems)
            {
                yield return Continued(part);
                part = Begin(delta, isComplete: false);
            }

            part.Removed.Add(key.ToProto());
        }

        foreach (AssignmentItem item in delta.Put)
        {
            V1.AssignmentItem written = Write(item);
            if (part.Put.Count == MaxItems || (bytes > 0 && bytes + written.Content.Length > MaxBytes))
            {
                yield return Continued(part);
                (part, bytes) = (Begin(delta, isComplete: false), 0);
            }

            part.Put.Add(written);
            bytes += written.Content.Length;
            if (item.Content is Model.Objects.TaskAssignment task)
                part.Observed.Add(new ObservedTask { TaskId = written.Id, State = task.ObservedState.ToProto() });
        }

        part.Digest = AssignmentCodec.DigestToProto(delta.Digest);
        yield return new ManagerMessage { Assignments = part };
    }

    private static Assignments Begin(AssignmentDelta delta, bool isComplete) =>
        new() { Incarnation = delta.Position.Incarnation, Version = delta.Position.Version, Complete = isComplete };

    private static ManagerMessage Continued(Assignments part)
    {
        part.More = true;
        return new ManagerMessage { Assignments = part };
    }

    /// <summary>A task's assignment is not cached, because it is for one node and is rebuilt each time.</summary>
    private V1.AssignmentItem Write(AssignmentItem item) => item.Content is Model.Objects.TaskAssignment
        ? Pack(item)
        : _written.GetValue(item.Content, _ => Pack(item));

    private static V1.AssignmentItem Pack(AssignmentItem item) => AssignmentCodec.Pack(item.Key, item.Digest, item.Content).ToProto();
}

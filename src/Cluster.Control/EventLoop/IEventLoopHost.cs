using Cluster.Raft;
using Cluster.Store.Sequencing;

namespace Cluster.Control.EventLoop;

/// <summary>
/// The environment of an <see cref="EventLoopCore"/>. Its methods are called on the event loop and must neither block
/// nor submit.
/// </summary>
public interface IEventLoopHost
{
    /// <summary>
    /// Asks Raft for the index that a read arriving now must see. The answer arrives in <see cref="Ready.Reads"/>.
    /// </summary>
    void ReadIndex(ulong token);

    /// <summary>
    /// Proposes entries for this term only, all or none. If they are not accepted, <paramref name="dropped"/> must be
    /// run on the event loop.
    /// </summary>
    void Propose(ulong term, IReadOnlyList<ReadOnlyMemory<byte>> entries, Action dropped);

    /// <summary>Makes this state visible to readers.</summary>
    void Publish(StoreSnapshot committed);

    /// <summary>Makes this leadership status visible to readers.</summary>
    void Publish(Leadership leadership);

    /// <summary>Reports why a control loop did not do something.</summary>
    void Explain(Report report);

    /// <summary>
    /// Reports a bug: an internal command or a pass of the control loops returned an error or threw, and no caller
    /// waits for it.
    /// </summary>
    void Fail(string actor, SubmitOutcome outcome);
}

/// <summary>A committed state with its log index and the number of log bytes applied since startup.</summary>
public readonly record struct AppliedState(ulong Index, long LogBytes, StoreSnapshot State);

/// <summary>The current leader, as far as this manager knows.</summary>
/// <param name="Leader">None during an election or without contact to a leader.</param>
/// <param name="IsHere">Whether this manager leads and has published everything that was committed before.</param>
public sealed record Leadership(ulong Term, MemberId Leader, bool IsHere)
{
    public static readonly Leadership None = new(0, MemberId.None, IsHere: false);
}

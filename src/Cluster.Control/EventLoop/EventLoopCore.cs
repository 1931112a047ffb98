using Cluster.Raft;
using Cluster.Store.Replication;
using Cluster.Store.Sequencing;

namespace Cluster.Control.Turns;

/// <summary>
/// Owns replica, sequencer, kernel and cluster clock of a manager. Everything that reads or writes the speculative state is work for a turn.
/// After the work a turn lets the kernel draw its conclusions, hands proposals to consensus, publishes what is committed, and only then
/// answers: whoever got an answer finds its effect in what is published. One thread; during a turn time stands still.
/// </summary>
public sealed partial class ControlCore : IReplicatedLog, IHeadObserver
{
    private static readonly TimeSpan LongestRest = TimeSpan.FromHours(1);

    /// <summary>The wall clock of a machine that has slept is believed after a while only: cluster time never goes back.</summary>
    private static readonly TimeSpan WakingTime = TimeSpan.FromSeconds(30);

    private readonly SequencerOptions _options;
    private readonly IIdSource _ids;
    private readonly Random _random;
    private readonly IControlHost _host;
    private readonly ClusterClock _clock = new();
    private readonly List<(ulong Version, ReadOnlyMemory<byte> Bytes)> _proposals = [];
    private readonly List<Action> _answers = [];
    private readonly List<ChangeBatch> _committedBatches = [];
    private readonly ReadBarrier _reads = new();
    private TimeSpan _monotonic;
    private TimeSpan? _behindSince;
    private DateTimeOffset _wall;
    private Leadership _leadership = Leadership.None;
    private ulong _appliedIndex;
    private long _logBytes;
    private bool _kernelIsOut;
    private ClusterTime? _kernelWake;

    public ControlCore(
        StoreSnapshot start, ulong appliedIndex, SequencerOptions options, KernelOptions kernelOptions, IIdSource ids, Random random,
        IControlHost host)
    {
        (_options, _ids, _random, _host, _appliedIndex) = (options, ids, random, host, appliedIndex);
        Replica = new StoreReplica(new StoreReplicaOptions(), start);
        Sequencer = new Sequencer(Replica, this, this, options);
        Kernel = new Kernel(kernelOptions);
    }

    /// <summary>Any thread may read it. Ahead of what is published.</summary>
    public StoreReplica Replica { get; }

    /// <summary>Cluster time of this turn.</summary>
    public ClusterTime Now => _clock.Now(_monotonic, _wall);

    /// <summary>The machine's time of this turn, since any moment: what a manager measures by itself.</summary>
    public TimeSpan Elapsed => _monotonic;

    /// <summary>The index of the log up to which entries are applied. Any thread.</summary>
    public ulong AppliedIndex => Volatile.Read(ref _appliedIndex);

    /// <summary>What is committed and applied.</summary>
    public AppliedState State => new(_appliedIndex, _logBytes, Replica.Committed);

    /// <summary>Proposed and not committed.</summary>
    public int UnacknowledgedEntries => Sequencer.UnacknowledgedEntries;

    /// <summary>That wait for room among those, or for leadership to be complete.</summary>
    public int WaitingChanges => Sequencer.WaitingSubmissions;

    /// <summary>Told when leadership is complete (true), again when time was lost in which nobody was heard, and when it is over.</summary>
    public event Action<bool>? LeadershipChanged;

    /// <summary>Told of each committed batch, after it was published.</summary>
    public event Action<StoreSnapshot, IReadOnlyList<Change>>? BatchCommitted;

    /// <summary>Told after each publication of committed batches.</summary>
    public event Action<AppliedState>? Applied;

    /// <summary>Told when a snapshot of the leader's has replaced the state, after it was published: every row may be another.</summary>
    public event Action<AppliedState>? Restored;

    /// <summary>Told before each pass of the kernel, and after it how many rows it has written: time is measured by who has a clock.</summary>
    public event Action? KernelStarting;

    /// <inheritdoc cref="KernelStarting"/>
    public event Action<int>? KernelEnded;

    /// <summary>For the simulator's invariants: each entry, when it has been applied.</summary>
    internal event Action<LogEntry, ApplyResult>? EntryApplied;

    internal Sequencer Sequencer { get; }

    internal Kernel Kernel { get; }

    /// <summary>For the simulator's invariants: nothing waits for the kernel, and it waits for nothing but time.</summary>
    internal bool KernelIsIdle =>
        _leadership.IsHere && !_kernelIsOut && !Kernel.HasWork && Kernel.Version == Sequencer.Head.Version && Now < _kernelWake;

    /// <param name="work">What has come since the last turn.</param>
    /// <param name="monotonic">The time since any moment, the same one for all turns.</param>
    /// <param name="wall">What the machine's clock says.</param>
    /// <returns>When the next turn is due, though no work comes; null: not at all.</returns>
    public TimeSpan? Run(IEnumerable<Action> work, TimeSpan monotonic, DateTimeOffset wall)
    {
        (_monotonic, _wall) = (monotonic, wall);
        MakeUpForSleep();
        foreach (Action action in work) action();
        if (_reads.Begin() is { } read) _host.ReadIndex(read);
        Flush();
        if (RunKernel()) Flush();
        Publish();
        if (Sequencer.State != LeadershipState.Leading) return null;
        if (Kernel.HasWork && Sequencer.UnacknowledgedEntries == 0) return TimeSpan.Zero;
        return _kernelWake is not { } wake ? null : wake <= Now ? TimeSpan.Zero : wake - Now < LongestRest ? wake - Now : LongestRest;
    }

    bool IReplicatedLog.Propose(ulong term, ulong version, ReadOnlyMemory<byte> entry)
    {
        _proposals.Add((version, entry));
        return true;
    }

    void IReplicatedLog.Confirm(Action<bool> answer) => _reads.Add(answer);

    void IHeadObserver.HeadAdvanced(ulong previousVersion, StoreSnapshot head, IReadOnlyList<Change> changes) =>
        Kernel.Note(previousVersion, head.Version, changes);

    /// <summary>Proposals that rest on a lost one go with it: nobody would hear that those were lost too.</summary>
    void IHeadObserver.HeadReset(StoreSnapshot head)
    {
        _proposals.RemoveAll(proposal => proposal.Version > head.Version);
        Kernel.Rebuild(head);
    }

    /// <summary>A leader whose machine has slept, or whose clock was set right after it had begun, begins anew at the wall clock.</summary>
    private void MakeUpForSleep()
    {
        TimeSpan behind = _leadership.IsHere ? _clock.Behind(_monotonic, _wall) : TimeSpan.Zero;
        if (behind <= ClusterClock.StepThreshold || behind > ClusterClock.MaxStep)
        {
            _behindSince = null;
            return;
        }

        if (_behindSince is null)
        {
            _behindSince = _monotonic;
            LeadershipChanged?.Invoke(true); // nobody could be heard meanwhile
        }

        if (_monotonic - _behindSince < WakingTime) return;
        _behindSince = null;
        Kernel.Rebuild(Sequencer.Head);
        BeginLeadership();
    }

    private void Flush()
    {
        if (_proposals.Count == 0) return;
        (ulong term, ulong first) = (Sequencer.Term, _proposals[0].Version);
        ReadOnlyMemory<byte>[] entries = [.. _proposals.Select(proposal => proposal.Bytes)];
        _proposals.Clear();
        _host.Propose(term, entries, () => Sequencer.ProposalDropped(term, first));
    }

    /// <summary>Whether the kernel wrote something.</summary>
    private bool RunKernel()
    {
        if (_kernelIsOut || Sequencer.State != LeadershipState.Leading || Sequencer.Head.Cluster is null) return false;
        if (Sequencer.WaitingSubmissions > 0 || Sequencer.UnacknowledgedEntries >= _options.MaxUnacknowledgedEntries) return false;
        if (!Kernel.HasWork && Now < _kernelWake) return false;

        _kernelIsOut = true;
        Decision decision = default;
        Sequencer.Submit(new Submission
        {
            Actor = "kernel",
            IsInternal = true,
            Now = Now,
            Body = transaction =>
            {
                _kernelIsOut = false;
                KernelStarting?.Invoke();
                decision = Kernel.Run(transaction, _ids, _random);
                KernelEnded?.Invoke(transaction.IsEmpty ? 0 : transaction.Changes.Count);
                return null;
            },
            Completion = KernelPassEnded,
        });
        _kernelWake = decision.NextWake;
        if (!decision.Reports.IsDefault) foreach (Report report in decision.Reports) _host.Explain(report);
        return _proposals.Count > 0;
    }

    private void KernelPassEnded(SubmitOutcome outcome)
    {
        _kernelIsOut = false;
        if (outcome.Status is SubmitStatus.Committed or SubmitStatus.Unknown or SubmitStatus.NotLeader) return;

        // Its caches hold what was not written.
        _host.Fail("kernel", outcome);
        Kernel.Rebuild(Sequencer.Head);
    }

    private void Publish()
    {
        _host.Publish(Replica.Committed);
        foreach (ChangeBatch batch in _committedBatches) BatchCommitted?.Invoke(Replica.Committed, batch.Changes);
        if (_committedBatches.Count > 0) Applied?.Invoke(State);
        _committedBatches.Clear();
        _reads.Applied(_appliedIndex);
        foreach (Action answer in _answers) answer();
        _answers.Clear();
    }
}

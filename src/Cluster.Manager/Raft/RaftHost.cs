using System.Threading.Channels;
using Cluster.Manager.EventLoop;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Messages;
using Cluster.Raft.Storage;

namespace Cluster.Manager.Raft;

/// <summary>
/// Drives one <see cref="RaftCore"/>. Iterations, of which only one runs at a time, own the core. A separate thread
/// owns the disk, so that many batches share one sync and a slow sync delays no heartbeat. A thread that posts while no
/// iteration runs executes one itself, because at low concurrency waking another thread would dominate the commit
/// latency. The core's output goes to <c>progressed</c> in order, within an iteration. Invariant: an iteration never
/// waits for the disk, the transport or the callback, and the disk never waits for an iteration.
/// </summary>
internal sealed class RaftHost
{
    /// <summary>The election timeout is at least ten ticks (500-1,000 ms); heartbeats go out every 100 ms.</summary>
    public static readonly TimeSpan TickLength = TimeSpan.FromMilliseconds(50);

    private const int MaxQueuedInputs = 65_536;

    private readonly RaftCore _core;
    private readonly IRaftStorage _storage;
    private readonly IRaftTransport _transport;
    private readonly TimeProvider _timeProvider;
    private readonly Action<Ready, Stream?> _progressed;
    private readonly BatchQueue _batches = new();
    private readonly TaskCompletionSource _turnsEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Action<RaftCore> _runTicks;

    // Holds messages and actions on the core. Messages are frequent, so they are queued without a closure.
    private readonly Channel<object> _inputs = Channel.CreateBounded<object>(new BoundedChannelOptions(MaxQueuedInputs) { SingleReader = true });
    private ulong _persisted;
    private ulong _persistedTaken;

    // Owned by the running iteration.
    private readonly List<(ulong Batch, TaskCompletionSource Synced)> _awaited = [];
    private int _turnIsTaken = 1;
    private Ticker? _ticker;
    private volatile bool _isStopping;
    private ulong _leader;
    private int _ticksDue;
    private volatile RaftMembership _membership;
    private volatile RaftMembership _committedMembership;

    public RaftHost(
        MemberId self,
        IRaftStorage storage,
        RecoveredLog recovered,
        Random random,
        IRaftTransport transport,
        TimeProvider timeProvider,
        Action<Ready, Stream?> progressed,
        RaftOptions? options = null)
    {
        _core = new RaftCore(self, options ?? new RaftOptions(), recovered, random);
        (_storage, _transport, _timeProvider, _progressed) = (storage, transport, timeProvider, progressed);
        (_membership, _committedMembership) = (_core.Membership, _core.CommittedMembership);
        _runTicks = RunTicks;
    }

    /// <summary>
    /// Options for a follower to wait at least so long for its leader. Heartbeats stay as frequent, so managers with
    /// different timeouts work together while the setting is changed one by one.
    /// </summary>
    public static RaftOptions OptionsFor(TimeSpan electionTimeout)
    {
        RaftOptions usual = new();
        int ticks = (int)Math.Ceiling(electionTimeout / TickLength);
        int stallTicks = usual.StorageStallTicks * ticks / usual.ElectionTicks;
        return usual with { ElectionTicks = ticks, StorageStallTicks = stallTicks };
    }

    public MemberId Self => _core.Self;

    /// <summary>Whether the disk has room for new data. Safe on any thread.</summary>
    public Observed<DiskSpace> Room { get; } = new(DiskSpace.Enough);

    /// <summary>The newest configuration in the log, which is already in effect. Safe on any thread.</summary>
    public RaftMembership Membership => _membership;

    /// <summary>The newest configuration that is known to be committed. Safe on any thread.</summary>
    public RaftMembership CommittedMembership => _committedMembership;

    /// <summary>The leader, as far as this member knows. Safe on any thread.</summary>
    public MemberId Leader => new(Volatile.Read(ref _leader));

    public PeerRejection Rejection { get; } = new();

    /// <summary>
    /// Runs until cancelled. If the disk or an invariant fails, it throws and acknowledges nothing more. If the disk is
    /// full, it waits.
    /// </summary>
    public async Task RunAsync(CancellationToken ct)
    {
        await using Ticker ticker = _ticker = new(_timeProvider, TickLength, Tick);
        _transport.Follow(_membership);

        // Use a dedicated thread: it spends its time in the kernel, and the pool has few threads on a small machine.
        Task disk = Task.Factory.StartNew(RunDisk, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        RunIterations();
        try
        {
            await Task.WhenAny(disk, _turnsEnded.Task).WaitAsync(ct);
        }
        finally
        {
            _isStopping = true;
            TryRunIterations();
            _batches.Close();
            await Task.WhenAll(disk, _turnsEnded.Task)
                .ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            _ended.TrySetResult();
            _inputs.Writer.TryComplete();
        }

        // Neither task ends on its own, so one of them has failed.
        await disk;
        await _turnsEnded.Task;
    }

    /// <summary>
    /// Accepts a message from another member, which the transport has authenticated. Waits if Raft is far behind.
    /// </summary>
    public ValueTask ReceiveAsync(RaftMessage message, CancellationToken ct) => PostAsync(message, ct);

    /// <summary>
    /// Proposes entries for this term only, all or none. <paramref name="dropped"/> is called on the core's loop if
    /// they were not accepted. The outcome of accepted entries shows in what is delivered.
    /// </summary>
    public ValueTask ProposeAsync(ulong term, IReadOnlyList<ReadOnlyMemory<byte>> entries, Action dropped, CancellationToken ct)
    {
        Action<RaftCore> propose = core =>
        {
            if (!core.Propose(entries, term).IsAccepted) dropped();
        };
        if (!_inputs.Writer.TryWrite(propose)) return PostWhenThereIsRoomAsync(propose, ct);

        // While the disk is busy, proposals accumulate for the iteration after its sync, and then share one append and
        // one sync.
        Interlocked.MemoryBarrier();
        if (!_batches.IsBusy) TryRunIterations();
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Runs a short action on the core in an iteration. Waits if Raft is far behind, and does nothing if Raft has
    /// stopped.
    /// </summary>
    public ValueTask PostAsync(Action<RaftCore> action, CancellationToken ct) => PostAsync((object)action, ct);

    /// <summary>Runs a short function on the core in an iteration and returns its result.</summary>
    public async Task<T> AskAsync<T>(Func<RaftCore, T> question, CancellationToken ct)
    {
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await PostAsync(core => answer.SetResult(question(core)), ct);
        await UnlessEndedAsync(answer.Task, ct);
        return await answer.Task;
    }

    public Task<RaftStatus> DescribeAsync(CancellationToken ct) => AskAsync(static core => core.DescribeStatus(), ct);

    /// <summary>
    /// Saves the state at an applied index, so that the log before it can be discarded. The state is written on the
    /// caller's thread. Once this has returned, a restart begins from the snapshot.
    /// </summary>
    /// <param name="appliedIndex">The log index of the state.</param>
    /// <param name="write">Writes the state.</param>
    /// <param name="keepTrailing">False discards the whole log before it, including entries that slightly lagging
    /// members would need.</param>
    /// <param name="trailingEntries">The number of such entries to keep; 0 means the default.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <returns>False if there was nothing to save, as when a newer snapshot exists.</returns>
    public async Task<bool> SaveSnapshotAsync(
        ulong appliedIndex, Action<Stream> write, bool keepTrailing, CancellationToken ct, int trailingEntries = 0)
    {
        SnapshotMetadata? metadata = appliedIndex == 0 ? null : await AskAsync(core => core.DescribeSnapshot(appliedIndex), ct);
        if (metadata is null) return false;
        using (IRaftSnapshotWriter writer = _storage.CreateSnapshot(metadata))
        {
            write(writer.Content);
            writer.Commit();
        }

        TaskCompletionSource synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await PostAsync(
            core =>
            {
                core.SnapshotSaved(metadata, keepTrailing, trailingEntries);
                _awaited.Add((core.NewestBatch, synced));
            },
            ct);
        await UnlessEndedAsync(synced.Task, ct);
        return true;
    }

    private async Task UnlessEndedAsync(Task task, CancellationToken ct)
    {
        if (await Task.WhenAny(task, _ended.Task).WaitAsync(ct) != task && !task.IsCompleted)
            throw new ChannelClosedException("Raft has stopped on this manager");
    }

    private ValueTask PostAsync(object input, CancellationToken ct)
    {
        if (!_inputs.Writer.TryWrite(input)) return PostWhenThereIsRoomAsync(input, ct);
        TryRunIterations();
        return ValueTask.CompletedTask;
    }

    private async ValueTask PostWhenThereIsRoomAsync(object input, CancellationToken ct)
    {
        try
        {
            await _inputs.Writer.WriteAsync(input, ct);
            TryRunIterations();
        }
        catch (ChannelClosedException)
        {
            // Raft has stopped, so the input is dropped.
        }
    }

    // The iterations, of which only one runs at a time, and the disk thread.

    private const int MaxInputsPerIteration = 1_024;

    /// <summary>A thread that has run this many iterations for others leaves the next to the thread pool.</summary>
    private const int MaxIterationsInARow = 8;

    /// <summary>
    /// Longer than a leader stays in office when others can store what it cannot. They take over first, so no error has
    /// to be reported.
    /// </summary>
    private static readonly TimeSpan NoRoomTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RoomPoll = TimeSpan.FromMilliseconds(500);

    private void Tick()
    {
        // At most one tick waits in the queue, so a delayed loop catches up with a single input.
        if (Interlocked.Increment(ref _ticksDue) != 1) return;
        if (!_inputs.Writer.TryWrite(_runTicks)) Interlocked.Exchange(ref _ticksDue, 0);
        TryRunIterations();
    }

    private void RunTicks(RaftCore core)
    {
        // After a long pause (a stopped machine) more than one election's worth of ticks would only unseat a good leader.
        int due = Math.Min(Interlocked.Exchange(ref _ticksDue, 0), 5);
        for (int i = 0; i < due; i++) core.Tick();
    }

    private bool HasWork => _inputs.Reader.TryPeek(out _) || Volatile.Read(ref _persisted) != _persistedTaken || _isStopping;

    /// <summary>
    /// Runs iterations until there is no work, unless another thread is already doing so and will see what was posted.
    /// </summary>
    private void TryRunIterations()
    {
        if (Interlocked.CompareExchange(ref _turnIsTaken, 1, 0) == 0) RunIterations();
    }

    /// <summary>Only the thread that has claimed the iteration may call this.</summary>
    private void RunIterations()
    {
        for (int turns = 0; ; turns++)
        {
            if (_isStopping)
            {
                // The claim is never released, so no thread touches the core again.
                _turnsEnded.TrySetResult();
                return;
            }

            if (turns == MaxIterationsInARow)
            {
                ThreadPool.UnsafeQueueUserWorkItem(static host => host.RunIterations(), this, preferLocal: false);
                return;
            }

            try
            {
                RunIteration();
            }
            catch (Exception e)
            {
                _turnsEnded.TrySetException(e);
                return;
            }

            if (HasWork) continue;

            // Release the claim before rechecking, so that one of the two threads sees anything posted meanwhile.
            Interlocked.Exchange(ref _turnIsTaken, 0);
            if (!HasWork || Interlocked.CompareExchange(ref _turnIsTaken, 1, 0) != 0) return;
        }
    }

    private void RunIteration()
    {
        for (int i = 0; i < MaxInputsPerIteration && _inputs.Reader.TryRead(out object? input); i++) Take(input);
        ulong persisted = Volatile.Read(ref _persisted);
        if (persisted != _persistedTaken) _core.Persisted(_persistedTaken = persisted);
        if (_awaited.Count > 0) _awaited.RemoveAll(awaited => awaited.Batch <= persisted && awaited.Synced.TrySetResult());
        CarryOut(_core.TakeReady());
    }

    private void Take(object input)
    {
        if (input is RaftMessage message) _core.Step(message);
        else if (input is Action<RaftCore> action) action(_core);
    }

    private void CarryOut(Ready ready)
    {
        // Open the snapshot before a later batch can make the storage remove it.
        Stream? snapshot = ready.Restore is { } restore ? _storage.OpenSnapshot(restore) : null;
        if (ready.Batch is { } batch) _batches.Add(batch);
        Volatile.Write(ref _leader, ready.Leader.Value);
        FollowMembership();

        // A leader without other members has no heartbeats to send, and cannot lose its office.
        _ticker!.IsPaused = _core.Role == RaftRole.Leader && _membership.Members.Length == 1 && _committedMembership.Members.Length == 1;
        if (ready.Messages.Count > 0) _transport.Send(ready.Messages);
        if (ready.HasNews) _progressed(ready, snapshot);
    }

    private void FollowMembership()
    {
        _committedMembership = _core.CommittedMembership;
        if (ReferenceEquals(_membership, _core.Membership)) return;
        _membership = _core.Membership;
        _transport.Follow(_membership);
    }

    /// <summary>Waits until the disk has room, since everything that is acknowledged must be on disk.</summary>
    /// <returns>False if the host stops first.</returns>
    private bool TryAppend(PersistBatch batch)
    {
        long begun = _timeProvider.GetTimestamp();
        while (true)
        {
            try
            {
                _storage.Append(batch);
                Room.Publish(DiskSpace.Enough);
                return true;
            }
            catch (RaftStorageException e) when (e.MayBeRepeated)
            {
                if (_timeProvider.GetElapsedTime(begun) >= NoRoomTimeout && Room.Current == DiskSpace.Enough) Room.Publish(new DiskSpace(e.Message));
            }

            if (!_batches.TryPause(RoomPoll)) return false;
        }
    }

    private void RunDisk()
    {
        List<PersistBatch> together = [];
        while (_batches.TryTake(ref together))
        {
            foreach (PersistBatch batch in together)
                if (!TryAppend(batch)) return;
            _storage.Sync();
            Volatile.Write(ref _persisted, together[^1].Sequence);
            together.Clear();

            // While more batches wait to be synced, this thread leaves the iteration to the pool.
            if (_batches.TryRest()) TryRunIterations();
            else ThreadPool.UnsafeQueueUserWorkItem(static host => host.TryRunIterations(), this, preferLocal: false);
        }
    }
}

/// <summary>Whether this manager's disk has room for new data.</summary>
/// <param name="Obstacle">Names the file that has no room and the reason, or is null if there is room.</param>
internal sealed record DiskSpace(string? Obstacle)
{
    public static readonly DiskSpace Enough = new(Obstacle: null);
}

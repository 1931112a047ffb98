using Cluster.Control.Api;
using Cluster.Control.EventLoop;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Store.Sequencing;
using Cluster.Testing.Control;
using Cluster.Testing.Raft;
using Cluster.Testing.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using StateWriter = Cluster.Store.Snapshots.StateWriter;

namespace Cluster.UnitTests.Manager.EventLoop;

public sealed class ManagerEventLoopTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Replaces_its_state_by_the_leaders_snapshot()
    {
        await using Fixture fixture = new();
        TaskCompletionSource<AppliedState> restored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        fixture.Control.Core.Restored += restored.SetResult;
        StoreSnapshot state = StateOf(3);

        fixture.Restore(state, index: 50);

        AppliedState applied = await restored.Task.WaitAsync(Timeout);
        Assert.Equal(50u, applied.Index);
        Assert.Equal(StateWriter.Digest(state), StateWriter.Digest(fixture.Control.Committed.Current));
        Assert.True(fixture.Control.Core.Replica.WatchFrom(0).Compacted);
        Assert.False(fixture.Control.IsLeading);
    }

    [Fact]
    public async Task Answers_unknown_to_who_waits_for_a_change_that_the_snapshot_overtook()
    {
        await using Fixture fixture = new();
        await fixture.LeadAsync(term: 2);
        Task<Result<int>> change = fixture.Control.SubmitAsync<int>(
            "test",
            tx =>
            {
                tx.Put(StoreRows.Service(9));
                return 1;
            },
            CancellationToken.None);

        // After the submission was taken in, before it is committed.
        await fixture.TurnAsync();
        fixture.Restore(StateOf(2), index: 50);

        LeadershipLostException lost = await Assert.ThrowsAsync<LeadershipLostException>(() => change.WaitAsync(Timeout));
        Assert.Contains("may have been made", lost.Message, StringComparison.Ordinal);
        Assert.Null(fixture.Control.Committed.Current.GetService(new(9)));
    }

    [Fact]
    public async Task Refuses_peoples_changes_while_its_disk_is_full_and_lets_its_own_wait()
    {
        await using Fixture fixture = new();
        await fixture.LeadAsync(term: 2);
        Task<Result<int>> change = SubmitAsync(new(1)), own = SubmitAsync(default);
        await fixture.TurnAsync();
        fixture.Raft.Room.Publish(new DiskSpace("Cannot allocate log-2: No space left on device."));

        ClusterError waits = (await change.WaitAsync(Timeout)).Error!;
        Assert.Equal(ErrorKind.FailedPrecondition, waits.Kind);
        Assert.Contains("is full, and this change is pending", waits.Message, StringComparison.Ordinal);
        ClusterError refused = (await SubmitAsync(new(2)).WaitAsync(Timeout)).Error!;
        Assert.Contains("is full, and no change is accepted until space is freed", refused.Message, StringComparison.Ordinal);
        Assert.Contains("(Cannot allocate log-2: No space left on device)", refused.Message, StringComparison.Ordinal);
        Assert.False(own.IsCompleted);

        fixture.Raft.Room.Publish(DiskSpace.Enough);
        Task<Result<int>> later = SubmitAsync(new(3));
        await fixture.TurnAsync();
        Assert.False(later.IsCompleted);

        Task<Result<int>> SubmitAsync(RequestId request) => fixture.Control.SubmitAsync(
            "test", request, request.IsNone ? null : new RequestKind<int>("test", _ => 1, (_, _) => 1),
            tx =>
            {
                tx.Put(StoreRows.Service(9 + (ulong)request.Value));
                return (Result<int>)1;
            },
            CancellationToken.None);
    }

    [Fact]
    public async Task Refuses_peoples_changes_while_the_disks_of_half_of_the_managers_are_full()
    {
        await using Fixture fixture = new(1, 2, 3);
        await fixture.LeadAsync(term: 2);
        Task<Result<int>> waiting = SubmitAsync(1);
        await fixture.TurnAsync();
        fixture.Control.TakeDisk(new MemberId(2), "No space left on device");
        fixture.Control.TakeDisk(new MemberId(9), "No space left on device"); // which does not vote
        await fixture.TurnAsync();
        Assert.False(waiting.IsCompleted);

        fixture.Control.TakeDisk(new MemberId(3), "No space left on device");
        Assert.Contains(
            $"the disks of managers {new MemberId(2)}, {new MemberId(3)} are full, and this change is pending", await RefusalAsync(waiting),
            StringComparison.Ordinal);
        Assert.Contains("no change is accepted until space is freed", await RefusalAsync(SubmitAsync(2)), StringComparison.Ordinal);

        fixture.Control.TakeDisk(new MemberId(3), "");
        Task<Result<int>> later = SubmitAsync(3);
        await fixture.TurnAsync();
        Assert.False(later.IsCompleted);

        static async Task<string> RefusalAsync(Task<Result<int>> change) => (await change.WaitAsync(Timeout)).Error!.Message;

        Task<Result<int>> SubmitAsync(ulong request) => fixture.Control.SubmitAsync(
            "test", new(request), new RequestKind<int>("test", _ => 1, (_, _) => 1),
            tx =>
            {
                tx.Put(StoreRows.Service(9 + request));
                return (Result<int>)1;
            },
            CancellationToken.None);
    }

    [Fact]
    public async Task Shows_all_that_was_committed_before_it_shows_that_it_leads()
    {
        await using Fixture fixture = new();
        StoreSnapshot? seen = null;
        Task moved = fixture.Control.Leadership.NextAsync(CancellationToken.None).ContinueWith(
            _ => seen = fixture.Control.IsLeading ? fixture.Control.Committed.Current : null, CancellationToken.None, TaskContinuationOptions.None,
            TaskScheduler.Default);
        StoreSnapshot? told = null;
        fixture.Control.Core.LeadershipChanged += leads => told = leads ? fixture.Control.Committed.Current : null;

        // As after a start: the log of before and the leadership come in one.
        await fixture.LeadAsync(term: 2, new LogEntry(1, 1, EntryKind.Data, EntryBuilder.Build(TransactionOf(3), 1, "test", default)));

        await moved.WaitAsync(Timeout);
        Assert.Equal(3, told!.Nodes.Count());
        Assert.Equal(3, seen!.Nodes.Count());
    }

    private static StoreSnapshot StateOf(int nodes) => TransactionOf(nodes).Seal();

    private static WorkingTransaction TransactionOf(int nodes)
    {
        WorkingTransaction transaction = new(StoreSnapshot.Empty, new(5), 7);
        transaction.Put(StoreRows.Cluster());
        for (int i = 1; i <= nodes; i++) transaction.Put(StoreRows.Node((ulong)i));
        return transaction;
    }

    /// <summary>A control thread whose Raft takes proposals and says only what a test says.</summary>
    private sealed class Fixture : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stopping = new();
        private readonly IRaftStorage _storage = new SimulatedRaftDisk().Open();
        private readonly Task _running;

        public Fixture(params ulong[] voters)
        {
            RecoveredLog log = voters.Length == 0
                ? RecoveredLog.Empty
                : RaftBootstrap.Initialize(_storage, Membership.OfVoters(voters.Select(static voter => new MemberId(voter))));
            Control = new ManagerEventLoop(
                StoreSnapshot.Empty, 0, new SequencerOptions(), new CountingIds(), new Random(1), new StoppedTime(),
                NullLogger<ManagerEventLoop>.Instance);
            Raft = new(new MemberId(1), _storage, log, new Random(1), NoTransport.Instance, new StoppedTime(), (_, _) => { });
            _running = Control.RunAsync(Raft, static () => TimeSpan.FromHours(1), _stopping.Token);
        }

        public ManagerEventLoop Control { get; }

        public RaftHost Raft { get; }

        public async Task LeadAsync(ulong term, params LogEntry[] before)
        {
            LogEntry own = new((ulong)before.Length + 1, term, EntryKind.Empty, default);
            Control.RaftProgressed(ReadyOf(term, RaftRole.Leader, new MemberId(1)) with { Committed = [.. before, own] }, null);
            await TurnAsync();
            Assert.True(Control.IsLeading);
        }

        /// <summary>Waits until all that was posted before is done.</summary>
        public async Task TurnAsync()
        {
            TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await Control.PostAsync(done.SetResult, CancellationToken.None);
            await done.Task.WaitAsync(Timeout);
        }

        public void Restore(StoreSnapshot state, ulong index)
        {
            MemoryStream content = new();
            StateWriter.Write(state, content, CancellationToken.None);
            content.Position = 0;
            SnapshotMetadata metadata = new(new LogPosition(index, 3), Membership.OfVoters(new MemberId(1), new MemberId(2)));
            Control.RaftProgressed(ReadyOf(3, RaftRole.Follower, new MemberId(2)) with { Restore = metadata }, content);
        }

        private static Ready ReadyOf(ulong term, RaftRole role, MemberId leader) =>
            new() { Messages = [], Committed = [], Reads = [], Term = term, Role = role, Leader = leader, LeaderIsEstablished =
                role == RaftRole.Leader };

        public async ValueTask DisposeAsync()
        {
            await _stopping.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
            Control.Dispose();
            _storage.Dispose();
            _stopping.Dispose();
        }
    }
}

using Cluster.Manager.Raft;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Testing.Raft;
using Xunit;

namespace Cluster.UnitTests.Manager.EventLoop;

public sealed class RaftHostTests
{
    private static readonly MemberId Self = new(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>More than all queues between the loops hold together.</summary>
    private const int Proposals = 80_000;

    [Fact]
    public async Task Goes_on_after_a_disk_that_hung_while_many_proposals_arrived()
    {
        using HangingStorage storage = new(new SimulatedRaftDisk().Open());
        using CancellationTokenSource stopping = new();
        Progress progress = new();
        RaftHost host = new(
            Self, storage, RaftBootstrap.Initialize(storage, Membership.OfVoters(Self)), new Random(1), NoTransport.Instance, new StoppedTime(),
            progress.Take);
        Task running = host.RunAsync(stopping.Token);
        await host.PostAsync(core => core.Campaign(), CancellationToken.None);
        await progress.WhenAsync(p => p.IsEstablished);

        storage.Hang();
        int dropped = 0;

        // Each in a batch of its own, as far as the core gets.
        for (int i = 0; i < 5_000; i++)
        {
            await ProposeAsync(host, () => dropped++);
            await host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout);
        }

        Task rest = Task.Run(async () =>
        {
            for (int i = 5_000; i < Proposals; i++) await ProposeAsync(host, () => dropped++);
        });
        Assert.True(storage.HangsWithin(Timeout));
        await host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout);
        storage.GoOn();
        await rest.WaitAsync(Timeout);
        await progress.WhenAsync(p => p.Applied == Proposals);

        Assert.Equal(0, dropped);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Waits_for_room_on_a_full_disk_answers_reads_and_goes_on()
    {
        SimulatedRaftDisk disk = new();
        using IRaftStorage storage = disk.Open();
        using CancellationTokenSource stopping = new();
        Progress progress = new();
        RaftHost host = new(
            Self, storage, RaftBootstrap.Initialize(storage, Membership.OfVoters(Self)), new Random(1), NoTransport.Instance, TimeProvider.System,
            progress.Take);
        Task running = host.RunAsync(stopping.Token);
        await host.PostAsync(core => core.Campaign(), CancellationToken.None);
        await progress.WhenAsync(p => p.IsEstablished);

        disk.IsFull = true;
        int dropped = 0;
        await ProposeAsync(host, () => dropped++);
        await host.Room.WhenAsync(room => room.Obstacle is not null, CancellationToken.None).WaitAsync(Timeout);
        await host.PostAsync(core => core.ReadIndex(7), CancellationToken.None);
        await progress.WhenAsync(p => p.ConfirmedReads == 1);
        Assert.Equal((0, RaftRole.Leader), (progress.Applied, (await host.DescribeAsync(CancellationToken.None)).Role));

        disk.IsFull = false;
        await progress.WhenAsync(p => p.Applied == 1);
        await host.Room.WhenAsync(room => room.Obstacle is null, CancellationToken.None).WaitAsync(Timeout);
        Assert.Equal(0, dropped);

        // Who ends does not wait for room.
        disk.IsFull = true;
        await ProposeAsync(host, () => { });
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Timeout));
        disk.IsFull = false;
    }

    [Fact]
    public async Task Says_that_a_snapshot_is_saved_when_a_start_would_begin_from_it()
    {
        using HangingStorage storage = new(new SimulatedRaftDisk().Open());
        using CancellationTokenSource stopping = new();
        RaftHost host = new(
            Self, storage, RaftBootstrap.Initialize(storage, Membership.OfVoters(Self)), new Random(1), NoTransport.Instance, new StoppedTime(),
            (_, _) => { });
        Task running = host.RunAsync(stopping.Token);
        await host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout);

        storage.Hang();
        Task saving = host.SaveSnapshotAsync(1, static _ => { }, keepTrailing: false, CancellationToken.None);
        Assert.True(storage.HangsWithin(Timeout));
        Assert.Equal(1u, (await host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout)).SnapshotIndex);
        Assert.False(saving.IsCompleted);
        storage.GoOn();
        await saving.WaitAsync(Timeout);

        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Answers_who_asks_after_it_has_ended()
    {
        using IRaftStorage storage = new SimulatedRaftDisk().Open();
        RaftHost host = new(
            Self, storage, RaftBootstrap.Initialize(storage, Membership.OfVoters(Self)), new Random(1), NoTransport.Instance, new StoppedTime(),
            (_, _) => { });
        using CancellationTokenSource stopping = new();
        Task running = host.RunAsync(stopping.Token);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        await Assert.ThrowsAnyAsync<InvalidOperationException>(() => host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout));
    }

    private static ValueTask ProposeAsync(RaftHost host, Action dropped) => host.ProposeAsync(2, [new byte[16]], dropped, CancellationToken.None);

    private sealed class Progress
    {
        private readonly object _lock = new();
        private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsEstablished { get; private set; }

        public int Applied { get; private set; }

        public int ConfirmedReads { get; private set; }

        public void Take(Ready progress, Stream? snapshot)
        {
            TaskCompletionSource next;
            lock (_lock)
            {
                IsEstablished = progress.LeaderIsEstablished;
                Applied += progress.Committed.Count(entry => entry.Kind == EntryKind.Data);
                ConfirmedReads += progress.Reads.Count(read => read.Confirmed);
                (next, _next) = (_next, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            }

            next.SetResult();
        }

        public async Task WhenAsync(Func<Progress, bool> condition)
        {
            while (true)
            {
                Task next;
                lock (_lock)
                {
                    if (condition(this)) return;
                    next = _next.Task;
                }

                await next.WaitAsync(Timeout);
            }
        }
    }
}

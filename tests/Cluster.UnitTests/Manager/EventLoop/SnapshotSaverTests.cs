using Cluster.Control.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Store;
using Cluster.Testing.Raft;
using Cluster.UnitTests.Manager.Raft;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cluster.UnitTests.Manager.EventLoop;

public sealed class SnapshotSaverTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly MemberId Self = new(1);

    private readonly TaskCompletionSource _saved = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IRaftStorage _storage = new SimulatedRaftDisk().Open();
    private readonly CancellationTokenSource _stopping = new();
    private readonly RecordedLog _log;
    private readonly RaftHost _host;
    private Task _running = Task.CompletedTask;

    public SnapshotSaverTests()
    {
        _log = new(() => _saved.TrySetResult());
        _host = new(
            Self, _storage, RaftBootstrap.Initialize(_storage, Membership.OfVoters(Self)), new Random(1), NoTransport.Instance, new StoppedTime(),
            (_, _) => { });
    }

    /// <summary>Index 1, the first configuration, is applied at once.</summary>
    public Task InitializeAsync()
    {
        _running = _host.RunAsync(_stopping.Token);
        return DescribeAsync();
    }

    public async Task DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
    }

    public void Dispose()
    {
        _stopping.Dispose();
        _storage.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData(SnapshotPolicy.EntriesBetween - 1, SnapshotPolicy.BytesBetween - 1, false)]
    [InlineData(SnapshotPolicy.EntriesBetween, 0, true)]
    [InlineData(1, SnapshotPolicy.BytesBetween, true)]
    public async Task Saves_after_so_many_entries_or_so_many_bytes(ulong entries, long bytes, bool isDue)
    {
        // The saver is told how far its last snapshot was behind index 1.
        await using SnapshotSaver saver = new(_host, unchecked(1 - entries), new StoppedTime(), _log.CreateLogger<SnapshotSaver>());
        saver.Applied(new AppliedState(1, bytes, StoreSnapshot.Empty));
        if (isDue) await _saved.Task.WaitAsync(Timeout);
        Assert.Equal(isDue ? 1u : 0u, (await DescribeAsync()).SnapshotIndex);
    }

    [Fact]
    public async Task Compacts_the_log_of_large_changes_when_they_have_ended()
    {
        HeldTime time = new(SnapshotPolicy.IdlePeriod);
        await using SnapshotSaver saver = new(_host, 0, time, _log.CreateLogger<SnapshotSaver>());
        saver.Applied(new AppliedState(1, SnapshotPolicy.MinBytesToCompact - 1, StoreSnapshot.Empty));
        Assert.Equal(0, time.Held.Count);
        saver.Applied(new AppliedState(1, SnapshotPolicy.MinBytesToCompact, StoreSnapshot.Empty));
        saver.Applied(new AppliedState(1, 2 * SnapshotPolicy.MinBytesToCompact, StoreSnapshot.Empty));
        (await NextTimerAsync())();

        Action endRest = await NextTimerAsync();
        Assert.NotEqual(0, (await DescribeAsync()).LogBytes);
        endRest();
        await _saved.Task.WaitAsync(Timeout);
        Assert.Equal(0, (await DescribeAsync()).LogBytes);

        Task<Action> NextTimerAsync() => time.Held.ReadAsync().AsTask().WaitAsync(Timeout);
    }

    private Task<RaftStatus> DescribeAsync() => _host.DescribeAsync(CancellationToken.None).WaitAsync(Timeout);
}

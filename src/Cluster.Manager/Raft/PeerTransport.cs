using System.Collections.Concurrent;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Messages;
using Cluster.Raft.Storage;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Raft;

/// <summary>
/// Sends Raft's messages to the other members. It has one link per member, created when Raft first names the member and
/// closed when it leaves, and a separate transfer for each snapshot. <see cref="Send"/> and <see cref="Follow"/> are
/// called in Raft's iterations and never block.
/// </summary>
internal sealed class PeerTransport : IRaftTransport, IAsyncDisposable
{
    /// <summary>
    /// How long a commit notice waits for an urgent message. Under load it goes out with the next entries, which saves
    /// both ends a wake-up. No caller waits for it, because the answer to a read is an urgent message.
    /// </summary>
    private static readonly TimeSpan NoticeDelay = TimeSpan.FromMilliseconds(5);

    private readonly PeerOptions _options;
    private readonly PeerBook _book;
    private readonly IRaftStorage _storage;
    private readonly ILoggerFactory _loggers;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<MemberId, Running<PeerLink>> _links = new();
    private readonly Dictionary<MemberId, Running<SnapshotSender>> _snapshots = [];
    private readonly List<Task> _ending = [];

    // The links, for enumeration by the timer and by Raft's iteration, which also changes the array.
    private volatile PeerLink[] _active = [];
    private readonly ITimer _noticeTimer;
    private int _isNoticeTimerSet;
    private readonly object _lock = new();
    private RaftHost? _raft;
    private RaftMembership _membership = RaftMembership.Empty;

    public PeerTransport(PeerOptions options, PeerBook book, IRaftStorage storage, ILoggerFactory loggers)
    {
        (_options, _book, _storage, _loggers) = (options, book, storage, loggers);
        book.Seen += OnSeen;
        _noticeTimer = options.TimeProvider.CreateTimer(_ => SendNotices(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sets the host to which broken links are reported. Must be called before the host runs.</summary>
    public void Attach(RaftHost raft) => _raft = raft;

    public void Send(IReadOnlyList<RaftMessage> messages)
    {
        for (int i = 0; i < messages.Count; i++)
        {
            if (messages[i] is InstallSnapshot install) StartSnapshot(install);
            else LinkTo(messages[i].To)?.Add(messages[i]);
        }

        bool isAllSent = true;
        foreach (PeerLink link in _active) isAllSent &= link.Send();
        if (!isAllSent && Interlocked.Exchange(ref _isNoticeTimerSet, 1) == 0) _noticeTimer.Change(NoticeDelay, Timeout.InfiniteTimeSpan);
    }

    public void Follow(RaftMembership membership)
    {
        _membership = membership;

        // Connecting takes time, so connect before the first vote is requested.
        foreach (MemberId member in membership.Members) LinkTo(member);
        foreach (MemberId member in _links.Keys.Where(member => !membership.Contains(member)))
        {
            if (_links.TryRemove(member, out Running<PeerLink>? link)) End(link);
        }

        _active = [.. _links.Values.Select(link => link.Subject)];

        lock (_lock)
        {
            foreach (MemberId member in _snapshots.Keys.Where(member => !membership.Contains(member)).ToList())
            {
                _snapshots.Remove(member, out Running<SnapshotSender>? snapshot);
                End(snapshot!);
            }
        }
    }

    /// <summary>
    /// Returns the reason why a member is unreachable, or null if it is reachable or has not been tried yet. Safe on
    /// any thread.
    /// </summary>
    public string? ProblemWith(MemberId member) => _links.GetValueOrDefault(member)?.Subject.Problem;

    public async ValueTask DisposeAsync()
    {
        _book.Seen -= OnSeen;
        await _noticeTimer.DisposeAsync();
        await _stopping.CancelAsync();
        List<Task> running;
        lock (_lock) running = [.. _ending, .. _snapshots.Values.Select(snapshot => snapshot.Task), .. _links.Values.Select(link => link.Task)];
        await Task.WhenAll(running);
        foreach (Running<PeerLink> link in _links.Values) link.Stopping.Dispose();
        foreach (Running<SnapshotSender> snapshot in _snapshots.Values) snapshot.Stopping.Dispose();
        _stopping.Dispose();
    }

    private void SendNotices()
    {
        // Clear the flag first, so that messages queued from now on set the timer again.
        Interlocked.Exchange(ref _isNoticeTimerSet, 0);
        foreach (PeerLink link in _active) link.Flush();
    }

    private void OnSeen(MemberId member)
    {
        if (_links.TryGetValue(member, out Running<PeerLink>? link)) link.Subject.Nudge();
        lock (_lock)
        {
            if (_snapshots.TryGetValue(member, out Running<SnapshotSender>? snapshot)) snapshot.Subject.Nudge();
        }
    }

    /// <summary>
    /// A member that is not yet in the local configuration gets a link too, because members that are ahead ask a
    /// lagging one for its vote. The address book bounds their number.
    /// </summary>
    private PeerLink? LinkTo(MemberId member)
    {
        if (_links.TryGetValue(member, out Running<PeerLink>? known)) return known.Subject;
        if (member == _options.Self || _stopping.IsCancellationRequested || (!_membership.Contains(member) && _book.AddressOf(member) is null))
            return null;
        PeerLink link = new(member, _options, _book, _raft!, _loggers.CreateLogger<PeerLink>());
        _links[member] = Start(link, link.RunAsync);
        _active = [.. _active, link];
        return link;
    }

    /// <summary>
    /// A newer message supersedes the previous transfer. Bytes already sent are kept if it is the same snapshot.
    /// </summary>
    private void StartSnapshot(InstallSnapshot install)
    {
        if (_stopping.IsCancellationRequested) return;
        SnapshotSender sender = new(install, _options, _book, _storage, _raft!, _loggers.CreateLogger<SnapshotSender>());
        lock (_lock)
        {
            Task before = Task.CompletedTask;
            if (_snapshots.Remove(install.To, out Running<SnapshotSender>? older)) before = EndAsync(older);
            _snapshots[install.To] = Start(sender, async ct =>
            {
                await before;
                await sender.RunAsync(ct);
            });
        }
    }

    private Running<T> Start<T>(T subject, Func<CancellationToken, Task> run)
    {
        CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        return new Running<T>(subject, stopping, Task.Run(() => run(stopping.Token), CancellationToken.None));
    }

    private void End<T>(Running<T> running)
    {
        Task ending = EndAsync(running);
        lock (_lock)
        {
            _ending.RemoveAll(task => task.IsCompleted);
            _ending.Add(ending);
        }
    }

    private static async Task EndAsync<T>(Running<T> running)
    {
        await running.Stopping.CancelAsync();
        await running.Task;
        running.Stopping.Dispose();
    }

    private sealed record Running<T>(T Subject, CancellationTokenSource Stopping, Task Task);
}

/// <summary>
/// The transport to the other members. It is called on Raft's loop and must neither block nor throw. A message that
/// cannot be sent is dropped, since Raft resends it. An undelivered snapshot is reported to
/// <see cref="RaftCore.ReportSnapshot"/>, once per message.
/// </summary>
internal interface IRaftTransport
{
    /// <summary>Sends the messages, preserving their order per member.</summary>
    void Send(IReadOnlyList<RaftMessage> messages);

    /// <summary>Sets the members, according to the newest configuration in the log.</summary>
    void Follow(RaftMembership membership);
}

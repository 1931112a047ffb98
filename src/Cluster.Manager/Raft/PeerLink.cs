using Cluster.Raft;
using Cluster.Raft.Messages;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Raft;

/// <summary>
/// The link to one member. It keeps a stream open and writes Raft's queued messages, many per write. The queueing
/// thread writes small amounts itself, which saves a wake-up; the link's loop writes whatever does not go out at once.
/// The link reconnects when the stream breaks, immediately if the member makes contact. Invariant: only one thread at a
/// time writes.
/// </summary>
internal sealed partial class PeerLink(MemberId member, PeerOptions options, PeerBook book, RaftHost raft, ILogger<PeerLink> logger)
{
    /// <summary>A write starts when this much has accumulated or the queue is empty.</summary>
    private const int WriteBytes = 256 << 10;

    /// <summary>Larger amounts are left to the link's loop, so that Raft's iteration is not delayed.</summary>
    private const long MaxBytesOnTheSpot = 32 << 10;

    /// <summary>A member that accepts no data for this long counts as gone, even if its machine responds.</summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    private readonly PeerQueue _queue = new();
    private readonly MessageWriter _writer = new();
    private readonly Random _jitter = new(options.Random.Next());
    private int _failures;
    private readonly SemaphoreSlim _work = new(0);
    private volatile TaskCompletionSource _nudge = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _problem;
    private volatile PeerConnection? _connection;
    private Task _unfinished = Task.CompletedTask;

    // Whether a queued message cannot wait to be batched. Used only in Raft's iteration.
    private bool _isPressing;
    private int _isWriting = 1;

    /// <summary>
    /// The reason why the member is unreachable, or null if it is reachable or has not been tried yet.
    /// </summary>
    public string? Problem => _problem;

    /// <summary>Queues a message. Called in Raft's iteration.</summary>
    public void Add(RaftMessage message)
    {
        _isPressing |= message is not CommitNotice;
        _queue.Add(message);
    }

    /// <summary>
    /// Writes the queued messages, unless all of them can wait to be batched. Called in Raft's iteration; neither
    /// blocks nor throws.
    /// </summary>
    /// <returns>False if messages are waiting for <see cref="Flush"/>.</returns>
    public bool Send()
    {
        if (!_isPressing) return _queue.IsEmpty;
        _isPressing = false;
        Flush();
        return true;
    }

    /// <summary>
    /// Writes the queued messages or hands them to the link's loop. Safe on any thread; neither blocks nor throws.
    /// </summary>
    public void Flush()
    {
        if (_queue.IsEmpty || Interlocked.CompareExchange(ref _isWriting, 1, 0) != 0) return;
        PeerConnection? connection = _connection;
        if (connection is null || _queue.Bytes > MaxBytesOnTheSpot || !TryWriteOnTheSpot(connection)) _work.Release();
        else EndWriting();
    }

    /// <summary>Ends the reconnect delay, because the member has made contact or moved. Safe on any thread.</summary>
    public void Nudge() => _nudge.TrySetResult();

    public async Task RunAsync(CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            _nudge = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            string? address = book.AddressOf(member);
            try
            {
                string reason = address is null ? "its address is not known yet" : await ServeAsync(address, ct);
                ct.ThrowIfCancellationRequested();
                await FailAsync(address, reason, ct);
            }
            catch (OperationCanceledException) when (ct.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Sends until the stream breaks.</summary>
    /// <returns>The reason why it broke.</returns>
    private async Task<string> ServeAsync(string address, CancellationToken ct)
    {
        try
        {
            _queue.Open();
            await using PeerConnection connection = await PeerConnection.OpenAsync(options, member, address, ct);
            using CancellationTokenSource breaking = CancellationTokenSource.CreateLinkedTokenSource(ct);
            _problem = null;
            raft.Rejection.Clear();
            _connection = connection;
            LogConnected(logger, member.ToString(), address);
            _failures = 0;
            Task<string> ended = connection.EndAsync(breaking.Token);
            Task<string> sending = SendRemainderAsync(connection, breaking.Token);
            try
            {
                return await await Task.WhenAny(ended, sending);
            }
            finally
            {
                await breaking.CancelAsync();
                await Task.WhenAll(ended, sending)
                    .ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            }
        }
        catch (Exception e) when (e is not OperationCanceledException || !ct.IsCancellationRequested)
        {
            // Whatever the failure, the link must reconnect.
            return e.Message;
        }
    }

    /// <summary>
    /// Writes what an iteration could not. It owns the right to write at the start and releases it when idle. An
    /// iteration that takes the right and cannot finish hands it back through <see cref="_work"/>. The method still
    /// owns the right when it returns.
    /// </summary>
    private async Task<string> SendRemainderAsync(PeerConnection connection, CancellationToken ct)
    {
        bool isMine = true;
        try
        {
            while (true)
            {
                await _unfinished.WaitAsync(WriteTimeout, options.TimeProvider, ct);
                _unfinished = Task.CompletedTask;
                while (Gather()) await connection.WriteAsync(_writer.Written, ct).AsTask().WaitAsync(WriteTimeout, options.TimeProvider, ct);
                isMine = false;
                EndWriting();
                await _work.WaitAsync(ct);
                isMine = true;
            }
        }
        catch (TimeoutException)
        {
            return $"it accepted no data for {WriteTimeout.TotalSeconds:0} s";
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return e.Message;
        }
        finally
        {
            _connection = null;
            if (!isMine) await TakeBackAsync();
            _unfinished = Task.CompletedTask;
        }
    }

    /// <summary>An iteration may be writing at this moment; it will soon finish or hand over.</summary>
    private async Task TakeBackAsync()
    {
        while (Interlocked.CompareExchange(ref _isWriting, 1, 0) != 0)
        {
            if (_work.Wait(0)) return;
            await Task.Yield();
        }
    }

    /// <returns>False if the write has not completed.</returns>
    private bool TryWriteOnTheSpot(PeerConnection connection)
    {
        try
        {
            while (Gather())
            {
                ValueTask write = connection.WriteAsync(_writer.Written, CancellationToken.None);
                if (!write.IsCompletedSuccessfully)
                {
                    _unfinished = write.AsTask();
                    return false;
                }
            }

            return true;
        }
        catch (Exception e)
        {
            // The link's loop handles the exception.
            _unfinished = Task.FromException(e);
            return false;
        }
    }

    private bool Gather()
    {
        _writer.Clear();
        while (_writer.WrittenCount < WriteBytes && _queue.TryTake(out RaftMessage? message)) _writer.Add(message);
        return _writer.WrittenCount > 0;
    }

    /// <summary>
    /// Releases the right to write, then rechecks the queue for messages that were added while it was held.
    /// </summary>
    private void EndWriting()
    {
        Interlocked.Exchange(ref _isWriting, 0);
        if (!_queue.IsEmpty && Interlocked.CompareExchange(ref _isWriting, 1, 0) == 0) _work.Release();
    }

    private async Task FailAsync(string? address, string reason, CancellationToken ct)
    {
        _queue.CloseAndDrop();
        bool isNews = _problem != reason;
        _problem = reason;
        raft.Rejection.Note(address, reason);
        if (isNews) LogBroken(logger, member.ToString(), address ?? "?", reason);
        await raft.PostAsync(core => core.ReportUnreachable(member), ct);
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(ct);
        TimeSpan delay = PeerOptions.ReconnectDelay(++_failures, _jitter);
        await Task.WhenAny(Task.Delay(delay, options.TimeProvider, waiting.Token), _nudge.Task);
        await waiting.CancelAsync();

        // The member called before it accepts calls itself, which it will do soon.
        if (_nudge.Task.IsCompleted) _failures = 0;
        ct.ThrowIfCancellationRequested();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Connected to manager {Member} at {Address}")]
    private static partial void LogConnected(ILogger logger, string member, string address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This manager cannot reach manager {Member} at {Address}: {Reason}")]
    private static partial void LogBroken(ILogger logger, string member, string address, string reason);
}

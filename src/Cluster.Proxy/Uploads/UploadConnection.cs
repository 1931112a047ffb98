using Cluster.Proxy.Http;

namespace Cluster.Proxy.Uploads;

/// <summary>
/// A connection to a task that is read all the time. What arrives during an <see cref="Upload"/> goes to that upload.
/// The HTTP handler then gets a response that makes it close the connection, so no other request ever uses it.
/// </summary>
internal sealed class UploadConnection : AsyncStream
{
    private const int ReadBytes = 16 << 10;

    private static readonly byte[] LastResponse = [.. "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n"u8];

    private readonly Stream _task;
    private readonly ReceivedBytes _received;
    private readonly Task _reading;
    private volatile Upload? _upload;

    /// <summary>The HTTP handler, and the reader of an early response. The last one closes the connection.</summary>
    private int _users = 1;

    public UploadConnection(Stream task)
    {
        _task = task;
        _received = new(Release);
        _reading = ReadAllAsync();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _received.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        Upload? upload = Upload.Current;
        _upload = upload;
        try
        {
            // The handler cancels a request by disposing its connection.
            await _task.WriteAsync(buffer, _received.Disposed);
        }
        catch (IOException) when (upload is not null)
        {
            // The task may have responded before it closed the connection.
            await Task.WhenAny(_reading, upload.EarlyResponse).WaitAsync(_received.Disposed);
            throw;
        }
    }

    protected override void Dispose(bool disposing)
    {
        _received.Dispose();
        base.Dispose(disposing);
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _task.Dispose();
        }
    }

    private async Task ReadAllAsync()
    {
        ReceivedBytes receiver = _received;
        byte[] buffer = new byte[ReadBytes];
        try
        {
            while (await _task.ReadAsync(buffer, CancellationToken.None) is > 0 and var count)
            {
                if (receiver == _received && _upload is { IsSent: false } upload)
                {
                    receiver = await DivertAsync(upload);
                }

                await receiver.AddAsync(buffer.AsMemory(0, count));
            }

            await receiver.EndAsync(failure: null);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            await receiver.EndAsync(e);
        }
    }

    /// <summary>Returns who gets the response.</summary>
    private async Task<ReceivedBytes> DivertAsync(Upload upload)
    {
        Interlocked.Increment(ref _users);
        ReceivedBytes early = new(Release);
        if (!upload.TryDivert(early))
        {
            await early.DisposeAsync();
            return _received;
        }

        await _received.AddAsync(LastResponse);
        await _received.EndAsync(failure: null);
        return early;
    }
}

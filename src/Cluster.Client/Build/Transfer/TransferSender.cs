using System.Threading.Channels;
using Cluster.Api.V1;
using Google.Protobuf;

namespace Cluster.Client.Build.Transfer;

/// <summary>The sending end of one transfer of transfers.proto.</summary>
/// <param name="sendAsync">Sends a message to the manager.</param>
/// <param name="readNeedsAsync">Returns the manager's next answer.</param>
/// <param name="progress">Counts what is read and sent.</param>
internal sealed class TransferSender(
    Func<TransferRequest, CancellationToken, Task> sendAsync,
    Func<CancellationToken, Task<TransferNeeds?>> readNeedsAsync,
    TransferProgress progress
)
{
    private readonly byte[] _message = new byte[TransferLimits.MessageBytes];
    private int _messageLength;

    /// <param name="parts">Is read on another thread, so that hashing and sending overlap.</param>
    /// <param name="ct">Cancels the transfer.</param>
    public async Task SendAsync(IEnumerable<ContentPart> parts, CancellationToken ct)
    {
        Channel<TransferBatch> batches = Channel.CreateBounded<TransferBatch>(1);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task reading = Task.Run(() => ReadAsync(parts, batches.Writer, stop.Token), CancellationToken.None);
        try
        {
            await foreach (TransferBatch batch in batches.Reader.ReadAllAsync(ct))
            {
                await SendBatchAsync(batch, ct);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await reading;
        }

        await SendMessageAsync(new TransferRequest { Offer = new TransferOffer() }, ct);
    }

    /// <summary>Never throws: the reader of the channel gets the exception.</summary>
    private static async Task ReadAsync(
        IEnumerable<ContentPart> parts,
        ChannelWriter<TransferBatch> batches,
        CancellationToken ct
    )
    {
        try
        {
            foreach (TransferBatch batch in TransferBatch.Collect(parts, ct))
            {
                await batches.WriteAsync(batch, ct);
            }

            batches.Complete();
        }
        catch (Exception e)
        {
            batches.Complete(e);
        }
    }

    private async Task SendBatchAsync(TransferBatch batch, CancellationToken ct)
    {
        await SendMessageAsync(new TransferRequest { Offer = batch.Offer }, ct);
        foreach (byte[] page in await SelectNeededAsync(batch.Pages, ct))
        {
            await WriteAsync(page, ct);
        }

        await FlushAsync(ct);
        progress.AddChecked(batch.FilesSoFar, batch.ContentBytes);
        foreach (BatchChunk chunk in await SelectNeededAsync(batch.Chunks, ct))
        {
            progress.AddChanged(chunk.FileNumber);
            await WriteAsync(chunk.Content, ct);
        }

        await FlushAsync(ct);
    }

    private async Task<IEnumerable<T>> SelectNeededAsync<T>(List<T> offered, CancellationToken ct)
    {
        TransferNeeds? needs = await readNeedsAsync(ct);
        if (needs is null || needs.Indexes.Any(index => index < 0 || index >= offered.Count))
        {
            throw new CliException("the manager's response does not fit the files that were offered");
        }

        return needs.Indexes.Select(index => offered[index]);
    }

    /// <summary>Small files share a message.</summary>
    private async Task WriteAsync(ReadOnlyMemory<byte> rest, CancellationToken ct)
    {
        while (!rest.IsEmpty)
        {
            int count = Math.Min(rest.Length, _message.Length - _messageLength);
            rest[..count].CopyTo(_message.AsMemory(_messageLength));
            rest = rest[count..];
            _messageLength += count;
            if (_messageLength == _message.Length)
            {
                await FlushAsync(ct);
            }
        }
    }

    private async Task FlushAsync(CancellationToken ct)
    {
        if (_messageLength > 0)
        {
            await SendMessageAsync(new TransferRequest { Data = ByteString.CopyFrom(_message, 0, _messageLength) }, ct);
            _messageLength = 0;
        }
    }

    private async Task SendMessageAsync(TransferRequest request, CancellationToken ct)
    {
        await sendAsync(request, ct);
        progress.AddSent(request.CalculateSize());
    }
}

using System.Buffers;
using System.Security.Cryptography;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Google.Protobuf;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Build.Transfer;

/// <summary>The receiving end of one transfer of transfers.proto. It holds one offer in memory at a time.</summary>
/// <param name="cache">Has the chunks of earlier transfers, and gets the new ones.</param>
/// <param name="readAsync">Returns the client's next message, or null if there is none.</param>
/// <param name="answerAsync">Tells the client what to send.</param>
internal sealed class TransferReceiver(
    FileCache cache,
    Func<CancellationToken, Task<TransferRequest?>> readAsync,
    Func<TransferNeeds, Task> answerAsync
)
{
    private ReadOnlyMemory<byte> _unread;

    /// <summary>Writes the content. Files become a tar archive.</summary>
    public async Task ReceiveAsync(Stream output, CancellationToken ct)
    {
        ArchiveAssembler archive = new(output);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(TransferLimits.MaxOfferBytes);
        try
        {
            while (await ReadOfferAsync(ct) is { Pages.Count: > 0 } offer)
            {
                await ReceiveOfferAsync(offer, buffer, archive, ct);
                await cache.EnforceLimitAsync(ct);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        await archive.FinishAsync(ct);
    }

    private async Task ReceiveOfferAsync(
        TransferOffer offer,
        byte[] buffer,
        ArchiveAssembler archive,
        CancellationToken ct
    )
    {
        Memory<byte>[] pages = await FetchAsync([.. offer.Pages], buffer, ct);
        TransferItem[] items = [.. pages.SelectMany(static page => Parse(page).Items)];
        TransferChunk[] chunks = [.. items.Select(static item => item.Chunk).OfType<TransferChunk>()];
        Memory<byte>[] contents = await FetchAsync(chunks, buffer, ct);
        int next = 0;
        foreach (TransferItem item in items)
        {
            if (item.File is { } file)
            {
                await archive.BeginFileAsync(file, ct);
            }
            else if (item.Chunk is not null)
            {
                await archive.WriteAsync(contents[next++], ct);
            }
            else
            {
                throw TransferErrors.Invalid("a page has an item that is neither a file nor a chunk");
            }
        }
    }

    /// <summary>Returns the verified content of each chunk, from the cache or else from the client.</summary>
    private async Task<Memory<byte>[]> FetchAsync(TransferChunk[] chunks, byte[] buffer, CancellationToken ct)
    {
        Memory<byte>[] contents = new Memory<byte>[chunks.Length];
        List<int> distinct = Allocate(chunks, buffer, contents);
        TransferNeeds needs = new();
        await Task.Run(
            () => needs.Indexes.Add(distinct.Where(i => !cache.TryRead(chunks[i].Sha256.Span, contents[i].Span))),
            ct
        );
        await answerAsync(needs);
        foreach (int index in needs.Indexes)
        {
            await ReadDataAsync(contents[index], ct);
            Store(chunks[index], contents[index].Span);
        }

        if (!_unread.IsEmpty)
        {
            throw TransferErrors.Invalid("it has more data than was asked for");
        }

        return contents;
    }

    /// <summary>Gives each chunk its place in the buffer. Equal chunks share one.</summary>
    /// <returns>The positions of the first of each set of equal chunks.</returns>
    private static List<int> Allocate(TransferChunk[] chunks, byte[] buffer, Memory<byte>[] contents)
    {
        Dictionary<TransferChunk, Memory<byte>> places = [];
        List<int> distinct = [];
        int usedBytes = 0;
        foreach ((int index, TransferChunk chunk) in chunks.Index())
        {
            Validate(chunk);
            if (!places.TryGetValue(chunk, out contents[index]))
            {
                if (usedBytes + chunk.Size > TransferLimits.MaxOfferBytes)
                {
                    throw TransferErrors.Invalid($"an offer has more than {TransferLimits.MaxOfferBytes} bytes");
                }

                contents[index] = buffer.AsMemory(usedBytes, chunk.Size);
                places[chunk] = contents[index];
                distinct.Add(index);
                usedBytes += chunk.Size;
            }
        }

        return distinct;
    }

    private static void Validate(TransferChunk chunk)
    {
        if (chunk.Sha256.Length != SHA256.HashSizeInBytes)
        {
            throw TransferErrors.Invalid($"a hash has {chunk.Sha256.Length} bytes, not {SHA256.HashSizeInBytes}");
        }

        if (chunk.Size is < 1 or > TransferLimits.MaxChunkBytes)
        {
            throw TransferErrors.Invalid($"a chunk has {chunk.Size} bytes, not 1 to {TransferLimits.MaxChunkBytes}");
        }
    }

    /// <summary>Each chunk is stored as it arrives, so that an interrupted transfer need not repeat it.</summary>
    private void Store(TransferChunk chunk, ReadOnlySpan<byte> content)
    {
        if (!FileCache.Matches(chunk.Sha256.Span, content))
        {
            throw TransferErrors.Invalid("a chunk does not match its hash");
        }

        cache.Write(chunk.Sha256.Span, content);
    }

    private static TransferPage Parse(Memory<byte> content)
    {
        try
        {
            TransferPage page = TransferPage.Parser.ParseFrom(content.Span);
            return page.Items.Count <= TransferLimits.MaxPageItems
                ? page
                : throw TransferErrors.Invalid($"a page has more than {TransferLimits.MaxPageItems} items");
        }
        catch (InvalidProtocolBufferException e)
        {
            throw TransferErrors.Invalid($"a page cannot be parsed: {e.Message}");
        }
    }

    private async Task<TransferOffer> ReadOfferAsync(CancellationToken ct)
    {
        TransferRequest? request = await readAsync(ct);
        TransferOffer offer = request?.Offer ?? throw TransferErrors.Invalid("an offer is missing");
        return offer.Pages.Count <= TransferLimits.MaxOfferPages
            ? offer
            : throw TransferErrors.Invalid($"an offer has more than {TransferLimits.MaxOfferPages} pages");
    }

    private async Task ReadDataAsync(Memory<byte> rest, CancellationToken ct)
    {
        while (!rest.IsEmpty)
        {
            if (_unread.IsEmpty)
            {
                TransferRequest? request = await readAsync(ct);
                _unread = request is { Data.IsEmpty: false }
                    ? request.Data.Memory
                    : throw TransferErrors.Invalid("it has less data than was asked for");
            }

            int count = Math.Min(rest.Length, _unread.Length);
            _unread[..count].CopyTo(rest);
            _unread = _unread[count..];
            rest = rest[count..];
        }
    }
}

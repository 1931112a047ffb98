using System.Security.Cryptography;
using Cluster.Api.V1;
using Google.Protobuf;

namespace Cluster.Client.Build.Transfer;

/// <summary>
/// One offer with all the bytes that it stands for. What is sent is therefore exactly what was hashed, even if a file
/// changes in between.
/// </summary>
internal sealed class TransferBatch
{
    private const int FullListingBytes = 64 << 10;
    private const int FullPageContentBytes = TransferLimits.MaxChunkBytes;

    /// <summary>Leaves room for a page that one last chunk has filled.</summary>
    private const int FullContentBytes =
        TransferLimits.MaxOfferBytes - FullPageContentBytes - TransferLimits.MaxChunkBytes;

    private const int AverageFilesPerPage = 64;

    private TransferPage _page = new();
    private int _listingBytes;
    private int _pageContentBytes;

    public TransferOffer Offer { get; } = new();

    /// <summary>The encoded pages, in the order of the offer.</summary>
    public List<byte[]> Pages { get; } = [];

    /// <summary>The chunks of all pages, in their order.</summary>
    public List<BatchChunk> Chunks { get; } = [];

    /// <summary>The number of files in this batch and all before it, without directories.</summary>
    public int FilesSoFar { get; private set; }

    public int ContentBytes { get; private set; }

    private bool IsFull => Pages.Count == TransferLimits.MaxOfferPages || ContentBytes >= FullContentBytes;

    public static IEnumerable<TransferBatch> Collect(IEnumerable<ContentPart> parts, CancellationToken ct)
    {
        TransferBatch batch = new();
        foreach (ContentPart part in parts)
        {
            ct.ThrowIfCancellationRequested();
            if (batch.EndsPageBefore(part))
            {
                batch.EndPage();
                if (batch.IsFull)
                {
                    yield return batch;
                    batch = new TransferBatch { FilesSoFar = batch.FilesSoFar };
                }
            }

            batch.Add(part);
        }

        if (batch._page.Items.Count > 0)
        {
            batch.EndPage();
            yield return batch;
        }
    }

    /// <summary>
    /// Most pages end before a file that its path selects, so a new or deleted file does not shift the later pages.
    /// </summary>
    private bool EndsPageBefore(ContentPart part)
    {
        if (_page.Items.Count == 0)
        {
            return false;
        }

        if (_page.Items.Count == TransferLimits.MaxPageItems)
        {
            return true;
        }

        if (_listingBytes >= FullListingBytes || _pageContentBytes >= FullPageContentBytes)
        {
            return true;
        }

        return part.File is { } file && HashOf(file.Path) < uint.MaxValue / AverageFilesPerPage;
    }

    private void Add(ContentPart part)
    {
        TransferItem item = new();
        if (part.File is { } file)
        {
            item.File = file;
            bool isDirectory = (file.Mode & FileTypes.TypeMask) == FileTypes.Directory;
            FilesSoFar += isDirectory ? 0 : 1;
        }
        else
        {
            item.Chunk = Describe(part.Chunk);
            Chunks.Add(new BatchChunk(part.Chunk, FilesSoFar));
            _pageContentBytes += part.Chunk.Length;
            ContentBytes += part.Chunk.Length;
        }

        _page.Items.Add(item);
        _listingBytes += item.CalculateSize();
    }

    private void EndPage()
    {
        byte[] encoded = _page.ToByteArray();
        Pages.Add(encoded);
        Offer.Pages.Add(Describe(encoded));
        _page = new TransferPage();
        _listingBytes = 0;
        _pageContentBytes = 0;
    }

    private static TransferChunk Describe(byte[] content) =>
        new() { Sha256 = UnsafeByteOperations.UnsafeWrap(SHA256.HashData(content)), Size = content.Length };

    /// <summary>FNV-1a. Unlike <see cref="string.GetHashCode()"/>, it is the same in every process.</summary>
    private static uint HashOf(string path)
    {
        uint hash = 2166136261;
        foreach (char character in path)
        {
            hash = (hash ^ character) * 16777619;
        }

        // Spreads the last character over the high bits.
        return hash * 2654435761;
    }
}

/// <param name="Content">The chunk's bytes.</param>
/// <param name="FileNumber">The file that it is part of, from 1; 0 in an image archive.</param>
internal readonly record struct BatchChunk(byte[] Content, int FileNumber);

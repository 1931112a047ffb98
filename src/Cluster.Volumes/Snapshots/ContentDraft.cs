using System.Buffers;
using System.Numerics;
using System.Security.Cryptography;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// The content of one file in a snapshot that is being taken. Each update brings it in line with the live file and
/// does work only for the ranges that differ, which it finds by extents or by hashes of blocks.
/// </summary>
/// <param name="work">The directory for new content files.</param>
/// <param name="shelf">Has the former content.</param>
/// <param name="path">The file's path in the volume.</param>
/// <param name="former">The file's content in an earlier snapshot, or empty.</param>
/// <param name="hashes">The hashes of the former content, if they are still known.</param>
/// <param name="sharesBlocks">The draft is a reflink of the live file, instead of a copy.</param>
internal sealed class ContentDraft(
    SafeFileHandle work, SnapshotStore shelf, string path, Guid former, BlockHashes? hashes, bool sharesBlocks)
{
    private readonly SharedFile _shared = new();
    private bool _isOwn;

    /// <summary>The former content for as long as the file equals it.</summary>
    public Guid Content { get; private set; } = former;

    /// <summary>The content from which the draft has started, or empty.</summary>
    public Guid Origin { get; } = former;

    public bool SharesBlocks => sharesBlocks;

    /// <summary>The draft also shares the end of the file, so that it takes no space on a full pool.</summary>
    public bool ClonesWhole { get; init; }

    public BlockHashes? Hashes { get; private set; } = hashes;

    private string OwnPath => $"{Interop.PathOf(work)}/{SnapshotStore.FileNameOf(Content)}";

    /// <summary>In the last update, the file must not change.</summary>
    public void Update(SafeFileHandle live, long size, BlockHasher hasher, bool isLast, CancellationToken ct)
    {
        if (sharesBlocks && Interop.ExtentsOf(live) is { } extents) Share(live, extents, size, isLast, ct);
        else CopyChanges(live, size, hasher, ct);
    }

    private void Share(SafeFileHandle live, List<Extent> extents, long size, bool isLast, CancellationToken ct)
    {
        if (!_isOwn) (Content, Hashes, _isOwn) = (Manifest.NewId(), null, true);
        using SafeFileHandle draft = File.Exists(OwnPath) || shelf.TryTakeSpare(path, OwnPath)
            ? OpenOwn(ct)
            : Interop.CreateFile(work, SnapshotStore.FileNameOf(Content));
        if (!ClonesWhole)
        {
            _shared.Update(live, extents, draft, size, isLast, ct);
            return;
        }

        RandomAccess.SetLength(draft, 0);
        FileRanges.Copy(live, draft, ct);
        RandomAccess.SetLength(draft, size);
    }

    private void CopyChanges(SafeFileHandle live, long size, BlockHasher hasher, CancellationToken ct)
    {
        int block = BlockHashes.BlockFor(size);
        BlockHashes before = Hashes?.Block == block ? Hashes : HashOwn(block, hasher, ct);
        SafeFileHandle? draft = null;
        try
        {
            if (before.Size != size || Content == Guid.Empty) RandomAccess.SetLength(draft = OpenOwn(ct), size);
            Hashes = hasher.Scan(live, size, block, before, (offset, bytes, isZero) =>
            {
                draft ??= OpenOwn(ct);
                if (isZero) FileRanges.Clear(draft, offset, bytes.Length);
                else RandomAccess.Write(draft, bytes, offset);
            }, ct);
        }
        finally
        {
            draft?.Dispose();
        }
    }

    private BlockHashes HashOwn(int block, BlockHasher hasher, CancellationToken ct)
    {
        BlockHashes none = new(0, block, []);
        if (Content == Guid.Empty) return none;
        using SafeFileHandle file = _isOwn ? OpenOwn(ct) : shelf.Open(Content);
        return hasher.Scan(file, RandomAccess.GetLength(file), block, none, static (_, _, _) => { }, ct);
    }

    private SafeFileHandle OpenOwn(CancellationToken ct)
    {
        if (_isOwn) return Interop.OpenFile(OwnPath, writes: true);
        using SafeFileHandle? source = Content == Guid.Empty ? null : shelf.Open(Content);
        (Content, _isOwn) = (Manifest.NewId(), true);
        using (SafeFileHandle created = Interop.CreateFile(work, SnapshotStore.FileNameOf(Content)))
        {
            if (source is not null) FileRanges.Copy(source, created, ct);
        }

        return OpenOwn(ct);
    }
}

/// <summary>A hash for each block of a file; 0 stands for a block of zeros.</summary>
internal sealed record BlockHashes(long Size, int Block, ulong[] Values)
{
    private const long MaxBlocks = 1 << 20, MaxBlockBytes = 64 << 20;

    public static int BlockFor(long size) => size <= MaxBlocks * MaxBlockBytes
        ? (int)Math.Max(FileRanges.BlockBytes, BitOperations.RoundUpToPowerOf2((ulong)(size / MaxBlocks)))
        : throw new IOException("a file is larger than 64 TiB");
}

/// <summary>
/// Hashes blocks with GMAC, which is several times faster than SHA-256. Its key and its results never leave this
/// process, so nobody can construct two blocks with the same hash. One thread at a time.
/// </summary>
internal sealed class BlockHasher : IDisposable
{
    private const int TagBytes = 16;

    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(16), Nonce = new byte[12];

    private readonly AesGcm _gmac = new(Key, TagBytes);

    public delegate void Changed(long offset, ReadOnlySpan<byte> bytes, bool isZero);

    /// <summary>Hashes a file, and reports each run of blocks whose hashes differ from those before.</summary>
    public BlockHashes Scan(
        SafeFileHandle file, long size, int block, BlockHashes before, Changed changed, CancellationToken ct)
    {
        ulong[] values = new ulong[(size + block - 1) / block];
        int step = Math.Max(block, FileRanges.ChunkBytes);
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(step);
        for (long at = 0, data = -1; at < size; at += step)
        {
            ct.ThrowIfCancellationRequested();
            Span<byte> chunk = buffer.Memory.Span[..(int)Math.Min(step, size - at)];
            int first = (int)(at / block), count = (chunk.Length + block - 1) / block;
            if (data < at) data = size > step ? Interop.NextData(file, at) : at;
            bool wasZero = !before.Values.Skip(first).Take(count).Any(static value => value != 0);
            if (data >= at + step && wasZero) continue;
            FileRanges.Read(file, chunk, at);
            for (int i = 0; i < count; i++)
                values[first + i] = Hash(chunk[(i * block)..Math.Min(chunk.Length, (i + 1) * block)]);
            for (int i = 0, end; i < count; i = end)
            {
                int kind = KindOf(first + i);
                for (end = i + 1; end < count && KindOf(first + end) == kind;) end++;
                if (kind != 0)
                    changed(at + ((long)i * block), chunk[(i * block)..Math.Min(chunk.Length, end * block)], kind < 0);
            }
        }

        return new BlockHashes(size, block, values);

        // 0 for an unchanged block, -1 for one that has become zeros, and 1 for one with new data.
        int KindOf(int i) =>
            values[i] == (i < before.Values.Length ? before.Values[i] : 0) ? 0 : values[i] == 0 ? -1 : 1;
    }

    public void Dispose() => _gmac.Dispose();

    private ulong Hash(ReadOnlySpan<byte> block)
    {
        if (!block.ContainsAnyExcept((byte)0)) return 0;
        Span<byte> tag = stackalloc byte[TagBytes];
        _gmac.Encrypt(Nonce, [], [], tag, block);
        return BitConverter.ToUInt64(tag) | 1;
    }
}

using System.Security.Cryptography;

namespace Cluster.Api.Codec;

/// <summary>
/// The layout of store snapshots and of backups, which are snapshots: <see cref="Magic"/>, the header, the records
/// ordered by table and key, and the SHA-256 of everything before it. The header and records are storage.proto
/// messages, each prefixed with its length as four little-endian bytes.
/// </summary>
public static class SnapshotFormat
{
    public const uint Current = 1;

    public const int LengthBytes = sizeof(uint);

    public const int ChecksumBytes = SHA256.HashSizeInBytes;

    /// <summary>A larger length indicates corruption.</summary>
    public const int MaxMessageBytes = 16 << 20;

    public static ReadOnlySpan<byte> Magic => "CLSTRSNP"u8;
}

using System.Globalization;

namespace Cluster.Import.Data;

internal readonly record struct SourceInode(ulong Device, ulong Number);

/// <summary>An entry of a <see cref="SourceListing"/>. Its change time is in Unix seconds.</summary>
internal sealed record SourceEntry(
    string Path,
    bool IsDirectory,
    SourceInode Inode,
    decimal ChangedAt,
    long SizeBytes,
    long UsedBytes
)
{
    private const int FieldCount = 7;
    private const int BlockBytes = 512;

    public bool IsSparse => SizeBytes > SourceScripts.MinSparseBytes && UsedBytes < SizeBytes;

    public static SourceEntry Parse(string record)
    {
        if (
            record.Split(' ', FieldCount)
            is not [var type, var device, var inode, var changed, var size, var blocks, var path]
        )
        {
            throw new FormatException("find has printed an incomplete entry");
        }

        CultureInfo culture = CultureInfo.InvariantCulture;
        return new SourceEntry(
            path,
            IsDirectory: type == "d",
            new SourceInode(ulong.Parse(device, culture), ulong.Parse(inode, culture)),
            decimal.Parse(changed, culture),
            long.Parse(size, culture),
            long.Parse(blocks, culture) * BlockBytes
        );
    }
}

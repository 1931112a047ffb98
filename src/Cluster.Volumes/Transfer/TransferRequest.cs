using System.Buffers.Binary;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// What a receiver tells the sender of a snapshot. All of it travels in the request's list of bases, which managers of
/// every version relay, and in which older senders ignore whatever is not the id of one of their snapshots.
/// </summary>
/// <param name="Bases">The ids of the snapshots that the receiver has.</param>
internal sealed record TransferRequest(IReadOnlyList<Guid> Bases)
{
    /// <summary>Says that the receiver reads the format with checksums.</summary>
    public const string ChecksumsItem = "format:checksums";

    private const string RepairPrefix = "repair:";
    private const int IdBytes = 16;

    public bool AcceptsChecksums { get; private init; } = true;

    /// <summary>If there are any, the response has only the parts in which these files differ.</summary>
    public IReadOnlyList<RepairRequest> Repairs { get; init; } = [];

    /// <exception cref="FormatException">An item is invalid.</exception>
    public static TransferRequest Parse(IReadOnlyList<string> items)
    {
        List<Guid> bases = [];
        List<RepairRequest> repairs = [];
        foreach (string item in items)
        {
            if (Guid.TryParse(item, out Guid id))
            {
                bases.Add(id);
            }
            else if (item.StartsWith(RepairPrefix, StringComparison.Ordinal))
            {
                repairs.Add(ParseRepair(Convert.FromBase64String(item[RepairPrefix.Length..])));
            }
        }

        return new TransferRequest(bases) { AcceptsChecksums = items.Contains(ChecksumsItem), Repairs = repairs };
    }

    public List<string> ToItems() =>
        [.. Bases.Select(static id => id.ToString()), ChecksumsItem, .. Repairs.Select(FormatRepair)];

    private static string FormatRepair(RepairRequest repair)
    {
        byte[] bytes = new byte[IdBytes + (repair.Parts.Length * sizeof(ulong))];
        repair.Content.ToByteArray().CopyTo(bytes, 0);
        for (int part = 0; part < repair.Parts.Length; part++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(
                bytes.AsSpan(IdBytes + (part * sizeof(ulong))),
                repair.Parts[part]
            );
        }

        return RepairPrefix + Convert.ToBase64String(bytes);
    }

    private static RepairRequest ParseRepair(byte[] bytes)
    {
        if (bytes.Length < IdBytes || bytes.Length % sizeof(ulong) != 0)
        {
            throw new FormatException("the request for a repair is invalid");
        }

        ulong[] parts = new ulong[(bytes.Length - IdBytes) / sizeof(ulong)];
        for (int part = 0; part < parts.Length; part++)
        {
            parts[part] = BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(IdBytes + (part * sizeof(ulong))));
        }

        return new RepairRequest(new Guid(bytes.AsSpan(0, IdBytes)), parts);
    }
}

/// <summary>A content file that is damaged on the receiver.</summary>
/// <param name="Content">Its id.</param>
/// <param name="Parts">The checksum of each part as the receiver has it; see <see cref="RepairTransfer"/>.</param>
internal sealed record RepairRequest(Guid Content, ulong[] Parts);

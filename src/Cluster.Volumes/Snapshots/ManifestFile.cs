using System.Buffers.Binary;
using Cluster.Model.Hashing;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// The bytes of a stored manifest: the <see cref="Manifest"/> as all versions read it, and then a trailer that older
/// versions ignore. The trailer has the flags and the checksum of each entry, a CRC-32C of all preceding bytes, and a
/// marker. Manifests that older versions wrote have no trailer.
/// </summary>
internal static class ManifestFile
{
    private const int FooterBytes = 12;
    private const byte HasChecksum = 1;
    private const byte IsAllocated = 2;

    private static ReadOnlySpan<byte> Marker => "CLSUMS01"u8;

    public static ReadOnlyMemory<byte> Encode(Manifest manifest)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        manifest.Write(writer);
        foreach (TreeEntry entry in manifest.Entries)
        {
            WriteExtras(writer, entry);
        }

        writer.Write(Crc32C.Of(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
        writer.Write(Marker);
        return bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
    }

    /// <exception cref="InvalidDataException">The manifest is damaged.</exception>
    public static Manifest Decode(byte[] bytes)
    {
        bool hasTrailer = bytes.Length >= FooterBytes && bytes.AsSpan().EndsWith(Marker);
        int length = hasTrailer ? bytes.Length - FooterBytes : bytes.Length;
        if (hasTrailer)
        {
            uint expected = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(length));
            Manifest.Require(
                Crc32C.Of(bytes.AsSpan(0, length)) == expected,
                "its manifest does not match its checksum"
            );
        }

        using BinaryReader reader = new(new MemoryStream(bytes, 0, length));
        try
        {
            Manifest manifest = Manifest.Read(reader);
            if (hasTrailer)
            {
                manifest = manifest with { Entries = [.. manifest.Entries.Select(entry => ReadExtras(reader, entry))] };
            }

            // Otherwise a damaged marker would pass for an old manifest, and switch all checks off.
            Manifest.Require(reader.BaseStream.Position == length, "its manifest has an invalid end");
            return manifest;
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException or ArgumentException)
        {
            throw new InvalidDataException("the snapshot is damaged: its manifest is incomplete or invalid", e);
        }
    }

    private static void WriteExtras(BinaryWriter writer, TreeEntry entry)
    {
        int checksumBit = entry.Checksum is null ? 0 : HasChecksum;
        int allocatedBit = entry.IsAllocated ? IsAllocated : 0;
        writer.Write((byte)(checksumBit | allocatedBit));
        writer.Write7BitEncodedInt((int)entry.Flags);
        if (entry.Checksum is { } checksum)
        {
            writer.Write(checksum);
        }
    }

    private static TreeEntry ReadExtras(BinaryReader reader, TreeEntry entry)
    {
        byte bits = reader.ReadByte();
        return entry with
        {
            IsAllocated = (bits & IsAllocated) != 0,
            Flags = (InodeFlags)reader.Read7BitEncodedInt(),
            Checksum = (bits & HasChecksum) != 0 ? reader.ReadUInt64() : null,
        };
    }
}

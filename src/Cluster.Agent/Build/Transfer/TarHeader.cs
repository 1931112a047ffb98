using System.Formats.Tar;
using System.Globalization;
using System.Text;
using Cluster.Api.Calls;
using Cluster.Api.V1;

namespace Cluster.Agent.Build.Transfer;

/// <summary>
/// Encodes the header of a tar entry in the POSIX format. <see cref="TarWriter"/> cannot do that without the entry's
/// content, which for a large file arrives over many offers. Pure.
/// </summary>
internal static class TarHeader
{
    public const int BlockBytes = 512;

    private static readonly Field Name = new(0, 100, "path");
    private static readonly Field Mode = new(100, 8);
    private static readonly Field User = new(108, 8, "uid");
    private static readonly Field Group = new(116, 8, "gid");
    private static readonly Field Size = new(124, 12, "size");
    private static readonly Field ModifiedAt = new(136, 12, "mtime");
    private static readonly Field Checksum = new(148, 8);
    private static readonly Field Type = new(156, 1);
    private static readonly Field LinkTarget = new(157, 100, "linkpath");
    private static readonly Field Magic = new(257, 8);
    private static readonly Field DeviceMajor = new(329, 8, "devmajor");
    private static readonly Field DeviceMinor = new(337, 8, "devminor");

    private static readonly long LatestSeconds = DateTimeOffset.MaxValue.ToUnixTimeSeconds();

    /// <summary>Returns one block, after an extended header if a value does not fit its field.</summary>
    public static byte[] Of(TransferFile file)
    {
        TarEntryType type = TypeOf(file);
        if (file.Size < 0 || (file.Size > 0 && type != TarEntryType.RegularFile))
        {
            throw TransferErrors.Invalid($"{file.Path} cannot have a size of {file.Size} bytes");
        }

        if ((type == TarEntryType.SymbolicLink) != (file.LinkTarget.Length > 0))
        {
            throw TransferErrors.Invalid($"{file.Path} must have a link target if it is a link, and only then");
        }

        Block header = new();
        header.Put(Name, file.Path);
        header.Put(Mode, file.Mode & FileTypes.PermissionMask);
        header.Put(User, Math.Min(file.User, int.MaxValue));
        header.Put(Group, Math.Min(file.Group, int.MaxValue));
        header.Put(Size, file.Size);
        header.Put(ModifiedAt, Math.Clamp(file.ModifiedAt, 0, LatestSeconds));
        header.Put(LinkTarget, file.LinkTarget);
        header.Put(DeviceMajor, file.DeviceMajor);
        header.Put(DeviceMinor, file.DeviceMinor);
        if (header.Records.Length == 0)
        {
            return header.Finish(type);
        }

        byte[] records = Encoding.UTF8.GetBytes(header.Records);
        Block extended = new();
        extended.Put(Name, "PaxHeader");
        extended.Put(Size, records.Length);
        byte[] padding = new byte[PaddingOf(records.Length)];
        return [.. extended.Finish(TarEntryType.ExtendedAttributes), .. records, .. padding, .. header.Finish(type)];
    }

    /// <summary>Returns the number of zeros that fill the last block of some content.</summary>
    public static int PaddingOf(long length) => (int)((BlockBytes - (length % BlockBytes)) % BlockBytes);

    private static TarEntryType TypeOf(TransferFile file) =>
        (file.Mode & FileTypes.TypeMask) switch
        {
            FileTypes.Regular => TarEntryType.RegularFile,
            FileTypes.Directory => TarEntryType.Directory,
            FileTypes.SymbolicLink => TarEntryType.SymbolicLink,
            FileTypes.Fifo => TarEntryType.Fifo,
            FileTypes.CharacterDevice => TarEntryType.CharacterDevice,
            FileTypes.BlockDevice => TarEntryType.BlockDevice,
            _ => throw TransferErrors.Invalid($"{file.Path} is of a type that an archive cannot hold"),
        };

    /// <param name="Offset">The field's position in the block.</param>
    /// <param name="Length">The field's size in bytes.</param>
    /// <param name="Keyword">The field's name in an extended header.</param>
    private readonly record struct Field(int Offset, int Length, string Keyword = "");

    private sealed class Block
    {
        private readonly byte[] _bytes = new byte[BlockBytes];

        /// <summary>The values that need an extended header.</summary>
        public string Records { get; private set; } = "";

        public void Put(Field field, string text)
        {
            // Readers trim spaces, and only an extended header declares an encoding.
            if (text.Length < field.Length && !text.AsSpan().ContainsAnyExceptInRange('!', '~'))
            {
                Encoding.ASCII.GetBytes(text, SpanOf(field));
                return;
            }

            SpanOf(field)[0] = (byte)'_';
            AddRecord(field, text);
        }

        public void Put(Field field, long number)
        {
            string octal = Convert.ToString(number, 8);
            if (octal.Length < field.Length)
            {
                Encoding.ASCII.GetBytes(octal.PadLeft(field.Length - 1, '0'), SpanOf(field));
                return;
            }

            AddRecord(field, number.ToString(CultureInfo.InvariantCulture));
        }

        public byte[] Finish(TarEntryType type)
        {
            SpanOf(Type)[0] = (byte)type;
            "ustar\u000000"u8.CopyTo(SpanOf(Magic));

            // The checksum counts its own field as spaces.
            SpanOf(Checksum).Fill((byte)' ');
            int sum = 0;
            foreach (byte value in _bytes)
            {
                sum += value;
            }

            SpanOf(Checksum).Clear();
            Put(Checksum, sum);
            return _bytes;
        }

        /// <summary>A record starts with its length in bytes, which includes the digits of that length.</summary>
        private void AddRecord(Field field, string value)
        {
            string rest = $" {field.Keyword}={value}\n";
            int restBytes = Encoding.UTF8.GetByteCount(rest);
            int length = restBytes + DigitsOf(restBytes + DigitsOf(restBytes));
            Records += length.ToString(CultureInfo.InvariantCulture) + rest;
        }

        private static int DigitsOf(int number) => number.ToString(CultureInfo.InvariantCulture).Length;

        private Span<byte> SpanOf(Field field) => _bytes.AsSpan(field.Offset, field.Length);
    }
}

namespace Cluster.Containers.Logs;

/// <summary>
/// Splits a stream's bytes into one record per line. An overlong line becomes several records, split at character
/// boundaries. Pure.
/// </summary>
internal static class LineSplitter
{
    /// <param name="source">The bytes from <paramref name="position"/> of the stream.</param>
    /// <param name="isLast">No more data follows, so the remainder counts as a line.</param>
    /// <returns>The number of source bytes consumed, and of target bytes written.</returns>
    public static (int Used, int Written) Split(
        ReadOnlySpan<byte> source, long position, ContainerStream stream, DateTimeOffset at, bool isLast, Span<byte> target)
    {
        int used = 0, written = 0;
        while (used < source.Length)
        {
            ReadOnlySpan<byte> rest = source[used..];
            int end = rest[..Math.Min(rest.Length, LogRecord.MaxLineBytes + 1)].IndexOf((byte)'\n');
            bool isTooLong = end < 0 && rest.Length > LogRecord.MaxLineBytes;
            int length = end >= 0 ? end : isTooLong ? Cut(rest) : isLast ? rest.Length : -1;
            bool isUnterminated = end < 0 && !isTooLong;
            int markBytes = isUnterminated ? LogRecord.SizeOf(0) : 0;
            if (length < 0 || written + markBytes + LogRecord.SizeOf(length) > target.Length) break;
            if (isUnterminated)
            {
                LogRecord.Write(target[written..], at, stream, position + used, [], goesOn: true);
                written += markBytes;
            }

            used += end >= 0 ? length + 1 : length;
            LogRecord.Write(target[written..], at, stream, position + used, rest[..length], isTooLong);
            written += LogRecord.SizeOf(length);
        }

        return (used, written);
    }

    /// <summary>
    /// A UTF-8 character has up to four bytes; if none starts within that range, the data is not UTF-8.
    /// </summary>
    private static int Cut(ReadOnlySpan<byte> line)
    {
        const int whole = LogRecord.MaxLineBytes, longest = 4;
        for (int length = whole; length > whole - longest; length--)
            if ((line[length] & 0xC0) != 0x80) return length;
        return whole;
    }
}

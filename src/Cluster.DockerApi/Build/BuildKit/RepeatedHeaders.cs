using System.Globalization;
using System.Text;
using Grpc.Core;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// File sync wants one header for each path and pattern, but .NET joins the values of a header with commas. So each
/// value goes out under a numbered name of the same length, and the real name is put back into the HTTP/2 frame. This
/// works because .NET writes unknown names as plain literals, without compression.
/// </summary>
internal static class RepeatedHeaders
{
    public const string Paths = "followpaths", Excluded = "exclude-patterns";

    private const int PrefaceBytes = 24, FrameHeadBytes = 9, HeadersFrame = 1, NumberBytes = 4;

    /// <summary>
    /// All headers of a call must fit into one frame of 16 KiB. That also keeps the numbers at three digits.
    /// </summary>
    private const int MostBytes = 15_000, BytesPerHeader = 6;

    private static readonly byte[][] Names = [Encoding.ASCII.GetBytes(Paths), Encoding.ASCII.GetBytes(Excluded)];

    /// <summary>
    /// Adds all values, or none if there is no room. The client then sends more files than are needed.
    /// </summary>
    public static void TryAdd(Metadata headers, string name, IReadOnlyList<string> values)
    {
        // An escaped value has no dot, so it cannot look like a numbered name.
        string[] escaped = [.. values.Select(static value =>
            Uri.EscapeDataString(value).Replace(".", "%2E", StringComparison.Ordinal))];
        int bytes = headers.Sum(static header => header.Key.Length + header.Value.Length + BytesPerHeader)
            + escaped.Sum(value => name.Length + value.Length + BytesPerHeader);
        if (escaped.Length == 0 || bytes > MostBytes) return;
        headers.Add(name + "-encoded", "1");
        foreach ((int index, string value) in escaped.Index())
            headers.Add(string.Create(CultureInfo.InvariantCulture, $"{name[..^NumberBytes]}.{index:000}"), value);
    }

    /// <summary>Restores the names in whole frames, and returns the length of those frames.</summary>
    /// <param name="bytes">Output of an HTTP/2 client, from the start of a frame on.</param>
    /// <param name="isFirst">The preface of the connection comes before the frames.</param>
    public static int Restore(Span<byte> bytes, bool isFirst)
    {
        int at = isFirst ? PrefaceBytes : 0;
        if (bytes.Length < at) return 0;
        while (bytes.Length - at >= FrameHeadBytes)
        {
            int end = at + FrameHeadBytes + ((bytes[at] << 16) | (bytes[at + 1] << 8) | bytes[at + 2]);
            if (end > bytes.Length) break;
            if (bytes[at + 3] == HeadersFrame)
                foreach (byte[] name in Names) Restore(bytes[(at + FrameHeadBytes)..end], name);
            at = end;
        }

        return at;
    }

    private static void Restore(Span<byte> block, byte[] name)
    {
        byte[] numbered = [.. name[..^NumberBytes], (byte)'.'];
        while (block.IndexOf(numbered) is >= 0 and var start && start + name.Length <= block.Length)
        {
            name.CopyTo(block[start..]);
            block = block[(start + name.Length)..];
        }
    }
}

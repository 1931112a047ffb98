using System.Globalization;

namespace Cluster.Proxy.RouteLogs;

/// <summary>
/// The files of one kind of entries. Together they are the end of an endless stream of bytes, and each is named after
/// its offset in that stream. Only the last one grows. A file has <see cref="Header"/>, and then entries, each after
/// its length in two bytes.
/// </summary>
internal sealed class SegmentDirectory(string root, V1.RouteLogKind kind)
{
    public const int LengthBytes = sizeof(ushort);

    public static ReadOnlySpan<byte> Header => "CLACLOG\u0001"u8;

    public V1.RouteLogKind Kind => kind;

    public string Location { get; } = Path.Combine(root, NameOf(kind));

    /// <summary>A node removes this directory when it leaves its cluster.</summary>
    public string? Parent => Path.GetDirectoryName(root);

    public static int MaxBytesOf(V1.RouteLogKind kind) => kind == V1.RouteLogKind.Unspecified ? 64 << 20 : 16 << 20;

    public string PathOf(long start) => Path.Combine(Location, start.ToString("D19", CultureInfo.InvariantCulture));

    /// <summary>Returns the files, oldest first.</summary>
    public List<Segment> List()
    {
        List<Segment> segments = [];
        if (!Directory.Exists(Location))
        {
            return segments;
        }

        // Lengths are read after all names, so that a file that has a successor in the list has its final length.
        foreach (string path in Directory.GetFiles(Location).Order(StringComparer.Ordinal))
        {
            FileInfo file = new(path);
            if (
                long.TryParse(file.Name, NumberStyles.None, CultureInfo.InvariantCulture, out long start) && file.Exists
            )
            {
                segments.Add(new(start, start + file.Length));
            }
        }

        return segments;
    }

    private static string NameOf(V1.RouteLogKind kind) =>
        kind switch
        {
            V1.RouteLogKind.ClientError => "client-errors",
            V1.RouteLogKind.ServerError => "server-errors",
            _ => "successes",
        };
}

/// <summary>The offsets of a file's first byte, and of the byte after its last.</summary>
internal readonly record struct Segment(long Start, long End);

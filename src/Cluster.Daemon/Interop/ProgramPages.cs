using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>
/// Unmaps the pages of the program and its libraries. Most of them were needed only at the start or for one piece of work,
/// but would count as the daemon's memory for good. They stay in the page cache, from where the next use maps them again.
/// </summary>
internal static partial class ProgramPages
{
    private const int DontNeed = 4;

    /// <summary>An idle daemon uses less than this, so its pages are not unmapped again and again.</summary>
    private const long MostKiBAtRest = 12 << 10;

    /// <summary>These are never unloaded. The addresses of any other file might hold other data a moment later.</summary>
    private static readonly string[] Libraries = ["libc", "libm", "libcrypto", "libssl", "libnftables", "libnftnl", "libgmp"];

    public static void Trim()
    {
        Mapping[] unchanged = [.. Unchanged(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath!)];
        if (unchanged.Sum(static mapping => mapping.ResidentKiB) <= MostKiBAtRest) return;
        foreach (Mapping mapping in unchanged) _ = madvise(mapping.Start, mapping.End - mapping.Start, DontNeed);
    }

    /// <summary>
    /// Returns the mappings that equal their file and cannot change. Any other would lose what the loader
    /// or the program has written there. A file counts once its writable part follows, which the loader maps last.
    /// </summary>
    /// <param name="smaps">The lines of /proc/PID/smaps.</param>
    /// <param name="program">The path of the program.</param>
    internal static IEnumerable<Mapping> Unchanged(IEnumerable<string> smaps, string program)
    {
        Mapping? current = null;
        List<Mapping> unchanged = [];
        HashSet<string> loaded = new(StringComparer.Ordinal);
        foreach (string line in smaps)
        {
            if (char.IsAsciiHexDigitLower(line[0])) current = Read(line, program);
            else if (current is null) continue;
            else if (current.IsWritable) loaded.Add(current.File);
            else if (line.StartsWith("Rss:", StringComparison.Ordinal)) current = current with { ResidentKiB = KiB(line) };
            else if (line.StartsWith("Anonymous:", StringComparison.Ordinal) && KiB(line) == 0) unchanged.Add(current);
        }

        return unchanged.Where(mapping => loaded.Contains(mapping.File));
    }

    private static Mapping? Read(string line, string program) =>
        line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [var range, ['r', var writing, _, 'p'], _, _, _, var path]
            && (path == program || Libraries.Contains(Path.GetFileName(path).Split(".so")[0], StringComparer.Ordinal))
            && range.Split('-') is [var start, var end] ? new Mapping(path, Address(start), Address(end), writing == 'w', 0) : null;

    private static nuint Address(string text) => nuint.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static long KiB(string line) => long.Parse(line.Split(' ')[^2], CultureInfo.InvariantCulture);

    [LibraryImport("libc")]
    private static partial int madvise(nuint address, nuint length, int advice);

    internal sealed record Mapping(string File, nuint Start, nuint End, bool IsWritable, long ResidentKiB);
}

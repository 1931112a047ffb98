using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>
/// Unmaps the pages of the program's own file. Most of them were needed only at the start or for one piece of work,
/// but would count as the daemon's memory for good. They stay in the page cache, from where the next use maps them again.
/// </summary>
internal static partial class ProgramPages
{
    private const int DontNeed = 4;

    /// <summary>An idle daemon uses less than this, so its pages are not unmapped again and again.</summary>
    private const long MostKiBAtRest = 24 << 10;

    public static void Trim()
    {
        Mapping[] unchanged = [.. Unchanged(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath!)];
        if (unchanged.Sum(static mapping => mapping.ResidentKiB) <= MostKiBAtRest) return;
        foreach (Mapping mapping in unchanged) _ = madvise(mapping.Start, mapping.End - mapping.Start, DontNeed);
    }

    /// <summary>
    /// Returns the mappings of the program that equal its file and cannot change. Any other would lose what the loader
    /// or the program has written there.
    /// </summary>
    /// <param name="smaps">The lines of /proc/PID/smaps.</param>
    /// <param name="program">The path of the program.</param>
    internal static IEnumerable<Mapping> Unchanged(IEnumerable<string> smaps, string program)
    {
        Mapping? current = null;
        foreach (string line in smaps)
        {
            if (char.IsAsciiHexDigitLower(line[0])) current = Read(line, program);
            else if (current is null) continue;
            else if (line.StartsWith("Rss:", StringComparison.Ordinal)) current = current with { ResidentKiB = KiB(line) };
            else if (line.StartsWith("Anonymous:", StringComparison.Ordinal) && KiB(line) == 0) yield return current;
        }
    }

    private static Mapping? Read(string line, string program) =>
        line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [var range, "r--p" or "r-xp", _, _, _, var path] && path == program
            && range.Split('-') is [var start, var end] ? new Mapping(Address(start), Address(end), 0) : null;

    private static nuint Address(string text) => nuint.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static long KiB(string line) => long.Parse(line.Split(' ')[^2], CultureInfo.InvariantCulture);

    [LibraryImport("libc")]
    private static partial int madvise(nuint address, nuint length, int advice);

    internal sealed record Mapping(nuint Start, nuint End, long ResidentKiB);
}

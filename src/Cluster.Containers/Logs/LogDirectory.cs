using System.Globalization;

namespace Cluster.Containers.Logs;

/// <summary>
/// The files of one task's log: the container's raw output that has not been collected yet, and the numbered segments.
/// </summary>
internal sealed class LogDirectory(string path)
{
    private const string SegmentPrefix = "segment-";

    public string Path { get; } = path;

    public string Stdout => System.IO.Path.Combine(Path, "stdout");

    public string Stderr => System.IO.Path.Combine(Path, "stderr");

    /// <summary>The file with the details for each line. Absent if there are none.</summary>
    public string Details => System.IO.Path.Combine(Path, "details");

    /// <summary>The file that says whose log this is. Absent for a standalone container.</summary>
    public string Source => System.IO.Path.Combine(Path, "source");

    /// <summary>The file with the retention policy. It exists while the container may write.</summary>
    public string Policy => System.IO.Path.Combine(Path, "policy");

    /// <summary>A segment that is being created. It is renamed to its number once its header is complete.</summary>
    public string Next => System.IO.Path.Combine(Path, "next");

    /// <summary>The files with the forwarding target, and with the position up to which lines have been sent.</summary>
    public string Target => System.IO.Path.Combine(Path, "target");

    public string Sent => System.IO.Path.Combine(Path, "sent");

    public string Segment(long number) => System.IO.Path.Combine(Path, string.Create(CultureInfo.InvariantCulture, $"{SegmentPrefix}{number:d10}"));

    /// <summary>Returns the segment numbers, oldest first. Empty if there is no log.</summary>
    public List<long> Segments()
    {
        List<long> numbers = [];
        if (!Directory.Exists(Path)) return numbers;
        foreach (string file in Directory.EnumerateFiles(Path, SegmentPrefix + "*"))
        {
            if (long.TryParse(
                System.IO.Path.GetFileName(file.AsSpan())[SegmentPrefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out long number))
                numbers.Add(number);
        }

        numbers.Sort();
        return numbers;
    }

    /// <summary>The shim opens the files but does not create them, so they must exist before the task does.</summary>
    public void Create()
    {
        const UnixFileMode ownersOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Directory.CreateDirectory(Path, ownersOnly | UnixFileMode.UserExecute);
        foreach (string file in (string[])[Stdout, Stderr])
        {
            using FileStream made = new(file, new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite,
                UnixCreateMode = ownersOnly,
            });
        }
    }
}

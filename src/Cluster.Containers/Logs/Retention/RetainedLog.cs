using System.Globalization;
using Cluster.Containers.Logs.Search;
using Cluster.Model.Logs;

namespace Cluster.Containers.Logs.Retention;

/// <summary>
/// The log of a removed task. What is known only at the removal is in the directory's name, <c>TASK-TICKS</c> or
/// <c>TASK-TICKS-repeat</c>: retaining a log is then one rename, which survives a crash and needs no free space.
/// </summary>
/// <param name="RetainedAt">By the <see cref="RetentionClock"/>.</param>
/// <param name="IsRepeat">Another task of the slot started shortly before, as in a crash loop.</param>
/// <param name="FirstAt">The time of the first line, in UTC ticks.</param>
internal sealed record RetainedLog(
    LogDirectory Files,
    LogSource Source,
    TimeSpan RetainedAt,
    bool IsRepeat,
    long FirstAt
)
{
    private const string Repeat = "repeat";
    private const long BlockBytes = 4096;

    /// <summary>The space on disk, in whole blocks: tiny logs cost much more than their lines.</summary>
    public long Bytes { get; private set; } = Measure(Files);

    public static string NameOf(TaskId taskId, TimeSpan retainedAt, bool isRepeat)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"{taskId}-{retainedAt.Ticks}");
        return isRepeat ? $"{name}-{Repeat}" : name;
    }

    /// <summary>Returns null if the directory is not a retained log, such as a half-deleted one.</summary>
    public static RetainedLog? Read(string path)
    {
        LogDirectory files = new(path);
        if (
            Path.GetFileName(path).Split('-') is not [var task, var time, .. var marks]
            || !TaskId.TryParse(task, out TaskId taskId)
            || !long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long ticks)
        )
        {
            return null;
        }

        return LogSourceFile.Read(files, taskId) is { } source && SegmentFile.FirstTimeOf(files) is { } firstAt
            ? new RetainedLog(files, source, TimeSpan.FromTicks(ticks), marks is [Repeat], firstAt)
            : null;
    }

    /// <summary>Deletes the oldest segment. Returns false if there is only one.</summary>
    public bool TryShorten()
    {
        if (Files.Segments() is not [var oldest, _, ..])
        {
            return false;
        }

        long bytes = BlocksOf(new FileInfo(Files.Segment(oldest)));
        File.Delete(Files.Segment(oldest));
        Bytes -= bytes;
        return true;
    }

    private static long Measure(LogDirectory files) =>
        BlockBytes + new DirectoryInfo(files.Path).EnumerateFiles().Sum(BlocksOf);

    private static long BlocksOf(FileInfo file) => (file.Length + BlockBytes - 1) / BlockBytes * BlockBytes;
}

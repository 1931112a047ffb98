using System.Globalization;
using Cluster.Agent.Insight;
using Cluster.Api.Codec;
using FigurePoint = Cluster.Api.V1.FigurePoint;
using FigureSample = Cluster.Api.V1.FigureSample;
using SeriesQuestion = Cluster.Api.V1.SeriesQuestion;
using UsageFigures = Cluster.Api.V1.UsageFigures;

namespace Cluster.Agent.Metrics;

/// <summary>
/// Stores the samples of the last 24 hours, in one <see cref="RecordFile"/> for each hour. Nothing stays in memory.
/// One thread appends, and any thread may read.
/// </summary>
internal sealed class MetricsHistory(string directory)
{
    /// <summary>Enough for an hour of samples with the most rows.</summary>
    private const int MaxFileBytes = 3 << 20;

    private long _hour;

    public void Append(FigureSample sample)
    {
        long hour = sample.AtTicks / TimeSpan.TicksPerHour;
        if (hour != _hour) Begin(hour);
        _hour = 0; // If the write fails, the next one mends the file first.
        RecordFile.Append(PathOf(hour), sample, MaxFileBytes);
        _hour = hour;
    }

    /// <summary>Returns the means of the asked steps.</summary>
    /// <param name="open">The interval since the newest stored sample. Null if there is none.</param>
    public IEnumerable<FigurePoint> Read(SeriesQuestion asked, FigureSample? open)
    {
        long step = asked.StepSeconds * TimeSpan.TicksPerSecond;
        long firstHour = asked.FromTicks / TimeSpan.TicksPerHour;
        long lastHour = (asked.FromTicks + (step * asked.Steps)) / TimeSpan.TicksPerHour;
        IEnumerable<FigureSample> samples = Hours().Where(hour => hour >= firstHour && hour <= lastHour + 1)
            .SelectMany(hour => RecordFile.Read(PathOf(hour), FigureSample.Parser));
        SortedDictionary<int, UsageFigures> sums = [];
        double[] covered = new double[asked.Steps];
        foreach (FigureSample sample in open is null ? samples : samples.Append(open))
        {
            UsageFigures? row = asked.TaskId.Length > 0 ? sample.Tasks.GetValueOrDefault(asked.TaskId)
                : asked.ServiceName.Length > 0 ? sample.Services.GetValueOrDefault(asked.ServiceName)
                : sample.Machine;
            long end = sample.AtTicks - asked.FromTicks, begin = end - (long)(sample.Seconds * TimeSpan.TicksPerSecond);
            for (long i = Math.Max(0, begin / step); i < asked.Steps && i * step < end; i++)
            {
                double seconds =
                    TimeSpan.FromTicks(Math.Min(end, (i + 1) * step) - Math.Max(begin, i * step)).TotalSeconds;

                // A sample is taken a moment after the full minute. That moment must not stand for the next step.
                if (seconds < 1) continue;
                covered[i] += seconds;
                if (row is not null) sums.At((int)i).Add(row, seconds);
            }
        }

        foreach ((int i, UsageFigures sum) in sums)
        {
            FigurePoint point = new() { Step = i, Figures = new() };
            point.Figures.Add(sum, 1 / covered[i]);
            yield return point;
        }
    }

    private void Begin(long hour)
    {
        Directory.CreateDirectory(directory);
        foreach (long expired in MetricsRetention.FindExpired(Hours(), hour)) File.Delete(PathOf(expired));
        RecordFile.Mend(PathOf(hour));
    }

    private long[] Hours() => Directory.Exists(directory)
        ? [.. Directory.EnumerateFiles(directory).Select(static path => HourOf(path)).Where(static hour => hour > 0)]
        : [];

    private static long HourOf(string path) =>
        long.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out long hour) ? hour : 0;

    private string PathOf(long hour) => Path.Combine(directory, hour.ToString(CultureInfo.InvariantCulture));
}

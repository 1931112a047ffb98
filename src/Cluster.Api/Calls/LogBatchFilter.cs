using Cluster.Api.V1;
using Cluster.Model.Logs;

namespace Cluster.Api.Calls;

/// <summary>
/// Applies the conditions of a search to the lines of one stream of batches, in place of an older node or manager that
/// has ignored them.
/// </summary>
public sealed class LogBatchFilter(LogSearch search, LogFilter filter)
{
    private readonly Dictionary<(string TaskId, LogStream Stream), LongLineFilter<LogLine>> _streams = [];

    /// <summary>Does nothing to a batch that is already filtered.</summary>
    public void Apply(LogBatch batch)
    {
        if (batch.Searched)
        {
            return;
        }

        List<LogLine> passed = [];
        foreach (LogLine line in batch.Lines.Where(IsInRange))
        {
            if (!_streams.TryGetValue((line.TaskId, line.Stream), out LongLineFilter<LogLine>? stream))
            {
                stream = new LongLineFilter<LogLine>(filter);
                _streams.Add((line.TaskId, line.Stream), stream);
            }

            stream.Add(line, line.Data.Span, line.GoesOn, passed);
        }

        batch.Lines.Clear();
        batch.Lines.AddRange(passed);
    }

    private bool IsInRange(LogLine line)
    {
        bool isEarlyEnough = search.UntilTicks == 0 || line.AtTicks <= search.UntilTicks;
        return isEarlyEnough && (search.Stream == LogStream.Unspecified || search.Stream == line.Stream);
    }
}

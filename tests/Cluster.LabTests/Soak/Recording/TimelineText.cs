using static System.FormattableString;

namespace Cluster.LabTests.Soak.Recording;

/// <summary>Turns entries into lines. It shows only the gaps between writes, and the changes of the status.</summary>
internal sealed class TimelineText
{
    private static readonly TimeSpan MinGap = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, DateTimeOffset> _lastWrites = [];
    private StatusSample? _status;

    /// <returns>Null if the entry says nothing new.</returns>
    public string? LineOf(Entry entry) =>
        Describe(entry) is { } text
            ? Invariant($"{entry.At:HH:mm:ss} {text.ReplaceLineEndings("\n           ")}")
            : null;

    private string? Describe(Entry entry) =>
        entry switch
        {
            Note note => note.Text,
            Write write => DescribeChange(write),
            StatusSample status => DescribeChange(status),
            Audit { Missing.Count: > 0 } audit => $"{audit.Stack} lacks {audit.Missing.Count} writes so far",
            Disruption disruption => disruption.Cause,
            CommandOutcome { Contradiction: { } contradiction } => $"but {contradiction}",
            RecoveryEnded => "the wait for a healthy cluster ends",
            LeftoversFound leftovers => leftovers.Description,
            UsageSample usage => Describe(usage),
            _ => null,
        };

    private static string Describe(UsageSample usage)
    {
        IEnumerable<string> hosts = usage
            .Processes.GroupBy(static one => $"{one.Host}, {one.Containers} containers")
            .Select(static host =>
                $"{host.Key}: {string.Join(", ", host.Select(static one => $"{one.Program} {one.Descriptors}/{one.Megabytes}"))}"
            );
        return $"descriptors/MB\n{string.Join('\n', hosts)}";
    }

    private string? DescribeChange(Write write)
    {
        TimeSpan gap = write.At - _lastWrites.GetValueOrDefault(write.Stack, write.At);
        _lastWrites[write.Stack] = write.At;
        return gap < MinGap ? null : Invariant($"{write.Stack} works again after {gap.TotalSeconds:F0} s");
    }

    private string? DescribeChange(StatusSample sample)
    {
        StatusSample? before = _status;
        _status = sample;
        IReadOnlyList<Problem> known = before?.Problems ?? [];
        string[] changes =
        [
            .. Except(sample.Problems, known).Select(static problem => $"\n+ {problem}"),
            .. Except(known, sample.Problems).Select(static problem => $"\n- {problem.Summary}"),
        ];
        bool isSame = changes.Length == 0 && sample.Verdict == before?.Verdict;
        return isSame ? null : $"status: {sample.Verdict}{string.Concat(changes)}";
    }

    /// <summary>Ignores the reasons, which may contain a duration.</summary>
    private static IEnumerable<Problem> Except(IEnumerable<Problem> problems, IEnumerable<Problem> others) =>
        problems.ExceptBy(others.Select(KeyOf), KeyOf);

    private static (string, bool) KeyOf(Problem problem) => (problem.Summary, problem.IsExpected);
}

using System.Globalization;

namespace Cluster.Model.Scaling;

/// <summary>Reads and writes the parts of a scaling policy as the command line and Compose files have them.</summary>
public static class ScalingSyntax
{
    public const string RangeMark = "..";

    /// <summary>Reads <c>2..20</c>.</summary>
    public static Result<(int Min, int Max)> ParseRange(string text) =>
        text.Split(RangeMark) is [var first, var last] && NumberOf(first) is { } min && NumberOf(last) is { } max
            ? (min, max)
            : ClusterError.Invalid($"'{text}' is not a range of replicas, such as 2..20");

    public static string FormatRange(ScalingPolicy policy) => $"{policy.Min}{RangeMark}{policy.Max}";

    /// <summary>Reads <c>cpu=60%,requests=200,memory=80%</c>, or <c>off</c>, which was released as <c>none</c>.</summary>
    public static Result<ScalingTargets> ParseTargets(string text)
    {
        ScalingTargets targets = default;
        if (text is "off" or "none") return targets;
        foreach (string field in text.Split(',', StringSplitOptions.TrimEntries))
        {
            ScalingTargets? next = field.Split('=') switch
            {
                ["cpu", [.. var digits, '%']] when targets.CpuPercent == 0 && NumberOf(digits) is > 0 and var cpu =>
                    targets with { CpuPercent = cpu },
                ["memory", [.. var digits, '%']] when targets.MemoryPercent == 0
                    && NumberOf(digits) is > 0 and var memory => targets with { MemoryPercent = memory },
                ["requests", var digits] when targets.Requests == 0 && NumberOf(digits) is > 0 and var requests =>
                    targets with { Requests = requests },
                _ => null,
            };
            if (next is null)
            {
                return ClusterError.Invalid($"'{field}' is not a scaling target: give cpu=60%, memory=80% or "
                    + "requests=200, each at most once and with a whole number above 0");
            }

            targets = next.Value;
        }

        return targets;
    }

    /// <summary>Returns an empty text if there is no target.</summary>
    public static string Format(ScalingTargets targets) => string.Join(',', new[]
    {
        targets.CpuPercent > 0 ? $"cpu={targets.CpuPercent}%" : null,
        targets.MemoryPercent > 0 ? $"memory={targets.MemoryPercent}%" : null,
        targets.Requests > 0 ? $"requests={targets.Requests}" : null,
    }.OfType<string>());

    /// <summary>Reads <c>0 8 * * 1-5=10</c>. The managers check the cron expression.</summary>
    public static Result<ScheduledReplicas> ParseScheduled(string text) =>
        text.Split('=', StringSplitOptions.TrimEntries) is [{ Length: > 0 } cron, var digits]
            && NumberOf(digits) is { } replicas
            ? new ScheduledReplicas(cron, replicas)
            : ClusterError.Invalid($"'{text}' is not CRON=REPLICAS, such as '0 8 * * 1-5=10'");

    public static string Format(ScheduledReplicas entry) => $"{entry.Cron}={entry.Replicas}";

    private static int? NumberOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
}

using System.Text.RegularExpressions;
using Cluster.Api.V1;
using Cluster.Metrics;
using Cluster.Proxy.Hosting;
using Cluster.Proxy.Routing;
using Cluster.UnitTests.Architecture;

namespace Cluster.UnitTests.Compatibility;

/// <summary>Metrics as the source writes them, <c>cluster_tasks:gauge</c>, and their labels, <c>cluster_tasks{state}</c>.</summary>
internal static partial class MetricSurface
{
    public static void AddTo(Surface surface)
    {
        foreach (string file in Sources.Files("src", "*.cs"))
        {
            string source = Sources.Read(file);
            foreach (Match metric in Metric().Matches(source))
            {
                string name = metric.Groups["name"].Value;
                surface.Add("metrics", $"{name}:{metric.Groups["type"].Value.ToLowerInvariant()}");
                surface.Add("metrics", LabelsIn(metric.Value, source).Select(label => $"{name}{{{label}}}"));
            }
        }

        // Labels of containers are given by whoever has them.
        surface.Add("metrics", LabelsIn("LabelsOf(", Sources.Read("src/Cluster.Agent/Metrics/ContainerMetrics.cs")).Select(Of));
        surface.Add("metrics", LabelsIn(Sources.Read("src/Cluster.Agent/Standalone/StandaloneContainers.Metrics.cs"), "").Select(Of));
        AddRouteSeries(surface);

        static string Of(string label) => $"cluster_container_*{{{label}}}";
    }

    /// <summary>The proxy's labels cannot be found in its statements, so they are taken from its output.</summary>
    private static void AddRouteSeries(Surface surface)
    {
        ProxyCounters service = new() { Service = "web", Responses = { 1 }, Buckets = { new long[Counters.Bounds.Length + 1] } };
        MetricsText text = new();
        ProxyMetrics.Write(text, new ProxyStatus { Counters = { service, new ProxyCounters(service) { TaskId = "task" } } });
        foreach (Match series in Series().Matches(text.ToString()))
        {
            surface.Add("metrics", series.Groups["label"].Captures.Select(label => $"{series.Groups["name"]}{{{label}}}"));
        }
    }

    /// <param name="statement">Has them, or calls a method of the same file that has.</param>
    /// <param name="source">The file.</param>
    private static IEnumerable<string> LabelsIn(string statement, string source)
    {
        if (statement.Contains("LabelsOf(", StringComparison.Ordinal)) statement += LabelMethod().Match(source).Value;
        return Label().Matches(statement).Select(static match => match.Groups["name"].Value);
    }

    [GeneratedRegex(@"\.(?<type>Gauge|Counter|Histogram)\(\s*""(?<name>\w+)"".*?\);", RegexOptions.Singleline)]
    private static partial Regex Metric();

    [GeneratedRegex(@"\)\[\] LabelsOf\(.*?;", RegexOptions.Singleline)]
    private static partial Regex LabelMethod();

    [GeneratedRegex(@"\(""(?<name>(?!cluster_)[a-z_]+)"", ")]
    private static partial Regex Label();

    [GeneratedRegex(@"^(?<name>\w+)\{((?<label>\w+)=""[^""]*"",?)+\}", RegexOptions.Multiline)]
    private static partial Regex Series();
}

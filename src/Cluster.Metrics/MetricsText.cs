using System.Globalization;
using System.Text;

namespace Cluster.Metrics;

/// <summary>
/// Writes metrics in the Prometheus text format (https://prometheus.io/docs/instrumenting/exposition_formats/, version
/// 0.0.4). Each component writes its metrics when they are scraped. Output that Prometheus would reject or warn about
/// is a bug here, so names and labels are checked, and all samples of a metric are written at once. It is used on one
/// thread.
/// </summary>
public sealed class MetricsText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private const string Prefix = "cluster_", CounterSuffix = "_total";

    private readonly StringBuilder _text = new();
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>Writes a gauge, a value that can go up and down.</summary>
    /// <param name="name">A stable name that ends with its unit: <c>_seconds</c>, <c>_bytes</c>.</param>
    /// <param name="help">A one-sentence description for users.</param>
    /// <param name="value">The value of the only sample.</param>
    public void Gauge(string name, string help, double value) => Gauge(name, help, [new Sample(value)]);

    /// <inheritdoc cref="Gauge(string, string, double)"/>
    public void Gauge(string name, string help, IEnumerable<Sample> samples)
    {
        if (name.EndsWith(CounterSuffix, StringComparison.Ordinal)) throw new ArgumentException($"{name} is no counter", nameof(name));
        Write(name, "gauge", help, samples);
    }

    /// <summary>
    /// Writes a counter, a value that only grows until it is reset to 0. Its name ends with <c>_total</c>.
    /// </summary>
    public void Counter(string name, string help, double value) => Counter(name, help, [new Sample(value)]);

    /// <inheritdoc cref="Counter(string, string, double)"/>
    public void Counter(string name, string help, IEnumerable<Sample> samples)
    {
        if (!name.EndsWith(CounterSuffix, StringComparison.Ordinal)) throw new ArgumentException($"{name} is a counter", nameof(name));
        Write(name, "counter", help, samples);
    }

    /// <summary>Writes a histogram.</summary>
    /// <param name="bounds">The upper bounds of all buckets but the last.</param>
    /// <param name="series">The sum of the values with the labels, and the count of each bucket by itself.</param>
    public void Histogram(string name, string help, IReadOnlyList<double> bounds,
        IEnumerable<(Sample Sum, IReadOnlyList<long> Buckets)> series)
    {
        Write(name, "histogram", help, []);
        foreach ((Sample sum, IReadOnlyList<long> buckets) in series)
        {
            long count = 0;
            for (int i = 0; i < buckets.Count; i++)
            {
                string bound = TextOf(i < bounds.Count ? bounds[i] : double.PositiveInfinity);
                WriteSample(name + "_bucket", new Sample(count += buckets[i], [.. sum.Labels, ("le", bound)]));
            }

            WriteSample(name + "_sum", sum);
            WriteSample(name + "_count", new Sample(count, [.. sum.Labels]));
        }
    }

    public override string ToString() => _text.ToString();

    private void Write(string name, string type, string help, IEnumerable<Sample> samples)
    {
        if (!name.StartsWith(Prefix, StringComparison.Ordinal) || !IsName(name)) throw new ArgumentException($"'{name}' is no name", nameof(name));
        if (!_names.Add(name)) throw new ArgumentException($"{name} was written before", nameof(name));
        _text.Append("# HELP ").Append(name).Append(' ').Append(help.Replace(@"\", @"\\", StringComparison.Ordinal).ReplaceLineEndings(@"\n"));
        _text.Append("\n# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
        foreach (Sample sample in samples) WriteSample(name, sample);
    }

    private void WriteSample(string name, Sample sample)
    {
        _text.Append(name);
        WriteLabels(sample.Labels);
        _text.Append(' ').Append(TextOf(sample.Value)).Append('\n');
    }

    private void WriteLabels(IReadOnlyList<(string Name, string Value)> labels)
    {
        for (int i = 0; i < labels.Count; i++)
        {
            (string name, string value) = labels[i];
            if (!IsName(name)) throw new ArgumentException($"'{name}' is no name of a label", nameof(labels));
            _text.Append(i == 0 ? '{' : ',').Append(name).Append("=\"");
            foreach (char c in value)
            {
                if (c is '\\' or '"') _text.Append('\\').Append(c);
                else if (c == '\n') _text.Append(@"\n");
                else _text.Append(c);
            }

            _text.Append('"');
        }

        if (labels.Count > 0) _text.Append('}');
    }

    private static bool IsName(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');

    private static string TextOf(double value) =>
        double.IsPositiveInfinity(value) ? "+Inf" : double.IsNegativeInfinity(value) ? "-Inf" : value.ToString("R", CultureInfo.InvariantCulture);
}

/// <summary>One value of a metric. No two samples of a metric have the same labels.</summary>
public readonly struct Sample(double value, params (string Name, string Value)[] labels)
{
    public double Value { get; } = value;

    public IReadOnlyList<(string Name, string Value)> Labels { get; } = labels;
}

using System.Globalization;

namespace Cluster.Benchmarks.Swarm;

/// <summary>The values of one measurement in all rounds.</summary>
internal sealed class Samples(IEnumerable<double> values)
{
    private readonly double[] _sorted = [.. values.Order()];

    /// <summary>For an even count, the mean of the two middle values.</summary>
    public double Median => (_sorted[(_sorted.Length - 1) / 2] + _sorted[_sorted.Length / 2]) / 2;

    /// <summary>Such as "1.5 s (1.2 to 1.9)".</summary>
    public string Describe(string format, string unit)
    {
        string median = $"{Text(Median)} {unit}";
        return _sorted.Length == 1 ? median : $"{median} ({Text(_sorted[0])} to {Text(_sorted[^1])})";

        string Text(double value) => value.ToString(format, CultureInfo.InvariantCulture);
    }
}

using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Model.Routes.Middlewares;

/// <summary>A token bucket for each <see cref="LimitKey"/>, on each node.</summary>
public sealed record RateLimit : RouteMiddleware
{
    public const int MaxRequests = 1_000_000_000;

    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromDays(7);

    /// <summary>The average number in each <see cref="Period"/>.</summary>
    public int Requests { get; init; }

    public TimeSpan Period { get; init; }

    /// <summary>How many requests may come at once after a quiet time.</summary>
    public int Burst { get; init; }

    public string Key { get; init; } = LimitKey.Client;

    public override bool IsOptional => true;

    internal static RateLimit Read(OptionReader options)
    {
        RateLimit rate = options.Parsed("rate-limit", ParseRate, new());
        return rate with
        {
            Burst = options.Number("rate-limit-burst", rate.Requests),
            Key = options.One("rate-limit-by", LimitKey.Client),
        };
    }

    internal override void Write(OptionWriter options) =>
        options
            .Text("rate-limit", $"{Requests}/{GoDuration.Format(Period)}")
            .Number("rate-limit-burst", Burst, Requests)
            .Text("rate-limit-by", Key, LimitKey.Client);

    internal override string? FindProblem()
    {
        if (Period < MinPeriod || Period > MaxPeriod)
        {
            return "the period of rate-limit is from 1ms to 168h";
        }

        return OptionChecks.Range("rate-limit", Requests, 1, MaxRequests)
            ?? OptionChecks.Range("rate-limit-burst", Burst, 1, MaxRequests)
            ?? LimitKey.FindProblem("rate-limit-by", Key);
    }

    private static Result<RateLimit> ParseRate(string text)
    {
        string[] parts = text.Split('/', 2);
        string unit = parts.ElementAtOrDefault(1) ?? "s";
        Result<TimeSpan> period = GoDuration.Parse(unit is "s" or "m" or "h" ? "1" + unit : unit);
        if (!period.IsOk || !int.TryParse(parts[0], CultureInfo.InvariantCulture, out int requests))
        {
            return ClusterError.Invalid($"'{text}' is not a rate such as 100/s, 20/m or 5/10m");
        }

        return new RateLimit { Requests = requests, Period = period.Value };
    }
}

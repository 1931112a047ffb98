using Cluster.Model.Routes.Middlewares;

namespace Cluster.Traefik.Steps;

/// <summary>Translates <c>ratelimit</c> and <c>inflightreq</c>.</summary>
internal static class LimitTranslation
{
    public static RouteMiddleware[] Rate(MiddlewareOptions options)
    {
        RateLimit limit = new()
        {
            Requests = CountOf(options, "average"),
            Period = PeriodOf(options),
            Burst = Math.Max(1, CountOf(options, "burst")),
            Key = KeyOf(options, LimitKey.Client),
        };
        return limit.Requests == 0 ? [] : [limit];
    }

    public static RouteMiddleware[] InFlight(MiddlewareOptions options) =>
        [new ConcurrencyLimit { Max = CountOf(options, "amount"), Key = KeyOf(options, LimitKey.Host) }];

    private static int CountOf(MiddlewareOptions options, string option) =>
        (int)Math.Clamp(options.Number(option) ?? 0, 0, RateLimit.MaxRequests);

    private static TimeSpan PeriodOf(MiddlewareOptions options)
    {
        string text = options.Text("period") ?? "0";
        Result<TimeSpan> period = TraefikLabels.ParseDuration(text);
        if (!period.IsOk)
        {
            options.Refuse("period", $"is '{text}', and must be a duration such as 1m");
            return TimeSpan.Zero;
        }

        return period.Value == TimeSpan.Zero ? TimeSpan.FromSeconds(1) : period.Value;
    }

    private static string KeyOf(MiddlewareOptions options, string defaultKey)
    {
        List<string> keys = [];
        if (options.Text("sourcecriterion.requestheadername") is { Length: > 0 } header)
        {
            keys.Add(LimitKey.HeaderPrefix + header);
        }

        if (options.Switch("sourcecriterion.requesthost"))
        {
            keys.Add(LimitKey.Host);
        }

        if (options.NamesAfter("sourcecriterion.ipstrategy").Any())
        {
            keys.Add(LimitKey.Client);
        }

        if (keys.Count > 1)
        {
            options.Refuse("sourcecriterion", "has several criteria, which Traefik rejects");
        }

        return keys.FirstOrDefault(defaultKey);
    }
}

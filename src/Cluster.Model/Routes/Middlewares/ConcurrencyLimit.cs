namespace Cluster.Model.Routes.Middlewares;

/// <summary>Limits the open requests of each <see cref="LimitKey"/>, on each node.</summary>
public sealed record ConcurrencyLimit : RouteMiddleware
{
    public int Max { get; init; }

    public string Key { get; init; } = LimitKey.Client;

    public override bool IsOptional => true;

    internal static ConcurrencyLimit Read(OptionReader options) =>
        new() { Max = options.Number("max-requests", 0), Key = options.One("max-requests-by", LimitKey.Client) };

    internal override void Write(OptionWriter options) =>
        options.Number("max-requests", Max, 0).Text("max-requests-by", Key, LimitKey.Client);

    internal override string? FindProblem() =>
        OptionChecks.Range("max-requests", Max, 1, RateLimit.MaxRequests)
        ?? LimitKey.FindProblem("max-requests-by", Key);
}

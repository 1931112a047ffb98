namespace Cluster.Model.Routes.Middlewares;

/// <summary>Like <see cref="RouteSpec.Allow"/>, at a chosen step. Only routes from labels have it.</summary>
public sealed record AllowList : RouteMiddleware
{
    /// <summary>An empty list admits nobody.</summary>
    public ValueList<string> Subnets { get; init; } = [];

    /// <summary>Whether it judges the client that a trusted proxy reports, and refuses direct ones. Otherwise it judges the peer.</summary>
    public bool IsForForwardedClient { get; init; }

    public override bool IsGuard => true;

    internal override void Write(OptionWriter options) =>
        options.Each(IsForForwardedClient ? "allow-forwarded" : "allow", Subnets);

    internal override string? FindProblem() => OptionChecks.Subnets("allow", Subnets);
}

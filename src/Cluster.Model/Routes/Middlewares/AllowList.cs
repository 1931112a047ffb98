namespace Cluster.Model.Routes.Middlewares;

/// <summary>Like <see cref="RouteSpec.Allow"/>, at a chosen step. Only routes from labels have it.</summary>
public sealed record AllowList : RouteMiddleware
{
    /// <summary>An empty list admits nobody.</summary>
    public ValueList<string> Subnets { get; init; } = [];

    public override bool IsGuard => true;

    internal override void Write(OptionWriter options) => options.Each("allow", Subnets);

    internal override string? FindProblem() => OptionChecks.Subnets("allow", Subnets);
}

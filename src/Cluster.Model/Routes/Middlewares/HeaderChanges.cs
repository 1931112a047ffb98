namespace Cluster.Model.Routes.Middlewares;

/// <summary>Sets headers at a chosen step. Only routes from labels have it.</summary>
public sealed record HeaderChanges : RouteMiddleware
{
    /// <inheritdoc cref="RouteSpec.RequestHeaders"/>
    public ValueList<string> Request { get; init; } = [];

    /// <inheritdoc cref="RouteSpec.RequestHeaders"/>
    public ValueList<string> Response { get; init; } = [];

    internal override void Write(OptionWriter options) =>
        options.Each("request-header", Request).Each("response-header", Response);

    internal override string? FindProblem() =>
        RouteValidator.Lists(new RouteSpec { RequestHeaders = Request, ResponseHeaders = Response });
}

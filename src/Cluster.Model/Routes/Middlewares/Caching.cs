namespace Cluster.Model.Routes.Middlewares;

/// <summary>Keeps responses in each node's memory for as long as their headers allow a shared cache to.</summary>
public sealed record Caching : RouteMiddleware
{
    public override bool IsOptional => true;

    internal static Caching Read(OptionReader options)
    {
        options.Report(options.One("cache").Length > 0 ? "cache takes no value: Cache-Control sets the time" : null);
        return new();
    }

    internal override void Write(OptionWriter options) => options.Switch("cache", isOn: true);

    internal override string? FindProblem() => null;
}

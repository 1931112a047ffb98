namespace Cluster.Model.Routes.Middlewares;

/// <summary>Responds with 503, and with a page if it has one.</summary>
public sealed record Maintenance : UpstreamMiddleware
{
    /// <summary>The addresses and subnets that still reach the tasks.</summary>
    public ValueList<string> Allow { get; init; } = [];

    public override bool IsGuard => true;

    internal static Maintenance Read(OptionReader options) =>
        new()
        {
            Upstream = new() { Address = options.One("maintenance") },
            Allow = options.Words("maintenance-allow"),
        };

    internal override void Write(OptionWriter options) =>
        options
            .Switch("maintenance", Upstream.Address.Length == 0)
            .Text("maintenance", Upstream.Address)
            .Each("maintenance-allow", Allow);

    internal override string? FindProblem()
    {
        string? ofPage = Upstream.Address.Length == 0 ? null : Upstream.FindPageProblem("maintenance");
        return ofPage ?? OptionChecks.Subnets("maintenance-allow", Allow);
    }
}

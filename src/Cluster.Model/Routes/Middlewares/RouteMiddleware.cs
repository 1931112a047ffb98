namespace Cluster.Model.Routes.Middlewares;

/// <summary>One step between a client and a task. A spec can have middlewares from feature level 3 on.</summary>
public abstract record RouteMiddleware
{
    /// <summary>Whether it decides who may reach the tasks.</summary>
    public virtual bool IsGuard => false;

    /// <summary>Whether a node of an older release may serve the route without it. Otherwise that node returns 403.</summary>
    public virtual bool IsOptional => false;

    /// <summary>Writes every setting, because the digest of a route is computed from its text.</summary>
    internal abstract void Write(OptionWriter options);

    /// <summary>Returns what is wrong with the settings, or null.</summary>
    internal abstract string? FindProblem();
}

/// <summary>A middleware that needs another server, or a config.</summary>
public abstract record UpstreamMiddleware : RouteMiddleware
{
    public Upstream Upstream { get; init; } = new();
}

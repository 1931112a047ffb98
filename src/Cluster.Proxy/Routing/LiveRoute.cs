using Cluster.Api.Codec;
using Cluster.Proxy.Http;
using Cluster.Proxy.Middlewares;
using Cluster.Traefik.Rules;

namespace Cluster.Proxy.Routing;

/// <summary>A route with its options in the form in which requests use them, and with its service's tasks.</summary>
internal sealed class LiveRoute(RouteSpec spec, TaskPool tasks, StepFactory steps)
{
    private readonly Subnets _allowed = new(spec.Allow);
    private readonly Subnets _denied = new(spec.Deny);

    public RouteSpec Spec => spec;

    public TaskPool Tasks => tasks;

    /// <summary>Null if host and path alone decide.</summary>
    public Func<IRuleRequest, bool>? Condition { get; } = spec.Condition.Length == 0 ? null : Compile(spec.Condition);

    /// <summary>The first step of each request.</summary>
    public RequestStep Steps { get; } = steps.Create(spec);

    public HeaderRules RequestHeaders { get; } = new(spec.RequestHeaders);

    public HeaderRules ResponseHeaders { get; } = new(spec.ResponseHeaders);

    /// <summary>A router of Traefik judges the sender of the connection.</summary>
    public bool Admits(ProxiedRequest request) => Admits(spec.Priority > 0 ? request.Peer : request.Client);

    public bool Admits(IPAddress client)
    {
        bool isAllowed = _allowed.IsEmpty || _allowed.Contains(client);
        return isAllowed && !spec.IsClosed && !_denied.Contains(client);
    }

    private static Func<IRuleRequest, bool> Compile(string rule) =>
        RouteCondition.Compile(rule) ?? throw new CodecException("condition", $"'{rule}' is not a supported rule");
}

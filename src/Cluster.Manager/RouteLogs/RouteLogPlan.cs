using Cluster.Api.Errors;
using Cluster.Api.RouteLogs;
using Cluster.Control.Api;
using Cluster.Manager.Api;
using Cluster.Manager.Scopes;
using Cluster.Model.Identities;
using Cluster.Model.Logs;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.RouteLogs;

/// <summary>A valid request for the access log, with its names resolved. It does not change, so any thread may use it.</summary>
internal sealed class RouteLogPlan
{
    private readonly V1.SubscribeRouteLogsRequest _request;
    private readonly ILookup<string, V1.RouteLogPosition> _positions;
    private readonly HashSet<NodeId> _nodes;
    private readonly AccessScope? _scope;
    private readonly List<string> _warnings = [];

    /// <exception cref="Grpc.Core.RpcException">The request is invalid.</exception>
    public RouteLogPlan(V1.SubscribeRouteLogsRequest request, AccessScope? scope, StoreView view, NodeId self)
    {
        Filter = RouteLogFilter.Of(request).OrThrow();
        _scope = scope;
        _nodes = [.. request.Nodes.Select(name => Lookup.Node(view, name, self).OrThrow().Id)];
        _positions = request.Positions.ToLookup(static position => position.NodeId);
        _request = request.Clone();
        _request.Positions.Clear();
        _request.Selection ??= new();
        for (int index = 0; index < _request.Selection.Services.Count; index++)
        {
            _request.Selection.Services[index] = ResolveService(_request.Selection.Services[index], view);
        }
    }

    public RouteLogFilter Filter { get; }

    public IReadOnlyList<string> Warnings => _warnings;

    public bool Follows => _request.Follow;

    public int? Tail => _request.HasTail ? _request.Tail : null;

    public IEnumerable<NodeRecord> NodesIn(StoreView view) =>
        view.Nodes.Where(node => _nodes.Count == 0 || _nodes.Contains(node.Id));

    /// <summary>The nodes that have served requests since the selected start, and have taken their logs with them.</summary>
    public IEnumerable<RemovedNode> RemovedNodesIn(StoreView view) =>
        _nodes.Count == 0 && Filter.SinceTicks > 0
            ? view.RemovedNodes.Where(node => node.DownSince.Ticks >= Filter.SinceTicks)
            : [];

    public V1.SubscribeRouteLogsRequest RequestFor(NodeId node) =>
        new(_request) { Positions = { _positions[node.ToString()] } };

    /// <summary>Nodes apply the scope so that a tail counts the right entries. The method's scope rule enforces it.</summary>
    public V1.NodeRouteLogQuery QueryOf(V1.SubscribeRouteLogsRequest request, StoreView view) =>
        new()
        {
            Request = request.Clone(),
            Scoped = _scope is not null,
            ScopeServiceIds =
            {
                _scope is null ? [] : ServicesIn(view).Select(static service => service.Id.ToString()),
            },
        };

    private IEnumerable<ServiceRecord> ServicesIn(StoreView view) =>
        _scope is null ? view.Services : new ScopedView(view, _scope).OwnServices;

    private string ResolveService(string text, StoreView view)
    {
        if (ServicesIn(view).Any(service => service.Spec.Name == text))
        {
            return text;
        }

        string[] ids =
        [
            .. ServicesIn(view)
                .Select(static service => service.Id.ToString())
                .Where(id => id.StartsWith(text, StringComparison.Ordinal)),
        ];
        if (ids is [var only])
        {
            return only;
        }

        if (_scope is not null)
        {
            throw Replies.Refused(ErrorKind.NotFound, $"service {text} not found");
        }

        _warnings.Add($"service {text} not found: only entries of a removed service can match it");
        return text;
    }
}

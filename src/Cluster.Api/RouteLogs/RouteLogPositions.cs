namespace Cluster.Api.RouteLogs;

/// <summary>How far a reader has come in the nodes' access logs. Offsets do not depend on clocks, so it resumes exactly.</summary>
public sealed class RouteLogPositions
{
    private readonly Dictionary<(string Node, V1.RouteLogKind Kind), long> _offsets = [];

    public void Advance(V1.RouteLogBatch batch)
    {
        foreach (V1.RouteLogEntry entry in batch.Entries)
        {
            _offsets[(entry.NodeId, entry.Kind)] = entry.NextOffset;
        }

        foreach (V1.RouteLogPosition position in batch.Positions)
        {
            _offsets[(position.NodeId, position.Kind)] = position.Offset;
        }
    }

    /// <summary>Changes a request so that it continues after the batches so far.</summary>
    /// <param name="beganTicks">When the reader began. One that wanted a tail gets nothing earlier from a node that appears later.</param>
    public void Resume(V1.SubscribeRouteLogsRequest request, long beganTicks)
    {
        if (request.HasTail)
        {
            request.ClearTail();
            request.ResumeTicks = beganTicks;
        }

        foreach (V1.RouteLogPosition earlier in request.Positions)
        {
            _offsets.TryAdd((earlier.NodeId, earlier.Kind), earlier.Offset);
        }

        request.Positions.Clear();
        foreach (((string node, V1.RouteLogKind kind), long offset) in _offsets)
        {
            request.Positions.Add(
                new V1.RouteLogPosition
                {
                    NodeId = node,
                    Kind = kind,
                    Offset = offset,
                }
            );
        }
    }
}

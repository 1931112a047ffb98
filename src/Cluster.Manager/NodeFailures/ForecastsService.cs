using System.Threading.Channels;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.NodeFailures;
using Cluster.Control.Problems;
using Cluster.Control.Volumes;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Problems;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.NodeFailures;

/// <summary>Serves forecasts on the leader: beside the event loop, one at a time, and for a limited time.</summary>
/// <param name="volumes">Must be called on the event loop.</param>
internal sealed class ForecastsService(
    ManagerEventLoop control,
    LeaderSignals signals,
    Func<VolumeSupervisor> volumes,
    NodeRelay.InsightService insight,
    TimeProvider time
) : V1.Forecasts.ForecastsBase
{
    private const int MaxNodes = 1_000;

    /// <summary>Includes the wait for other forecasts, and ends before the command line gives up.</summary>
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(25);

    /// <summary>The list begins no forecast after this time.</summary>
    private static readonly TimeSpan ListLimit = TimeSpan.FromSeconds(5);

    /// <summary>A node that takes longer to report its usage is left out.</summary>
    private static readonly TimeSpan UsageLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ListLifetime = TimeSpan.FromMinutes(1);

    /// <summary>A lock that needs no disposal: it is full while a call computes. It also guards the list.</summary>
    private readonly Channel<bool> _turn = Channel.CreateBounded<bool>(1);

    private V1.ListFailurePointsResponse? _list;
    private long _listedAt;

    public override Task<V1.FailureForecast> ForecastFailure(
        V1.ForecastFailureRequest request,
        ServerCallContext context
    ) => InTurnAsync(async ct => Forecast(await CaptureAsync(ct), request, ct).ToProto(), context.CancellationToken);

    public override Task<V1.ListFailurePointsResponse> ListFailurePoints(
        V1.ListFailurePointsRequest request,
        ServerCallContext context
    ) => InTurnAsync(ReadListAsync, context.CancellationToken);

    private static FailureForecast Forecast(LeaderView leader, V1.ForecastFailureRequest request, CancellationToken ct)
    {
        if (request.Nodes.Count is 0 or > MaxNodes)
        {
            throw Replies.Refused(
                ErrorKind.Invalid,
                $"nodes: {request.Nodes.Count} are given, but 1 to {MaxNodes} are allowed"
            );
        }

        IEnumerable<NodeRecord> nodes = request.Nodes.Select(name =>
            Lookup.Node(leader.State, name, self: default).OrThrow()
        );
        NodeRecord[] failed = [.. nodes.DistinctBy(static node => node.Id)];

        // What such a node has stopped is no longer running, so the forecast would call its failure harmless.
        if (Array.Find(failed, static node => node.Status.State == Model.States.NodeState.Down) is { } down)
        {
            throw Replies.Refused(
                ErrorKind.FailedPrecondition,
                $"node {down.Name} is already down: 'cluster status' shows the consequences, and every forecast includes them"
            );
        }

        HashSet<ServiceId>? chosen = ChooseServices(leader.State, request);
        FailureForecast forecast = FailureForecaster.Without(leader, failed, ct);
        if (chosen is null)
        {
            return forecast;
        }

        return forecast with
        {
            Services = [.. forecast.Services.Where(one => chosen.Contains(one.Service.Id))],
            Volumes = [.. forecast.Volumes.Where(one => chosen.Overlaps(one.Services))],
        };
    }

    /// <summary>Returns null for all.</summary>
    private static HashSet<ServiceId>? ChooseServices(StoreView state, V1.ForecastFailureRequest request)
    {
        if (request.Stack.Length == 0)
        {
            return request.Service.Length == 0 ? null : [Lookup.Service(state, request.Service).OrThrow().Id];
        }

        if (request.Service.Length > 0)
        {
            throw Replies.Refused(ErrorKind.Invalid, "service, stack: only one of them may be given");
        }

        StackRecord stack = Lookup.Stack(state, request.Stack).OrThrow();
        return [.. StackMembers.ServicesOf(state, stack.Name).Select(static service => service.Id)];
    }

    private async Task<V1.ListFailurePointsResponse> ReadListAsync(CancellationToken ct)
    {
        if (_list is null || time.GetElapsedTime(_listedAt) >= ListLifetime)
        {
            _list = MakeList(await CaptureAsync(ct), ct);
            _listedAt = time.GetTimestamp();
        }

        // A scope removes entries from the response.
        return _list.Clone();
    }

    private V1.ListFailurePointsResponse MakeList(LeaderView leader, CancellationToken ct)
    {
        long startedAt = time.GetTimestamp();
        V1.ListFailurePointsResponse list = new() { CheckedAtTicks = leader.Now.Ticks };
        int listed = 0;
        foreach (NodeRecord node in FailureForecaster.FindSuspects(leader))
        {
            if (listed >= ForecastMessages.MaxListed || time.GetElapsedTime(startedAt) >= ListLimit)
            {
                list.Unchecked++;
            }
            else if (FailureForecaster.Without(leader, [node], ct) is { IsOutage: true } forecast)
            {
                FailureForecast outage = forecast with
                {
                    Services = [.. forecast.Services.Where(static service => service.IsOutage)],
                    Volumes = [.. forecast.Volumes.Where(static volume => volume.IsOutage)],
                };
                list.Points.Add(outage.ToProto());
                listed += outage.Services.Count + outage.Volumes.Count;
            }
        }

        return list;
    }

    private async Task<LeaderView> CaptureAsync(CancellationToken ct)
    {
        V1.ReadPresentUsageResponse usage = await insight.ReadPresentUsageAsync(new(), UsageLimit, ct);
        RecordedMemory memory = new(
            usage.Nodes.ToDictionary(static one => NodeId.Parse(one.Key), static one => (long)one.Value.MemoryBytes),
            usage.Services.ToDictionary(
                static one => ServiceId.Parse(one.Key),
                static one => (long)one.Value.MemoryBytes
            )
        );
        ManagerSignal[] managers = await signals.ReadManagersAsync(ct);
        StoreSnapshot state = await control.ReadForUserAsync(ct);
        LeaderView leader = await control.AskAsync(
            () => LeaderView.Capture(state, control.Core.Now, managers, volumes()),
            ct
        );
        return leader with { Memory = memory };
    }

    private async Task<T> InTurnAsync<T>(Func<CancellationToken, Task<T>> compute, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(CallLimit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await _turn.Writer.WriteAsync(true, either.Token);
            try
            {
                return await Replies.Of(() => compute(either.Token));
            }
            finally
            {
                _turn.Reader.TryRead(out _);
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            string reason =
                $"the forecast did not finish within {CallLimit.TotalSeconds:0} s: try again, or name fewer nodes";
            throw new RpcException(new Status(StatusCode.ResourceExhausted, reason));
        }
    }
}

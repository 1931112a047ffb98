using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.DockerApi.Streams;

/// <summary>
/// Serves <c>/events</c>: cluster changes for the object kinds that Docker has, and events of this machine's
/// containers, images, volumes and networks.
/// </summary>
internal sealed class EventRoutes(NodeConnection node)
{
    public void AddTo(Router router) => router.Get("/events", FollowAsync);

    /// <summary>
    /// No event is missed once the response has begun. When one source ends the other ends too, unless both have an end
    /// time.
    /// </summary>
    private async Task FollowAsync(ApiCall call)
    {
        EventFilter filter = new(call);
        ClusterTime since = call.Time("since"), until = call.Time("until");
        GetNodeStatusResponse status = await node.StatusAsync(call.Ct);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(call.Ct);
        List<IAsyncEnumerator<IEnumerable<JsonObject>>> sources = [];
        if (status is { State: LocalNodeState.Active, Role: NodeRole.Manager })
            sources.Add(WatchClusterAsync(filter, since, until, ending.Token).GetAsyncEnumerator(ending.Token));
        sources.Add(WatchMachineAsync(filter, since, until, ending.Token).GetAsyncEnumerator(ending.Token));
        foreach (IAsyncEnumerator<IEnumerable<JsonObject>> source in sources.ToArray())
            if (!await source.MoveNextAsync()) sources.Remove(source);
        if (sources.Count == 0) return;
        EventWriter writer = new(await call.BeginStreamAsync("application/json"));
        Task[] sending = [.. sources.Select(source => writer.SendAsync(source, ending.Token))];
        try
        {
            await await Task.WhenAny(sending);
            if (!until.IsNone) await Task.WhenAll(sending);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(sending).ContinueWith(
                static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }

    private async IAsyncEnumerable<IEnumerable<JsonObject>> WatchClusterAsync(
        EventFilter filter, ClusterTime since, ClusterTime until, [EnumeratorCancellation] CancellationToken ct)
    {
        EventReader reader = await EventReader.OfAsync(node, ct);
        WatchRequest request = new()
        {
            Kinds = { WatchKind.Config, WatchKind.Network, WatchKind.Node, WatchKind.Secret, WatchKind.Service },
            SinceTicks = since.Ticks,
            UntilTicks = until.Ticks,
            WithPrevious = true,
        };
        using AsyncServerStreamingCall<WatchBatch> watch = node.Watch.Watch(request, cancellationToken: ct);
        while (await watch.ResponseStream.MoveNext(ct)) // the first batch says that it has begun
            yield return reader.Read(watch.ResponseStream.Current).Where(filter.Allows).Select(Json);
    }

    /// <summary>Users with certificates get none of the machine's events.</summary>
    private async IAsyncEnumerable<IEnumerable<JsonObject>> WatchMachineAsync(
        EventFilter filter, ClusterTime since, ClusterTime until, [EnumeratorCancellation] CancellationToken ct)
    {
        WatchContainersRequest request = new() { SinceTicks = since.Ticks, UntilTicks = until.Ticks, Tasks = true };
        using AsyncServerStreamingCall<ContainerEvent> watch = node.Containers.WatchContainers(request, cancellationToken: ct);
        if (!await Containers.StandaloneContainerClient.IsServedAsync(() => watch.ResponseStream.MoveNext(ct))) yield break;
        yield return [];
        while (await watch.ResponseStream.MoveNext(ct))
            if (filter.Allows(watch.ResponseStream.Current)) yield return [ContainerEventJson.Of(watch.ResponseStream.Current)];
    }

    private static JsonObject Json(ClusterEvent one)
    {
        JsonObject json = one.ToJson();
        json.Remove(nameof(ClusterEvent.Time)); // Go takes it for the other one
        return json;
    }
}

using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// The history of changes and their authors, as far back as the managers keep it. Task events are shown with their
/// services instead.
/// </summary>
internal static class ChangeFeed
{
    private const int Longest = 300;

    private static readonly TimeSpan Period = TimeSpan.FromDays(7);

    public static async Task<JsonArray> ReadAsync(ClusterConnection daemon, CancellationToken ct)
    {
        EventReader reader = await EventReader.OfAsync(daemon, ct);
        ClusterTime now = ClusterTime.FromUtc(daemon.Clock.GetUtcNow());
        WatchRequest request = new()
        {
            SinceTicks = now.Ticks - Period.Ticks,
            UntilTicks = now.Ticks,
            WithPrevious = true,
            Kinds =
            {
                WatchKind.Node, WatchKind.Service, WatchKind.Cluster, WatchKind.Network, WatchKind.Secret, WatchKind.Config, WatchKind.Stack,
            },
        };
        using AsyncServerStreamingCall<WatchBatch> watch = daemon.Watch.Watch(request, cancellationToken: ct);
        Queue<ClusterEvent> last = [];
        while (await watch.ResponseStream.MoveNext(ct))
        {
            foreach (ClusterEvent one in reader.Read(watch.ResponseStream.Current).Where(IsWorthTelling)) last.Enqueue(one);
            while (last.Count > Longest) last.Dequeue();
        }

        return new JsonArray([.. last.Select(Of)]);
    }

    /// <summary>Filters out bookkeeping that managers and nodes write, such as attempt counts.</summary>
    public static bool IsWorthTelling(ClusterEvent one) =>
        one.Type != "task" && (one.Action != "update" || IsByPerson(one) || one.Attributes.Any(told => told.Key is not ("name" or "subnet")));

    public static JsonObject Of(ClusterEvent one) => new()
    {
        ["at"] = ObjectJson.Milliseconds(one.Time),
        ["version"] = one.Version,
        ["by"] = one.NamedBy,
        ["type"] = one.Type,
        ["action"] = one.Action,
        ["id"] = one.Id,
        ["name"] = one.Attribute("name"),
        ["details"] = DifferenceJson.WithoutPasswords(JsonText.Of(one.Attributes.Where(told => told.Key != "name"))),
    };

    private static bool IsByPerson(ClusterEvent one) =>
        one.By.StartsWith("user:", StringComparison.Ordinal) || one.By.StartsWith("local:", StringComparison.Ordinal);
}

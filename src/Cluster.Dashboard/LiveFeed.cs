using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Certificates;
using Grpc.Core;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.Dashboard;

/// <summary>Streams the cluster's whole state, then each change as it commits, the current leader, and the problems.</summary>
/// <param name="daemon">A connection with the viewer's permissions.</param>
/// <param name="events">The stream to the browser.</param>
/// <param name="viewer">The viewing user. Null means root.</param>
/// <param name="asColumns">False for a page of an older version that has stayed open across an upgrade.</param>
internal sealed class LiveFeed(ClusterConnection daemon, EventStream events, UserIdentity? viewer, bool asColumns)
{
    /// <summary>
    /// The leader and its followers are polled: they are not part of the state, so no watch reports them.
    /// </summary>
    private static readonly TimeSpan ManagersPeriod = TimeSpan.FromSeconds(3);

    /// <summary>The page holds every task, and the server needs some kilobytes for each while it lists them.</summary>
    private const int MaxTasks = 100_000;

    private readonly HealthFeed _health = new(events, daemon.Clock);

    public async Task RunAsync(CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] parts =
        [
            FollowStateAsync(ending.Token), FollowManagersAsync(ending.Token), _health.RunAsync(ending.Token),
            new StatusFeed(daemon, events).RunAsync(ending.Token),
        ];
        await EventStream.RunUntilOneEndsAsync(parts, ending);
    }

    private async Task FollowStateAsync(CancellationToken ct)
    {
        using AsyncServerStreamingCall<WatchBatch> watch = daemon.Watch.Watch(new WatchRequest { WithPrevious = true }, cancellationToken: ct);

        // The first batch confirms that the watch has started. Lists from here on are at least as new, and changes made
        // meanwhile arrive again through the watch.
        if (!await watch.ResponseStream.MoveNext(ct)) return;
        List<(Service Service, ServiceCounts Counts)> services = await daemon.ListServicesAsync(ct);
        if (services.Sum(static row => (long)row.Counts.Desired) is > MaxTasks and long tasks)
            throw new PageError(
                $"this cluster has {tasks} tasks, and the dashboard shows at most {MaxTasks}: use 'cluster service ls' or the metrics");
        EventReader reader = await EventReader.OfAsync(daemon, ct);
        await events.SendAsync("state", await ListAsync(services.Select(static row => row.Service), ct), ct);
        while (await watch.ResponseStream.MoveNext(ct))
        {
            WatchBatch batch = watch.ResponseStream.Current;
            JsonObject changes = new()
            {
                ["changes"] = new JsonArray([.. batch.Events.Select(ObjectJson.Of).OfType<JsonObject>()]),
                ["events"] = new JsonArray([.. reader.Read(batch).Where(ChangeFeed.IsWorthTelling).Select(ChangeFeed.Of)]),
            };
            await events.SendAsync("changes", changes, ct);
            _health.TakeChanges(batch.Events);
        }
    }

    private async Task<JsonObject> ListAsync(IEnumerable<Service> services, CancellationToken ct) => new()
    {
        ["viewer"] = await DescribeViewerAsync(ct),
        ["node"] = new JsonArray([.. (await daemon.ListNodesAsync(ct)).Select(node => ObjectJson.Of(_health.Take(node.ToModel())))]),
        ["service"] = new JsonArray([.. services.Select(service => ObjectJson.Of(_health.Take(service.ToModel())))]),

        // Similar tasks stand together, so that they compress well.
        ["task"] = Pack((await daemon.ListTasksAsync(serviceId: "", nodeId: "", ct))
            .OrderBy(static task => task.ServiceId).ThenBy(static task => task.Slot).Select(_health.Take).Select(ObjectJson.Of)),
        ["health"] = _health.ListChanged(),
        ["stack"] = new JsonArray([.. (await daemon.ListStacksAsync(ct)).Select(row => ObjectJson.Of(row.Stack.ToModel()))]),
        ["network"] = new JsonArray([.. (await daemon.ListNetworksAsync(ct)).Select(ObjectJson.Of)]),
        ["file"] = new JsonArray(
        [
            .. (await daemon.ListSecretsAsync(Model.States.SecretKind.Secret, ct)).Select(ObjectJson.Of),
            .. (await daemon.ListSecretsAsync(Model.States.SecretKind.Config, ct)).Select(ObjectJson.Of),
        ]),
    };

    private async Task<JsonObject> DescribeViewerAsync(CancellationToken ct)
    {
        JsonObject json = new()
        {
            ["name"] = viewer?.Name ?? "root",
            ["role"] = ObjectJson.Word(viewer?.Role ?? UserRole.Administrator),
            ["mayChange"] = viewer is not { Role: UserRole.Reader },
        };
        if (viewer is { IsScoped: true }) json["stacks"] = JsonText.Of((await daemon.GetOwnIdentityAsync(ct)).Identity?.Scope?.Stacks ?? []);
        return json;
    }

    /// <summary>
    /// Columns are a list of values for each field. That is a third smaller than objects, even compressed.
    /// </summary>
    private JsonNode Pack(IEnumerable<JsonObject> rows)
    {
        if (!asColumns) return new JsonArray([.. rows]);
        JsonObject columns = [];
        foreach ((string field, JsonNode? value) in rows.SelectMany(static row => row))
            ((JsonArray)(columns[field] ??= new JsonArray())).Add(value?.DeepClone());
        return columns;
    }

    private async Task FollowManagersAsync(CancellationToken ct)
    {
        string told = "";
        while (true)
        {
            JsonObject managers = Of(await daemon.CallAsync(
                () => daemon.Managers.DescribeManagerAsync(new DescribeManagerRequest(), daemon.Soon(ct))));
            if (JsonText.Compact(managers) is var now && now != told)
            {
                await events.SendAsync("managers", managers, ct);
                told = now;
            }

            await Task.Delay(ManagersPeriod, daemon.Clock, ct);
        }
    }

    private static JsonObject Of(DescribeManagerResponse raft)
    {
        // Only the leader knows which followers are active.
        bool isLeader = raft.LeaderMemberId == raft.RaftMemberId;
        return new JsonObject
        {
            ["leader"] = raft.Members.FirstOrDefault(member => member.Id == raft.LeaderMemberId)?.NodeId ?? "",
            ["term"] = raft.Term,
            ["members"] = new JsonArray([.. raft.Members.Select(member => new JsonObject
            {
                ["node"] = member.NodeId,
                ["votes"] = member.Voter,
                ["isActive"] = isLeader && member.Id != raft.RaftMemberId ? member.Active : null,
            })]),
        };
    }
}

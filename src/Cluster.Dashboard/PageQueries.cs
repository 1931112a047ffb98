using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;
using Revision = Cluster.Model.Objects.Revision;

namespace Cluster.Dashboard;

/// <summary>Answers a question of the page about one object, or about all if the question needs none.</summary>
internal delegate Task<JsonNode> PageQuery(ClusterConnection daemon, string of, CancellationToken ct);

/// <summary>The details that the live stream leaves out. The page asks for them while it shows them.</summary>
internal static class PageQueries
{
    private const int MaxListedNodes = 200;

    /// <summary>Returns null if there is no such question.</summary>
    public static PageQuery? Find(string name) => name switch
    {
        "service" => ServiceAsync,
        "split" => SplitAsync,
        "placement" => PlacementAsync,
        "service-revisions" => static (daemon, of, ct) => RevisionsAsync(daemon, of, isStack: false, ct),
        "stack-revisions" => static (daemon, of, ct) => RevisionsAsync(daemon, of, isStack: true, ct),
        "export" => StackEditor.ExportAsync,
        "identities" => IdentitiesPage.ListAsync,
        "quotas" => static (daemon, _, ct) => TeamsQuery.ReadAsync(daemon, ct),
        "audit" => IdentitiesPage.ReadAuditAsync,
        "task" => TaskAsync,
        "node" => NodeAsync,
        "network" => NetworkAsync,
        "paths" => Nodes.PathMatrixQuery.ReadAsync,
        "alerts" => static (daemon, _, ct) => AlertsPage.ReadAsync(daemon, ct),
        "failure-points" => static (daemon, _, ct) => NodeFailures.FailurePoints.ReadAsync(daemon, ct),
        "unprotected" => static (daemon, _, ct) => Protection.UnprotectedQuery.ReadAsync(daemon, ct),
        "images" => static (daemon, _, ct) => ImagesAsync(daemon, ct),
        "routes" => static (daemon, _, ct) => RoutesAsync(daemon, ct),
        "volumes" => VolumeList.ReadAsync,
        "volume" => VolumeList.ReadOneAsync,
        "config" => Secrets.SecretActions.ReadConfigAsync,
        "copies" => static (daemon, _, ct) => VolumeList.ReadCopiesAsync(daemon, ct),
        _ => null,
    };

    /// <summary>
    /// Returns the spec as <c>inspect</c> shows it. The routes are left out, as they have password hashes.
    /// </summary>
    private static async Task<JsonNode> ServiceAsync(ClusterConnection daemon, string service, CancellationToken ct)
    {
        JsonObject spec = ServiceJson.Of((await daemon.GetServiceAsync(service, ct)).ToModelInEffect().Spec);
        spec.Remove("Routes");
        DifferenceJson.WithoutPasswords(spec["Labels"]);
        DifferenceJson.WithoutPasswords(spec["TaskTemplate"]?["ContainerSpec"]?["Labels"]);
        return spec;
    }

    /// <summary>Returns the volumes whose data splits if the service has more than one replica.</summary>
    private static async Task<JsonNode> SplitAsync(ClusterConnection daemon, string service, CancellationToken ct)
    {
        Model.Specs.ServiceSpec spec = (await daemon.GetServiceAsync(service, ct)).Service.Spec.ToModel();
        return new JsonObject { ["volumes"] = JsonText.Of(await VolumeSplitCheck.FindAsync(daemon, spec with { Replicas = 2 }, ct)) };
    }

    /// <summary>Lists the nodes with the most tasks, and groups all that cannot take one more by their obstacle.</summary>
    private static async Task<JsonNode> PlacementAsync(ClusterConnection daemon, string service, CancellationToken ct)
    {
        IList<NodeFit> nodes = (await daemon.CallAsync(
            () => daemon.Control.ExplainPlacementAsync(new() { Service = service }, daemon.Soon(ct)))).Nodes;
        return new JsonObject
        {
            ["nodes"] = nodes.Count,
            ["fitting"] = nodes.Count(static node => node.Obstacles.Count == 0),
            ["listed"] = new JsonArray([.. nodes.OrderByDescending(static node => node.Active).Take(MaxListedNodes)
                .Select(static node => new JsonObject
                {
                    ["id"] = node.NodeId,
                    ["tasks"] = node.Active,
                    ["obstacles"] = JsonText.Of(node.Obstacles.Select(static obstacle => obstacle.Detail)),
                })]),
            ["obstacles"] = new JsonArray([.. nodes
                .SelectMany(static node => node.Obstacles.Select(obstacle => (node.Name, Obstacle: obstacle)))
                .GroupBy(static one => one.Obstacle.Filter, StringComparer.Ordinal)
                .Select(static group => new JsonObject
                {
                    ["filter"] = group.Key,
                    ["nodes"] = group.Count(),
                    ["example"] = $"{group.First().Name}: {group.First().Obstacle.Detail}",
                    ["remedy"] = group.First().Obstacle.Remedy,
                })]),
        };
    }

    /// <summary>Returns the revisions, newest first, each with its differences from the one before.</summary>
    private static async Task<JsonNode> RevisionsAsync(
        ClusterConnection daemon, string id, bool isStack, CancellationToken ct)
    {
        RevisionList list = await daemon.ListRevisionsAsync(id, ct);
        return new JsonArray([.. list.Revisions.Select((revision, index) => new JsonObject
        {
            ["number"] = revision.Key.Number,
            ["at"] = ObjectJson.Milliseconds(revision.At),
            ["by"] = DockerFormat.Events.ActorText.WithName(revision.By, _ => revision.NodeName),
            ["outcome"] = revision.Release?.Reason ?? revision.Outcome,
            ["release"] = revision.Release is not { } release ? null : new JsonObject
            {
                ["state"] = release.State.ToString().ToLowerInvariant(),
                ["commit"] = release.Commit,
                ["restored"] = release.RestoredRevision,
            },
            ["changes"] = index == 0 || list.Revisions[index - 1].Key.Number != revision.Key.Number - 1 ? null
                : DifferenceJson.Of(Between(list.Revisions[index - 1], revision), list.Revisions[index - 1], revision),
        }).Reverse()]);

        IEnumerable<StackDifference> Between(Revision before, Revision after) => isStack
            ? StackDifference.Between(list, before, after)
            : [new(StackMember.Service, "", StackAction.Updated,
                [.. SpecDifference.ChangesOf(before.Services[0], after.Services[0])])];
    }

    private static async Task<JsonNode> TaskAsync(ClusterConnection daemon, string id, CancellationToken ct)
    {
        GetTaskResponse found =
            await daemon.CallAsync(() => daemon.Control.GetTaskAsync(new() { Task = id }, daemon.Soon(ct)));
        return new JsonObject
        {
            ["image"] = found.Template?.Container.Image,
            ["addresses"] = JsonText.Of(
                found.Task.Addresses.Select(static one => KeyValuePair.Create(one.NetworkId, one.Address))),
            ["exitCode"] = found.Task.Status.HasExitCode ? found.Task.Status.ExitCode : null,
        };
    }

    private static async Task<JsonNode> NodeAsync(ClusterConnection daemon, string id, CancellationToken ct)
    {
        Node node =
            (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new() { Node = id }, daemon.Soon(ct)))).Node;
        ClusterInfo cluster = (await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new(), daemon.Soon(ct))))
            .Cluster;
        IEnumerable<Api.V1.VolumeClaim> claims = (await UnlessOlderAsync(
            () => daemon.CallAsync(() => daemon.Control.ListVolumeClaimsAsync(new() { Node = id },
                daemon.Soon(ct))))).Claims;
        return new JsonObject
        {
            ["certificate"] =
                ObjectJson.OfCertificate((node.Certificate?.CertificateDer ?? Google.Protobuf.ByteString.Empty).Span),
            ["root"] = ObjectJson.OfCertificate(cluster.RootCertificateDer.Span),
            ["grants"] = JsonText.Of(node.Description?.Grants ?? []),
            ["drivers"] =
                JsonText.Of((node.Description?.CsiDrivers ?? []).Select(static one => $"{one.Name} {one.Version}")),
            ["claims"] = JsonText.Of(claims.Where(static claim => claim.IsServiceThere)
                .Select(static claim => $"{claim.Volume} ({claim.Service})").Distinct()),
        };
    }

    /// <summary>
    /// Returns the addresses on a network, by the id of their service or task, and the nodes' own containers.
    /// </summary>
    private static async Task<JsonNode> NetworkAsync(ClusterConnection daemon, string id, CancellationToken ct)
    {
        JsonObject addresses = [];
        foreach ((Service service, _) in await daemon.ListServicesAsync(ct))
        {
            if (service.Addresses.FirstOrDefault(IsOnIt) is { } own) addresses[service.Id] = own.Address;
            if (!service.Spec.Networks.Any(network => network.Id == id)) continue;
            foreach (TaskRecord task in await daemon.ListTasksAsync(service.Id, nodeId: "", ct))
            {
                foreach (Model.Objects.AttachedAddress one in task.Addresses.Where(one =>
                    one.NetworkId.ToString() == id))
                    addresses[task.Id.ToString()] = one.Address.ToString();
            }
        }

        IEnumerable<JsonObject> containers =
            from node in await daemon.ListNodesAsync(ct)
            from container in node.Description?.Attachments ?? []
            from address in container.Addresses.Where(IsOnIt)
            select new JsonObject { ["name"] = container.Name, ["node"] = node.Id, ["address"] = address.Address };
        return new JsonObject { ["addresses"] = addresses, ["containers"] = new JsonArray([.. containers]) };

        bool IsOnIt(Api.V1.AttachedAddress address) => address.NetworkId == id;
    }

    /// <summary>Returns the names of the images that the nodes report, each with its nodes.</summary>
    private static async Task<JsonNode> ImagesAsync(ClusterConnection daemon, CancellationToken ct)
    {
        IEnumerable<IGrouping<string, string>> images =
            from node in await daemon.ListNodesAsync(ct)
            from image in node.Description?.Images ?? []
            where !image.StartsWith("sha256:", StringComparison.Ordinal)
            let parsed = ImageReference.Parse(image)
            where parsed.IsOk
            group node.Id by parsed.Value.Familiar;
        return new JsonArray(
            [.. images.Select(static image =>
                new JsonObject { ["name"] = image.Key, ["nodes"] = JsonText.Of(image.Distinct()) })]);
    }

    /// <summary>A route's users and headers may be passwords, so the answer only says that there are some.</summary>
    private static async Task<JsonNode> RoutesAsync(ClusterConnection daemon, CancellationToken ct)
    {
        ListRoutesResponse all = await UnlessOlderAsync(
            () => daemon.CallAsync(() => daemon.Routes.ListRoutesAsync(new(), daemon.Soon(ct))));
        return new JsonObject
        {
            ["notes"] = JsonText.Of(all.Notes.Select(static note => $"{note.Service}: {note.Text}")),
            ["routes"] = new JsonArray([.. all.Routes.Select(static listed => new JsonObject
            {
                ["host"] = listed.Route.Host,
                ["path"] = listed.Route.Path,
                ["tcpPort"] = listed.Route.TcpPort,
                ["port"] = listed.Route.Port,
                ["hasTls"] = listed.Route.Tls != RouteTlsMode.Off,
                ["redirect"] = listed.Route.Redirect,
                ["strips"] = listed.Route.Strip.Count > 0,
                ["hasUsers"] = listed.Route.Users.Count > 0,
                ["isRestricted"] = listed.Route.Allow.Count + listed.Route.Deny.Count > 0,
                ["service"] = listed.Service,
                ["isFromLabels"] = listed.FromLabels,
                ["healthy"] = listed.HealthyTasks,
                ["tasks"] = listed.Tasks,
                ["issuer"] = listed.Issuer,
                ["until"] = ObjectJson.Milliseconds(listed.NotAfterTicks),
                ["error"] = listed.CertificateError,
            })]),
        };
    }

    /// <summary>
    /// Returns an empty answer if a manager is older than the call. It denies calls that it does not know.
    /// </summary>
    public static async Task<T> UnlessOlderAsync<T>(Func<Task<T>> call) where T : new()
    {
        try
        {
            return await call();
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented or StatusCode.PermissionDenied)
        {
            return new T();
        }
    }
}

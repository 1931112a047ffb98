using Cluster.Api.V1;
using Cluster.DockerApi.Services;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Grpc.Core;
using NetworkSpec = Cluster.Model.Specs.NetworkSpec;

namespace Cluster.DockerApi.Networks;

/// <summary>
/// Serves <c>/networks</c>: the cluster's networks, this machine's, and the built-in ones of each node.
/// </summary>
internal sealed class NetworkRoutes(NodeConnection node)
{
    private readonly NetworkSource _source = new(node);

    public void AddTo(Router router)
    {
        router.Get("/networks", ListAsync);
        router.Post("/networks/create", CreateAsync);
        router.Post("/networks/prune", PruneAsync);
        router.Get("/networks/{id}", InspectAsync);
        router.Delete("/networks/{id}", RemoveAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters("dangling", "driver", "id", "label", "name", "scope", "type");
        TextPatterns ids = new(filters, "id"), names = new(filters, "name");
        // The cluster's networks that a worker knows are in use, and it cannot ask by whom.
        IReadOnlyList<NetworkRecord> networks = filters.Of("dangling") is null
            ? await _source.ListWithAttachedAsync(call.Ct)
            : await _source.ListAsync(call.Ct);
        IReadOnlySet<string> used = filters.Of("dangling") is null ? new HashSet<string>() : await _source.UsedAsync(networks, call.Ct);
        JsonArray list = [];
        foreach (NetworkRecord network in networks)
        {
            if (filters.AllowsLabels("label", network.Spec.Labels) && filters.AllowsFlag("dangling", !used.Contains(network.Id.ToString())))
                Add(Show(network, call), isCustom: !network.IsIngress);
        }

        Subnet bridge = await _source.BridgeSubnetAsync(call.Ct);
        foreach (string name in NodeNetworks.Names)
            if (filters.Of("label") is null && filters.AllowsFlag("dangling", false))
                Add(NodeNetworks.Json(name, bridge), isCustom: false);
        await call.ReplyAsync(list);

        void Add(JsonObject json, bool isCustom)
        {
            bool isWanted = ids.Allow(Text(json, "Id"))
                && names.Allow(Text(json, "Name"))
                && filters.Allows("driver", driver => driver == Text(json, "Driver"))
                && filters.Allows("scope", scope => scope == Text(json, "Scope"))
                && filters.Allows("type", type => type == (isCustom ? "custom" : "builtin"));
            if (isWanted) list.Add((JsonNode)json);
        }
    }

    private async Task InspectAsync(ApiCall call)
    {
        if (NodeNetworks.ModeOf(call["id"]) is not null)
        {
            await call.ReplyAsync(NodeNetworks.Json(call["id"], await _source.BridgeSubnetAsync(call.Ct)));
            return;
        }

        NetworkRecord network = await _source.FindAsync(call["id"], call.Ct);
        if (call.Query("scope") is { Length: > 0 } scope && scope != NetworkJson.ScopeOf(network))
            throw ApiException.NotFound($"network {call["id"]} not found: its scope is {NetworkJson.ScopeOf(network)}");
        JsonObject json = Show(network, call);
        if (network.IsLocal || NetworkSource.IsFromAgent(network))
            json["Containers"] = NetworkJson.ContainersOn(network, await _source.ContainersAsync(call.Ct));
        else if (call.Flag("verbose"))
        {
            json["Services"] = await ServicesAsync(network, call.Ct);
            json["Containers"] = NetworkJson.ContainersOn(network, await node.ListNodesAsync(call.Ct));
        }
        else
        {
            string own = (await node.StatusAsync(call.Ct)).NodeId;
            json["Containers"] =
                NetworkJson.ContainersOn(network, (await node.ListNodesAsync(call.Ct)).Where(one => one.Id == own));
        }

        await call.ReplyAsync(json);
    }

    /// <summary>
    /// Clients expect a gateway in each subnet: it is the address that no container gets. Terraform would replace a
    /// network whose chosen subnet has a gateway that it did not ask for.
    /// </summary>
    private static JsonObject Show(NetworkRecord network, ApiCall call)
    {
        JsonObject json = NetworkJson.Of(network);
        JsonNode subnets = json["IPAM"]!["Config"]!;
        NetworkAddress gateway = network.Spec.Gateway.IsNone ? network.Subnet.At(1) : network.Spec.Gateway;
        bool isAsSent = call.IsGoLibrary() && !network.Spec.Subnet.IsNone;
        if (!isAsSent) subnets[0]!["Gateway"] = gateway.ToString();
        if (!isAsSent && !network.Ipv6Subnet.IsNone) subnets[1]!["Gateway"] ??= network.Ipv6Subnet.AddressOf(gateway).ToString();
        json["EnableIPv4"] = true;
        return json;
    }

    private async Task<JsonObject> ServicesAsync(NetworkRecord network, CancellationToken ct)
    {
        JsonObject json = [];
        foreach (ServiceRecord service in (await node.ListServicesAsync(ct)).Select(row => row.Service.ToModel()))
        {
            if (NetworkJson.HasOn(network, service))
                json[service.Spec.Name] = NetworkJson.Of(network, service, await node.ListTasksAsync(service.Id.ToString(), "", ct));
        }

        return json;
    }

    private async Task CreateAsync(ApiCall call)
    {
        (NetworkSpec spec, bool isLocal) = NetworkReader.Read(await call.BodyAsync());
        if (NodeNetworks.ModeOf(spec.Name) is not null)
            throw new ApiException(403, $"operation is not permitted on predefined {spec.Name} network: give it another name");
        CreateNetworkRequest request = new() { Spec = spec.ToProto() };
        Network network = isLocal ? await CreateLocalAsync(request.Spec, call.Ct) : (await node.ChangeAsync(
            id => node.Control.CreateNetworkAsync(new CreateNetworkRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct)).Network;
        await call.ReplyAsync(new JsonObject { ["Id"] = network.Id, ["Warning"] = "" }, 201);
    }

    private async Task RemoveAsync(ApiCall call)
    {
        if (NodeNetworks.ModeOf(call["id"]) is not null)
            throw new ApiException(403, $"{call["id"]} is a pre-defined network and cannot be removed");
        NetworkRecord found = await _source.FindAsync(call["id"], call.Ct);
        string network = found.Id.ToString();
        if (found.IsLocal) await RemoveLocalAsync(network, call.Ct);
        else await Users.WaitUntilGoneAsync(
            node, () => RemoveAsync(network, call.Ct), StatusCode.FailedPrecondition,
            service => service.Spec.Networks.Any(attachment => attachment.Id == network), call.Ct);
        await call.DoneAsync(204);
    }

    private async Task PruneAsync(ApiCall call)
    {
        PruneFilter filter = new(call, node.Clock);
        IReadOnlyList<NetworkRecord> networks = await _source.ListAsync(call.Ct);
        IReadOnlySet<string> used = await _source.UsedAsync(networks, call.Ct);
        List<string> removed = [];
        foreach (NetworkRecord network in networks)
        {
            if (network.IsIngress || used.Contains(network.Id.ToString())
                || !filter.Allows(network.Spec.Labels, network.Meta.CreatedAt.Ticks)) continue;
            try
            {
                if (network.IsLocal) await RemoveLocalAsync(network.Id.ToString(), call.Ct);
                else await RemoveAsync(network.Id.ToString(), call.Ct);
                removed.Add(network.Spec.Name);
            }
            catch (Exception e) when (e is RpcException { StatusCode: StatusCode.FailedPrecondition or StatusCode.NotFound } or ApiException)
            {
                // The network is in use by now, or was already removed.
            }
        }

        await call.ReplyAsync(new JsonObject { ["NetworksDeleted"] = JsonText.Of(removed) });
    }

    private Task<RemoveNetworkResponse> RemoveAsync(string network, CancellationToken ct) => node.ChangeAsync(
        id => node.Control.RemoveNetworkAsync(new RemoveNetworkRequest { RequestId = id, NetworkId = network }, node.Soon(ct)), ct);

    private Task<Network> CreateLocalAsync(Api.V1.NetworkSpec spec, CancellationToken ct) => LocalAsync(
        async () => await node.LocalNetworks.CreateLocalNetworkAsync(new CreateLocalNetworkRequest { Spec = spec }, node.Soon(ct)));

    private Task<Network> RemoveLocalAsync(string network, CancellationToken ct) => LocalAsync(
        async () => await node.LocalNetworks.RemoveLocalNetworkAsync(new RemoveLocalNetworkRequest { Network = network }, node.Soon(ct)));

    /// <summary>Maps a failed precondition on the machine itself to Docker's status code.</summary>
    private static async Task<Network> LocalAsync(Func<Task<LocalNetworkResponse>> change)
    {
        try
        {
            return (await change()).Network;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
        {
            throw new ApiException(403, e.Status.Detail);
        }
    }

    private static string Text(JsonObject json, string name) => json[name]!.GetValue<string>();
}

using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Csi;
using Cluster.DockerFormat.Volumes;
using Cluster.Model.Volumes;
using AnonymousVolume = Cluster.Model.Volumes.AnonymousVolume;
using Labels = Cluster.Model.Specs.Labels;
using VolumeStorage = Cluster.Model.Volumes.VolumeStorage;

namespace Cluster.DockerApi.Volumes;

/// <summary>Serves <c>/volumes</c>, this node's volumes.</summary>
internal sealed class VolumeRoutes(NodeConnection node)
{
    /// <summary>Since this API version, named volumes are kept unless <c>all</c> is requested.</summary>
    private const int VersionOfAll = 42;

    private readonly StandaloneContainerClient _own = new(node);
    private readonly CsiVolumeRoutes _csi = new(node);

    public void AddTo(Router router)
    {
        router.Get("/volumes", ListAsync);
        router.Post("/volumes/create", _own.Answer(CreateAsync));
        router.Post("/volumes/prune", _own.Answer(PruneAsync));
        router.Get("/volumes/{name}", InspectAsync);
        router.Add("PUT", "/volumes/{name}", _own.Answer(_csi.UpdateAsync));
        router.Delete("/volumes/{name}", _own.Answer(RemoveAsync));
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters("dangling", "driver", "label", "name");
        TextPatterns names = new(filters, "name");
        IEnumerable<Volume> wanted = (await AllAsync(call.Ct)).Where(volume =>
            filters.AllowsFlag("dangling", volume.Containers.Count == 0)
            && filters.Allows("driver", driver => driver == VolumeJson.Driver)
            && filters.AllowsLabels("label", Labels.From(volume.Labels))
            && names.Allow(volume.Name));
        JsonArray all = new([.. wanted.Select(VolumeJson.Of), .. await _csi.ListAsync(filters, names, call.Ct)]);
        await call.ReplyAsync(new JsonObject { ["Volumes"] = all, ["Warnings"] = new JsonArray() });
    }

    private async Task InspectAsync(ApiCall call)
    {
        if (await IsLocalAsync(call) || !await _csi.TryInspectAsync(call))
            await call.ReplyAsync(VolumeJson.Of(await FindAsync(call["name"], call.Ct)));
    }

    /// <summary>A volume of this node hides a cluster volume of the same name, as in Docker.</summary>
    private async Task<bool> IsLocalAsync(ApiCall call) => (await AllAsync(call.Ct)).Any(volume => volume.Name == call["name"]);

    private async Task CreateAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        if (await _csi.TryCreateAsync(call, json)) return;
        string name = json.Text("Name");
        bool isAnonymous = name.Length == 0;
        json.Only("Driver", VolumeJson.Driver);
        IEnumerable<string> options = json.Map("DriverOpts").Items.Select(static option => $"{option.Key}={option.Value}");
        (Labels labels, VolumeStorage? storage) = LocalVolumeOptions.Parse(json.Map("Labels"), options).OrRefuse("DriverOpts");
        json.RefuseRest();
        if (isAnonymous) (name, labels) = (AnonymousVolume.NameOf(node.NewName()), labels.With(AnonymousVolume.Label, ""));
        if (VolumeValidator.Validate(labels, storage) is { } wrong) throw ApiException.Invalid(wrong.Message);
        CreateVolumeRequest request = new() { Name = name, Labels = { labels.Items }, Storage = storage?.ToProto() };
        await node.Volumes.CreateVolumeAsync(request, node.Soon(call.Ct));
        await call.ReplyAsync(VolumeJson.Of(await FindAsync(name, call.Ct)), 201);
    }

    private async Task RemoveAsync(ApiCall call)
    {
        if (!await IsLocalAsync(call) && await _csi.TryRemoveAsync(call)) return;
        bool isGone = call.Flag("force") && (await AllAsync(call.Ct)).All(volume => volume.Name != call["name"]);
        if (!isGone)
        {
            await FindAsync(call["name"], call.Ct);
            await node.Volumes.RemoveVolumeAsync(new RemoveVolumeRequest { Name = call["name"] }, node.Soon(call.Ct));
        }

        await call.DoneAsync(204);
    }

    private async Task PruneAsync(ApiCall call)
    {
        ListFilters filters = call.Filters("all", "label", "label!");
        PruneVolumesRequest request = new() { Labels = { filters.Of("label") ?? [] }, WithoutLabels = { filters.Of("label!") ?? [] } };
        bool isForAll = call.Version.Minor < VersionOfAll || (filters.Of("all") is not null && filters.AllowsFlag("all", true));
        if (!isForAll) request.Labels.Add(AnonymousVolume.Label);
        ListVolumesResponse before = await node.Volumes.ListVolumesAsync(new ListVolumesRequest { WithSize = true }, cancellationToken: call.Ct);
        PruneVolumesResponse response = await node.Volumes.PruneVolumesAsync(request, node.Soon(call.Ct));
        if (response.Error.Length > 0) throw new ApiException(503, response.Error); // Docker's response has no warnings
        long bytes = before.Volumes.Where(volume => response.Names.Contains(volume.Name)).Sum(static volume => volume.SizeBytes);
        await call.ReplyAsync(new JsonObject { ["VolumesDeleted"] = JsonText.Of(response.Names), ["SpaceReclaimed"] = bytes });
    }

    private async Task<Volume> FindAsync(string name, CancellationToken ct) =>
        (await AllAsync(ct)).FirstOrDefault(volume => volume.Name == name)
            ?? throw ApiException.NotFound($"get {name}: no such volume on this node");

    private async Task<IEnumerable<Volume>> AllAsync(CancellationToken ct) =>
        (await node.Volumes.ListVolumesAsync(new ListVolumesRequest(), node.Soon(ct))).Volumes;
}

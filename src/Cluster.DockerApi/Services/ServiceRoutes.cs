using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Grpc.Core;
using PinnedImage = Cluster.Model.Specs.PinnedImage;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.DockerApi.Services;

/// <summary>
/// Serves <c>/services</c>. A service that is being removed is hidden, because in Docker a removal is complete when it
/// is acknowledged.
/// </summary>
internal sealed class ServiceRoutes(NodeConnection node, RegistryLogins logins)
{
    public void AddTo(Router router)
    {
        router.Get("/services", ListAsync);
        router.Post("/services/create", CreateAsync);
        router.Get("/services/{id}", InspectAsync);
        router.Post("/services/{id}/update", UpdateAsync);
        router.Delete("/services/{id}", RemoveAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters("id", "label", "mode", "name", "runtime");
        bool withStatus = call.Flag("status") && call.Version.Minor >= 41;
        Dictionary<NetworkId, NetworkRecord> networks = await NetworksAsync(call.Ct);
        JsonArray list = [];
        foreach ((Service row, ServiceCounts counts) in await node.ListServicesAsync(call.Ct))
        {
            ServiceRecord service = row.ToModel();
            if (service.Removing || !IsWanted(service, filters)) continue;
            JsonObject json = ServiceView.Of(service, networks, call);
            if (withStatus)
            {
                json["ServiceStatus"] = new JsonObject
                {
                    ["RunningTasks"] = counts.Running, ["DesiredTasks"] = counts.Desired, ["CompletedTasks"] = counts.Completed,
                };
            }

            list.Add((JsonNode)json);
        }

        await call.ReplyAsync(list);
    }

    private static bool IsWanted(ServiceRecord service, ListFilters filters) =>
        filters.AllowsPrefix("id", service.Id.ToString())
        && filters.AllowsPrefix("name", service.Spec.Name)
        && filters.AllowsLabels("label", service.Spec.Labels)
        && filters.Allows("mode", mode => mode == PolicyNames.Of(service.Spec.Mode))
        && filters.Allows("runtime", runtime => runtime == "container");

    private async Task InspectAsync(ApiCall call) =>
        await call.ReplyAsync(ServiceView.Of((await FindAsync(call)).ToModel(), await NetworksAsync(call.Ct), call));

    private async Task CreateAsync(ApiCall call)
    {
        JsonObject body = await call.BodyAsync();
        ServiceSpec spec = StatedPolicies.Mark(ServiceReader.Read(body), body, present: null);
        if (spec.Name.Length == 0) spec = spec with { Name = node.NewServiceName(spec.Container.Image) };
        IReadOnlyList<string> ofLogin = await logins.TakeAsync(call.Header(RegistryLogins.Header), spec, call.Ct);
        (spec, string? warning) = await PinAsync(spec, before: null, call.Ct);
        CreateServiceRequest request = new() { Spec = spec.ToProto(), ClientNotes = NotesOf(body, call) };
        CreateServiceResponse created = await Users.WaitUntilGoneAsync(
            node,
            () => node.ChangeAsync(
                id => node.Control.CreateServiceAsync(new CreateServiceRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct),
            StatusCode.AlreadyExists,
            other => other.Spec.Name == spec.Name,
            call.Ct);
        JsonArray? warnings = Warnings([warning, ServiceReader.WarningOf(body), .. ofLogin, .. created.Warnings, .. created.Notes]);
        await call.ReplyAsync(new JsonObject { ["ID"] = created.Service.Id, ["Warnings"] = warnings }, 201);
    }

    private async Task UpdateAsync(ApiCall call)
    {
        ulong version = call.ObjectVersion();
        JsonObject body = await call.BodyAsync();
        Service service = await FindAsync(call);
        string? warning = null;
        string? ofNetworks = null;
        IReadOnlyList<string> remarks = [], ofLogin = [], ofPorts = [];
        switch (call.Query("rollback"))
        {
            case "" or "none":
                ofPorts = FieldHistory.Keep(body, ServiceJson.Of(service.Spec.ToModel()), call.Version);
                ServiceSpec spec = SentForm.Restore(ServiceReader.Read(body, service.Spec.Replicas), service.ToModel(), call.IsGoLibrary());
                spec = StatedPolicies.Mark(spec, body, service.Spec.ToModel());
                ofNetworks = ServiceReader.WarningOf(body);
                ofLogin = await logins.TakeAsync(call.Header(RegistryLogins.Header), spec, call.Ct);
                (spec, warning) = await PinAsync(spec, service.Spec.ToModel(), call.Ct);
                UpdateServiceRequest update = new() { ServiceId = service.Id, Spec = spec.ToProto(), ClientNotes = NotesOf(body, call) };
                update.RemoveReadiness = service.Spec.Container.Readiness is not null && spec.Container.Readiness is null;
                update.RemoveMemberSettings = true;
                update.KnowsPortRestrictions = true;
                UpdateServiceResponse updated = await node.ChangeAsync(
                    id => node.Control.UpdateServiceAsync(new(update) { RequestId = id, Version = version }, node.Soon(call.Ct)), call.Ct);
                remarks = [.. updated.Warnings, .. updated.Notes];
                break;
            case "previous":
                RollbackServiceRequest rollback = new() { ServiceId = service.Id };
                RollbackServiceResponse restored = await node.ChangeAsync(
                    id => node.Control.RollbackServiceAsync(new(rollback) { RequestId = id, Version = version }, node.Soon(call.Ct)), call.Ct);
                remarks = restored.Warnings;
                break;
            default:
                throw ApiException.Invalid($"unknown rollback '{call.Query("rollback")}': write previous, or leave it out");
        }

        await call.ReplyAsync(new JsonObject { ["Warnings"] = Warnings([warning, ofNetworks, .. ofLogin, .. ofPorts, .. remarks]) });
    }

    private async Task RemoveAsync(ApiCall call)
    {
        Service service = await FindAsync(call);

        // An older manager denies a scoped caller the fields that it does not know.
        bool makesRelease = service.Spec.Labels.ContainsKey(Model.Objects.StackRecord.Label)
            && (await node.Control.GetClusterAsync(new(), node.Soon(call.Ct))).Cluster.FeatureLevel >= Model.FeatureLevels.Fourth;
        RemoveServiceRequest request = new() { ServiceId = service.Id, ClientNotes = makesRelease ? new() : null };
        await node.ChangeAsync(
            id => node.Control.RemoveServiceAsync(new RemoveServiceRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        await call.DoneAsync();
    }

    private async Task<Service> FindAsync(ApiCall call)
    {
        Service service = (await node.Control.GetServiceAsync(new GetServiceRequest { Service = call["id"] }, node.Soon(call.Ct))).Service;
        return service.Removing ? throw ApiException.NotFound($"no such service: {call["id"]}") : service;
    }

    private async Task<Dictionary<NetworkId, NetworkRecord>> NetworksAsync(CancellationToken ct) =>
        (await node.ListNetworksAsync(ct)).ToDictionary(network => network.Id);

    /// <summary>
    /// Pins an image name without a digest to its current digest, so that all tasks run the same image. Platforms that
    /// a client left over from another image are resolved again too.
    /// </summary>
    private async Task<(ServiceSpec Spec, string? Warning)> PinAsync(ServiceSpec spec, ServiceSpec? before, CancellationToken ct)
    {
        string own = spec.Container.Image;
        bool isStale = before is { Placement.Platforms.IsEmpty: false } && own != before.Container.Image
            && spec.Placement.Platforms == before.Placement.Platforms;
        string[] names =
            [.. spec.Container.Images().Where(name => ImageReference.Parse(name).OrRefuse().Digest is null || (isStale && name == own))];
        if (names.Length == 0) return (spec, null);
        ResolveImagesRequest request = new() { References = { names } };
        ResolvedImage[] images = [.. (await node.Control.ResolveImagesAsync(request, node.Soon(ct))).Images];
        Dictionary<string, PinnedImage> pins = names.Zip(images).ToDictionary(static pair => pair.First, static pair => pair.Second.ToModel());
        string warnings = string.Join("; ", images.Where(static image => image.Warning.Length > 0).Select(static image => $"image {image.Warning}"));
        ServiceSpec pinned = spec.WithImages(pins);
        if (!isStale && !spec.Placement.Platforms.IsEmpty) pinned = pinned with { Placement = spec.Placement }; // as the client wants it
        return (pinned, warnings.Length > 0 ? warnings : null);
    }

    private static JsonArray? Warnings(string?[] warnings) =>
        warnings.Any(static warning => warning is not null) ? JsonText.Of(warnings.OfType<string>()) : null;

    private static ClientNotes NotesOf(JsonObject body, ApiCall call) => new() { Notes = { SentForm.NotesOf(body, call.IsGoLibrary()).Items } };
}

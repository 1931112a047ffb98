using Cluster.Api.Calls;
using Cluster.DockerFormat.Csi;
using Cluster.DockerFormat.Volumes;
using Cluster.Model.Csi;
using Cluster.Model.Specs;

namespace Cluster.DockerApi.Csi;

/// <summary>Serves the cluster volumes among <c>/volumes</c>. Only a manager has them.</summary>
internal sealed class CsiVolumeRoutes(NodeConnection node)
{
    public async Task<IEnumerable<JsonObject>> ListAsync(ListFilters filters, TextPatterns names, CancellationToken ct) =>
        (await CsiVolumeCalls.UnlessUnavailableAsync(() => node.Csi.ListAsync(ct)) ?? []).Where(volume =>
            filters.AllowsFlag("dangling", volume.Users.IsEmpty)
            && filters.Allows("driver", driver => driver == volume.Spec.Driver)
            && filters.AllowsLabels("label", volume.Spec.Labels)
            && names.Allow(volume.Name)).Select(CsiVolumeJson.Of);

    /// <summary>Returns false if the request is for a local volume.</summary>
    public async Task<bool> TryCreateAsync(ApiCall call, JsonFields json)
    {
        if (!json.Has("ClusterVolumeSpec")) return false;
        CsiVolumeSpec named = new()
        {
            Name = json.Text("Name") is { Length: > 0 } name ? name : node.NewName(),
            Driver = json.Text("Driver") is { Length: > 0 } driver ? driver : VolumeJson.Driver,
            Labels = json.Map("Labels"),
            Options = json.Map("DriverOpts"),
        };
        CsiVolumeSpec spec = Read(json.Object("ClusterVolumeSpec"), named);
        json.RefuseRest();
        await call.ReplyAsync(CsiVolumeJson.Of(await node.Csi.CreateAsync(spec, call.Ct)), 201);
        return true;
    }

    public async Task<bool> TryInspectAsync(ApiCall call)
    {
        if (await FindAsync(call) is not { } volume) return false;
        await call.ReplyAsync(CsiVolumeJson.Of(volume));
        return true;
    }

    public async Task<bool> TryRemoveAsync(ApiCall call)
    {
        if (await FindAsync(call) is not { } volume) return false;
        await node.Csi.RemoveAsync(volume.Id, call.Flag("force"), call.Ct);
        await call.DoneAsync(204);
        return true;
    }

    /// <summary>Docker changes only the availability. Here the size and the secrets can change, too.</summary>
    public async Task UpdateAsync(ApiCall call)
    {
        ulong version = call.ObjectVersion();
        JsonFields json = new(await call.BodyAsync());
        CsiVolume volume = await node.Csi.FindAsync(call["name"], call.Ct)
            ?? throw ApiException.NotFound($"no such cluster volume: {call["name"]}; only managers have them");
        await node.Csi.UpdateAsync(volume.Id, version, Read(json.Object("Spec"), volume.Spec), call.Ct);
        await call.DoneAsync();
    }

    private Task<CsiVolume?> FindAsync(ApiCall call) =>
        CsiVolumeCalls.UnlessUnavailableAsync(() => node.Csi.FindAsync(call["name"], call.Ct));

    /// <summary>Parts that the request leaves out stay as they are in <paramref name="spec"/>.</summary>
    private static CsiVolumeSpec Read(JsonFields json, CsiVolumeSpec spec)
    {
        if (json.Has("Group")) spec = spec with { Group = json.Text("Group") };
        if (json.ObjectOrNull("AccessMode") is { } access)
        {
            if (access.Has("BlockVolume") && access.Has("MountVolume")) throw json.Wrong("AccessMode", "either BlockVolume or MountVolume");
            JsonFields mount = access.Object("MountVolume");
            spec = spec with
            {
                IsMultiNode = Word(access, "Scope", CsiSyntax.IsMultiNode, false),
                Sharing = Word(access, "Sharing", CsiSyntax.Sharing, CsiSharing.None),
                IsBlock = access.Has("BlockVolume"),
                FsType = mount.Text("FsType"),
                MountFlags = mount.Texts("MountFlags"),
            };
        }

        if (json.ObjectOrNull("AccessibilityRequirements") is { } places)
            spec = spec with { Requisite = Topologies(places, "Requisite"), Preferred = Topologies(places, "Preferred") };
        if (json.ObjectOrNull("CapacityRange") is { } range)
            spec = spec with { RequiredBytes = range.Number("RequiredBytes"), LimitBytes = range.Number("LimitBytes") };
        if (json.Has("Secrets"))
        {
            IEnumerable<KeyValuePair<string, string>> secrets =
                json.Objects("Secrets").Select(static one => KeyValuePair.Create(one.Text("Key"), one.Text("Secret")));
            spec = spec with { Secrets = Labels.From(secrets) };
        }

        return spec with { Availability = Word(json, "Availability", CsiSyntax.Availability, spec.Availability) };
    }

    private static T Word<T>(JsonFields json, string name, Func<string, Cluster.Model.Result<T>> parse, T absent) =>
        json.Text(name) is { Length: > 0 } text ? parse(text).OrRefuse(json.PathOf(name)) : absent;

    private static ValueList<Labels> Topologies(JsonFields json, string name) => [.. json.Objects(name).Select(static one => one.Map("Segments"))];
}

using Cluster.Compose.Sections;
using Cluster.Model.Csi;

namespace Cluster.Compose.Csi;

/// <summary>
/// Reads the volumes that have Docker's <c>x-cluster-spec</c>. Docker only parses it; here the deployment creates them.
/// </summary>
internal sealed class CsiVolumeSection(StackNames names)
{
    /// <summary>An external volume has no spec.</summary>
    private readonly SortedDictionary<string, CsiVolumeSpec?> _volumes = new(StringComparer.Ordinal);

    public ValueList<CsiVolumeSpec> Specs => [.. _volumes.Values.OfType<CsiVolumeSpec>()];

    public bool Has(string name) => _volumes.ContainsKey(name);

    /// <summary>Returns false if the volume is a local one.</summary>
    public bool TryRead(Declaration declaration, FieldMap map)
    {
        Field field = map["x-cluster-spec"];
        if (!field.IsPresent) return false;
        _volumes[declaration.Name] = declaration.IsExternal ? null : Read(declaration.Name, map, field.Map());
        map.Done();
        return true;
    }

    private CsiVolumeSpec Read(string name, FieldMap volume, FieldMap map)
    {
        FieldMap access = map["access_mode"].Map(), mount = access["mount_volume"].Map();
        FieldMap capacity = map["capacity_range"].Map(), topology = map["accessibility_requirements"].Map();
        CsiVolumeSpec spec = new()
        {
            Name = name,
            Labels = names.Mark(volume["labels"].Pairs()),
            Driver = volume["driver"].Text() ?? "",
            Options = volume["driver_opts"].Pairs(),
            Group = map["group"].Text() ?? "",
            IsBlock = access["block_volume"].IsPresent,
            FsType = mount["fs_type"].Text() ?? "",
            MountFlags = mount["mount_flags"].Texts(),
            IsMultiNode = access["scope"].Parse(CsiSyntax.IsMultiNode) ?? false,
            Sharing = access["sharing"].Parse(CsiSyntax.Sharing) ?? default,
            RequiredBytes = capacity["required_bytes"].Bytes() ?? 0,
            LimitBytes = capacity["limit_bytes"].Bytes() ?? 0,
            Requisite = [.. topology["requisite"].Items().Select(ReadTopology)],
            Preferred = [.. topology["preferred"].Items().Select(ReadTopology)],
            Secrets = Labels.From(map["secrets"].Items().Select(ReadSecret)),
            Availability = map["availability"].Parse(CsiSyntax.Availability) ?? default,
        };
        foreach (FieldMap read in (FieldMap[])[mount, access["block_volume"].Map(), access, capacity, topology, map]) read.Done();
        if (spec.Driver.Length == 0) volume.Field.Error("driver is missing: a volume with x-cluster-spec needs the name of a CSI driver");
        else if (spec.IsBlock && mount.Field.IsPresent) access.Field.Error("a volume has either block_volume or mount_volume");
        else if (CsiVolumeSpecValidator.Validate(spec) is { } error) map.Field.Error(error.Message);
        return spec;
    }

    private static Labels ReadTopology(Field item)
    {
        FieldMap map = item.Map();
        Labels segments = map["segments"].Pairs();
        map.Done();
        return segments;
    }

    /// <summary>The secret has its name in the cluster, since the volume outlives the stack and its secrets.</summary>
    private static KeyValuePair<string, string> ReadSecret(Field item)
    {
        FieldMap map = item.Map();
        (string? key, string? secret) = (map["key"].Text(), map["secret"].Text());
        map.Done();
        if (key is null || secret is null) item.Error("key and secret are needed: the driver's key, and the name of a secret of the cluster");
        return new(key ?? "key", secret ?? "");
    }
}

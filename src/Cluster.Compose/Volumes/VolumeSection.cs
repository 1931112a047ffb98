using Cluster.Compose.Csi;
using Cluster.Compose.Sections;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Compose.Volumes;

/// <summary>
/// Reads the top-level <c>volumes</c>. A node creates a volume when the first container needs it, so the services carry
/// its settings.
/// </summary>
internal sealed class VolumeSection(StackNames names)
{
    private readonly Dictionary<string, VolumeStorage> _storages = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Labels> _labels = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DataUse> _uses = new(StringComparer.Ordinal);
    private readonly HashSet<string> _external = new(StringComparer.Ordinal);

    public Declarations Declared { get; } = new("volume", "volumes");

    public CsiVolumeSection Csi { get; } = new(names);

    /// <summary>Null means a directory on each node.</summary>
    public VolumeStorage? StorageOf(string name) => _storages.GetValueOrDefault(name);

    /// <summary>
    /// Whether the volume must already exist on a node. A name with placeholders differs for each task, so the managers
    /// cannot look for it.
    /// </summary>
    public bool IsExternal(string name) => _external.Contains(name) && !name.Contains(TextRules.Placeholder, StringComparison.Ordinal);

    public Labels LabelsOf(string name) => _labels.GetValueOrDefault(name, Labels.Empty);

    /// <summary>The default for the volume's mounts.</summary>
    public DataUse UseOf(string name) => _uses.GetValueOrDefault(name);

    public void Read(Field section)
    {
        foreach ((string key, Field field) in section.Named())
        {
            FieldMap map = field.Map();
            Declaration declaration = Declared.Declare(key, map, names);
            if (Csi.TryRead(declaration, map)) continue;
            if (declaration.IsExternal) _external.Add(declaration.Name);
            else
            {
                if (map["driver"] is { } driver && driver.Text() is { Length: > 0 } other and not ("local" or "default"))
                    driver.Error($"'{other}' is not allowed: local; its driver_opts type, o and device can mount remote storage, "
                        + "and a volume of a CSI driver needs x-cluster-spec");
                LocalVolumeOptions options = ReadOptions(names.Mark(map["labels"].Pairs()), map["driver_opts"]);
                if (options.Storage is { } storage) _storages[declaration.Name] = storage;
                _labels[declaration.Name] = options.Labels;
            }

            ReadCopies(declaration.Name, map["x-cluster-copies"], map["x-cluster-copies-every"]);
            _uses[declaration.Name] = map[Sections.ServiceMounts.DataKey].Parse(MountData.Parse) ?? default;
            map.Done();
        }
    }

    /// <summary>The mounts carry the settings to the managers as labels of the volume.</summary>
    private void ReadCopies(string name, Field copies, Field every)
    {
        Add(CopyPolicy.CopiesLabel, copies, static text => CopyPolicy.Parse(text, null));
        Add(CopyPolicy.EveryLabel, every, static text => CopyPolicy.Parse(null, text));

        void Add(string label, Field field, Func<string, Result<CopyPolicy>> parse)
        {
            if (field.Text() is not { } text) return;
            if (parse(text).Error is { } error) field.Error(error.Message);
            else if (_storages.ContainsKey(name))
                field.Error("a volume with driver_opts mounts other storage, which the cluster does not copy");
            else _labels[name] = LabelsOf(name).With(label, text);
        }
    }

    private static LocalVolumeOptions ReadOptions(Labels labels, Field section)
    {
        LocalVolumeOptions options = new(labels, Storage: null);
        foreach ((string key, Field field) in section.Named())
        {
            Result<LocalVolumeOptions> next = options.With(key, field.Text() ?? "");
            if (next.Error is { } error) field.Error(error.Message);
            else options = next.Value;
        }

        if (SizeLimit.Validate(options.Labels, options.Storage) is { } wrong) section.Error(wrong.Message);
        return options;
    }
}

using Cluster.DockerFormat.Reading;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;

namespace Cluster.Import.Translation;

/// <summary>
/// Matches the volume mounts of one stack with Docker's volumes, and lists those whose data must be copied.
/// </summary>
/// <param name="stack">Null for a service outside any stack.</param>
internal sealed class VolumeTranslator(string? stack, DockerObjects docker)
{
    private readonly ILookup<string, JsonObject> _existing = docker.Volumes.ToLookup(static volume =>
        volume.TextAt("Name")
    );
    private readonly SortedDictionary<string, TranslatedVolume> _bySource = new(StringComparer.Ordinal);

    public IEnumerable<TranslatedVolume> ToCopy => _bySource.Values;

    /// <summary>Docker labels anonymous volumes only since version 23.</summary>
    public static bool IsAnonymous(string name) => AnonymousVolume.IsGenerated(name);

    public static bool IsSamePath(string one, string other) => SlashPath.Clean(one) == SlashPath.Clean(other);

    /// <summary>Returns the names of the volumes that the containers have at a path.</summary>
    public static string[] MountedAt(string target, IEnumerable<JsonObject> containers) =>
        [
            .. containers
                .SelectMany(static container => container.Objects("Mounts"))
                .Where(mount => IsSamePath(mount.TextAt("Destination"), target))
                .Select(static mount => mount.TextAt("Name"))
                .Distinct(),
        ];

    public Labels LabelsOf(string volume) => ComposeLabels.ForStack(_existing[volume].FirstOrDefault().MapAt("Labels"));

    /// <param name="sources">The volumes that the mount stands for: several if its name has placeholders.</param>
    public Mount AddNamed(string service, Mount mount, IEnumerable<string> sources, Remarks remarks)
    {
        remarks = remarks.About($"volume {mount.Source}");
        string[] found = [.. sources.Where(_existing.Contains)];
        if (found.Length > 0)
        {
            mount = WithActualStorage(mount, found, remarks);
        }

        if (mount.Storage is { } storage)
        {
            remarks.Note($"its data is not copied: the nodes mount {storage.Device} themselves");
            return mount;
        }

        if (found.Length == 0)
        {
            remarks.Note("it was found on no node, so it starts empty");
            return mount;
        }

        foreach (string source in found)
        {
            Add(service, source, source, LabelsOf(source), remarks);
        }

        bool isForeign = stack is not null && mount.VolumeLabels.Get(StackRecord.Label) != stack;
        return isForeign && found.Contains(mount.Source)
            ? mount with
            {
                IsExternal = true,
                VolumeLabels = Labels.Empty,
            }
            : mount;
    }

    /// <summary>Names an anonymous volume, because each new task would otherwise get an empty one.</summary>
    /// <param name="sources">The volume of each replica, or the one that they share.</param>
    public Mount AddAnonymous(string service, Mount mount, string[] sources, Remarks remarks)
    {
        string name = service + string.Concat(mount.Target.Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '_'));
        Labels labels = stack is null ? mount.VolumeLabels : mount.VolumeLabels.With(StackRecord.Label, stack);
        labels = labels.With(AnonymousVolume.ImportedLabel, "true");
        if (sources is [var only])
        {
            // With volumes_from, another service may have named it already.
            name = _bySource.GetValueOrDefault(only)?.Name ?? name;
            Add(service, only, name, labels, remarks);
        }
        else
        {
            foreach ((int index, string source) in sources.Index())
            {
                Add(service, source, $"{name}_{index + 1}", labels, remarks);
            }

            name += "_{{.Task.Slot}}";
        }

        remarks.Note($"the anonymous volume at {mount.Target} becomes the volume {name}");
        return WithActualStorage(mount with { Source = name, VolumeLabels = labels }, sources, remarks);
    }

    /// <summary>
    /// Docker ignores a mount's driver options if the volume exists, so the volume says where the data is.
    /// </summary>
    private Mount WithActualStorage(Mount mount, string[] sources, Remarks remarks)
    {
        JsonObject[] volumes = [.. sources.SelectMany(source => _existing[source])];
        if (volumes.FirstOrDefault(static volume => volume.TextAt("Driver") != "local") is { } other)
        {
            remarks.Refuse(
                $"the volume driver {other.TextAt("Driver")} is not supported: move the data to a local volume or a network share"
            );
            return mount;
        }

        Labels[] options = [.. volumes.Select(static volume => volume.MapAt("Options")).Distinct()];
        if (options.Length > 1)
        {
            remarks.Refuse("its driver options differ between nodes or replicas: remove the volumes that are outdated");
            return mount;
        }

        Mount actual = mount with { Storage = null };
        foreach ((string key, string value) in options.SelectMany(static one => one.Items))
        {
            actual = LocalVolumeOptions.Apply(actual, key, value).OrRefuse($"volume {mount.Source}");
        }

        if (actual.Storage != mount.Storage)
        {
            remarks.Note(
                "it keeps the driver options that it was created with: a Compose file must give the same driver_opts"
            );
        }

        return actual;
    }

    private void Add(string service, string source, string name, Labels labels, Remarks remarks)
    {
        TranslatedVolume volume = _bySource.GetValueOrDefault(source) ?? new(source, name, labels, []);
        bool isTakenInDocker = name != source && _existing.Contains(name);
        bool isTakenInStack = ToCopy.Any(other => other.Name == name && other.Source != source);
        if (isTakenInDocker || isTakenInStack || volume.Name != name)
        {
            remarks.Refuse(
                $"the volume {source} cannot have the name {name} to itself: move its data to a named volume"
            );
        }

        _bySource[source] = volume with { Services = [.. volume.Services.Union([service])] };
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Stores volume settings in a file next to the directory of each volume that has any. Writers must hold the store's
/// lock.
/// </summary>
internal sealed class VolumeNotes(string directory)
{
    /// <summary>A label of snapshots whose files may be damaged despite their checksums. Volumes never show it.</summary>
    public const string SuspectLabel = "cluster.volume.suspect";

    private const string Prefix = ".about-", Unfinished = ".about", Labels = "labels", Options = "options";

    /// <exception cref="RuntimeException">The file is unreadable. Continuing without it would give containers a
    /// different volume.</exception>
    public VolumeSettings Read(string name) => WithoutSnapshotLabels(ReadStored(name));

    /// <summary>Returns the identity that an older release has kept as a label when it restored a snapshot, or none.</summary>
    public StoredIdentity ReadIdentity(string name)
    {
        try
        {
            return StoredIdentity.FromLabels(name, ReadStored(name).Labels);
        }
        catch (RuntimeException)
        {
            return default; // reported when the volume is mounted
        }
    }

    private static VolumeSettings WithoutSnapshotLabels(VolumeSettings settings) =>
        settings with { Labels = settings.Labels.Without(StoredIdentity.Label).Without(SuspectLabel) };

    private VolumeSettings ReadStored(string name)
    {
        string path = PathOf(name);
        if (!File.Exists(path)) return VolumeSettings.None;
        try
        {
            JsonNode note = JsonNode.Parse(File.ReadAllBytes(path))!;
            return new(
                Model.Specs.Labels.From(PairsOf(note[Labels])),
                VolumeStorage.Parse(PairsOf(note[Options]).Select(static option => $"{option.Key}={option.Value}")).Value);
        }
        catch (Exception e) when (e is JsonException or IOException or InvalidOperationException)
        {
            throw new RuntimeException($"the settings of volume {name} cannot be read from {path}: {e.Message}", IsTemporary: false, e);
        }
    }

    /// <summary>
    /// Returns whether the volume's own stack has changed its labels. The labels of a volume that does not belong to
    /// the stack are kept.
    /// </summary>
    public bool IsOutdated(VolumeUse volume) =>
        volume.Labels.Get(StackRecord.Label) is { } stack && Read(volume.Name).Labels is var known
            && known.Get(StackRecord.Label) == stack && !known.Equals(Model.Import.ImportSource.Keep(known, volume.Labels))
            && known.Get(Model.Clones.CloneNames.OwnerLabel) == volume.Labels.Get(Model.Clones.CloneNames.OwnerLabel);

    /// <summary>
    /// Must be called before the volume is created, so that no container finds it without its settings. The file is
    /// replaced atomically, since a volume without its options would be a different one.
    /// </summary>
    public void Write(string name, VolumeSettings settings)
    {
        settings = WithoutSnapshotLabels(settings);
        if (settings == VolumeSettings.None)
        {
            Remove(name);
            return;
        }

        JsonObject note = new() { [Labels] = MapOf(settings.Labels.Items), [Options] = MapOf(settings.Storage?.Pairs() ?? []) };
        string unfinished = Path.Combine(directory, Unfinished);
        File.WriteAllText(unfinished, note.ToJsonString());
        Interop.SyncFileSystem(directory);
        File.Move(unfinished, PathOf(name), overwrite: true);
    }

    public void Remove(string name) => File.Delete(PathOf(name));

    private string PathOf(string name) => Path.Combine(directory, Prefix + name);

    private static JsonObject MapOf(IEnumerable<KeyValuePair<string, string>> pairs) =>
        new(pairs.Select(static pair => KeyValuePair.Create<string, JsonNode?>(pair.Key, JsonValue.Create(pair.Value))));

    private static IEnumerable<KeyValuePair<string, string>> PairsOf(JsonNode? map) =>
        map!.AsObject().Select(static pair => KeyValuePair.Create(pair.Key, pair.Value!.GetValue<string>()));
}

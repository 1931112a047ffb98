using System.Globalization;
using Cluster.Model.Volumes;
using Line = Cluster.Containers.Volumes.RecordLines.Line;

namespace Cluster.Containers.Volumes;

/// <summary>Says which mount of which task an anonymous volume has served.</summary>
/// <param name="Directory">The volume's name in the store while its task exists.</param>
/// <param name="Slot">0 in a global service.</param>
internal sealed record VolumeOrigin(string Directory, TaskId TaskId, string Service, int Slot, string Target)
{
    /// <summary>The name that users see, and that the volume has in the store once it is kept.</summary>
    public string Name { get; } = AnonymousVolume.NameOf(Directory);

    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Whether it began with the image's files, so that it has no data until a file changes.</summary>
    public bool IsFromImage { get; init; }

    /// <summary>Whether a named volume has its files, or those of a later task, so that no other may take them.</summary>
    public bool IsTaken { get; init; }

    /// <summary>Null while its task exists.</summary>
    public KeptVolume? Kept { get; init; }

    public string StoredName => Kept is null ? Directory : Name;

    public bool IsOfMount(string service, int slot, string target) =>
        Service == service && Slot == slot && Target == target;
}

/// <param name="UsedFor">The time from the volume's creation to its last change.</param>
internal sealed record KeptVolume(DateTimeOffset Since, long SizeBytes, TimeSpan UsedFor);

/// <summary>Stores a <see cref="VolumeOrigin"/> for each anonymous volume of a task that is not scratch. Thread-safe.</summary>
/// <param name="volumes">The directory of volumes.</param>
internal sealed class VolumeOrigins(string volumes)
{
    private readonly string _directory = Path.Combine(volumes, ".origins");
    private readonly Lock _lock = new();
    private Dictionary<string, VolumeOrigin>? _byName;

    public event Action? Changed;

    /// <summary>The newest first.</summary>
    public IReadOnlyList<VolumeOrigin> All
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. ByName
                        .Values.OrderByDescending(static origin => origin.CreatedAt)
                        .ThenBy(static origin => origin.Name, StringComparer.Ordinal),
                ];
            }
        }
    }

    private RecordLines Files => new(_directory, "cluster-volume-origin");

    private Dictionary<string, VolumeOrigin> ByName => _byName ??= Load().ToDictionary(static origin => origin.Name);

    /// <summary>Stores the origin, unless the volume has one.</summary>
    public void Add(VolumeOrigin origin)
    {
        lock (_lock)
        {
            if (ByName.ContainsKey(origin.Name))
            {
                return;
            }

            Write(origin);
        }

        Changed?.Invoke();
    }

    public void Update(string name, Func<VolumeOrigin, VolumeOrigin> change)
    {
        lock (_lock)
        {
            if (ByName.TryGetValue(name, out VolumeOrigin? origin))
            {
                Write(change(origin));
            }
        }

        Changed?.Invoke();
    }

    public void Remove(VolumeOrigin origin)
    {
        lock (_lock)
        {
            File.Delete(Path.Combine(_directory, origin.Name));
            ByName.Remove(origin.Name);
        }

        Changed?.Invoke();
    }

    private static IEnumerable<Line> Format(VolumeOrigin origin)
    {
        yield return new Line("directory", origin.Directory);
        yield return new Line("task", origin.TaskId.ToString());
        yield return new Line("service", origin.Service);
        yield return new Line("target", Uri.EscapeDataString(origin.Target));
        yield return Number("slot", origin.Slot);
        yield return Number("created", origin.CreatedAt.UtcTicks);
        yield return Number("from-image", origin.IsFromImage ? 1 : 0);
        yield return Number("taken", origin.IsTaken ? 1 : 0);
        if (origin.Kept is { } kept)
        {
            yield return Number("kept", kept.Since.UtcTicks);
            yield return Number("bytes", kept.SizeBytes);
            yield return Number("used-for", kept.UsedFor.Ticks);
        }

        static Line Number(string key, long value) => new(key, value.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Returns null for a damaged file.</summary>
    private static VolumeOrigin? Parse(List<Line> lines)
    {
        if (!TaskId.TryParse(Text("task"), out TaskId task) || task.IsNone)
        {
            return null;
        }

        string target = Uri.UnescapeDataString(Text("target"));
        KeptVolume kept = new(Time("kept"), Number("bytes"), TimeSpan.FromTicks(Number("used-for")));
        return new VolumeOrigin(Text("directory"), task, Text("service"), (int)Number("slot"), target)
        {
            CreatedAt = Time("created"),
            IsFromImage = Number("from-image") != 0,
            IsTaken = Number("taken") != 0,
            Kept = Number("kept") == 0 ? null : kept,
        };

        string Text(string key) => lines.Find(line => line.Key == key).Value ?? "";

        long Number(string key) =>
            long.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;

        DateTimeOffset Time(string key) => new(Math.Min(Number(key), DateTimeOffset.MaxValue.Ticks), TimeSpan.Zero);
    }

    private IEnumerable<VolumeOrigin> Load() =>
        (Directory.Exists(_directory) ? Directory.GetFiles(_directory) : [])
            .Select(static path => Path.GetFileName(path))
            .Where(VolumeStore.IsName)
            .Select(name => Parse(Files.Read(name) ?? []))
            .OfType<VolumeOrigin>()
            .DistinctBy(static origin => origin.Name);

    private void Write(VolumeOrigin origin)
    {
        Directory.CreateDirectory(_directory);
        Files.Write(origin.Name, _ => Format(origin));
        ByName[origin.Name] = origin;
    }
}

using System.Globalization;
using Cluster.Containers.Mounts;
using Cluster.Model.Logs;
using Line = Cluster.Containers.Volumes.RecordLines.Line;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Fills a new named volume with the data of the anonymous volume that it replaces in its service. The old task still
/// runs while the new container is created, so a note postpones the copy to the start. Thread-safe.
/// </summary>
/// <param name="volumes">The directory of volumes.</param>
internal sealed class VolumeTakeovers(string volumes, VolumeStore store, TaskVolumes anonymous)
{
    private readonly string _directory = Path.Combine(volumes, ".takeovers");
    private readonly Lock _lock = new();

    /// <summary>Whether any volume waits for its files.</summary>
    public bool AreAny => Directory.Exists(_directory) && Directory.EnumerateFiles(_directory).Any();

    private RecordLines Files => new(_directory, "cluster-volume-takeover");

    public bool IsPlanned(string volume) => store.Has(volume) && File.Exists(Path.Combine(_directory, volume));

    /// <summary>Whether the volume has no files yet, and an earlier task of the slot has left data at its target.</summary>
    public bool IsDue(LogSource task, VolumeUse volume)
    {
        if (!volume.IsFilledAgain || FindCandidates(task.ServiceName, task.Slot, volume.Target) is not [_, ..] found)
        {
            return false;
        }

        bool isNew = !store.Has(volume.Name) || VolumeStore.IsEmpty(store.PathOf(volume.Name));
        return isNew && found.Any(anonymous.HasData);
    }

    /// <summary>Must be called when the empty volume exists.</summary>
    public void Plan(LogSource task, VolumeUse volume)
    {
        lock (_lock)
        {
            Write(volume.Name, new Takeover(task.ServiceName, task.Slot, volume.Target, IdentityOf(volume.Name), ""));
        }
    }

    /// <summary>Copies the files, if the volume waits for any. It blocks, and can be repeated after a failure.</summary>
    /// <param name="isRunning">Says whether a task's process runs.</param>
    /// <exception cref="RuntimeException">The volume lacks its data, so no container may start with it.</exception>
    public void Complete(string volume, Func<TaskId, bool> isRunning)
    {
        lock (_lock)
        {
            if (!VolumeStore.IsName(volume) || Read(volume) is not { } takeover)
            {
                return;
            }

            // A user may have given the volume other content meanwhile.
            bool isUntouched = takeover.Source.Length > 0 || HasOnlyMountPoints(volume);
            if (isUntouched && takeover.Identity == IdentityOf(volume))
            {
                Copy(volume, takeover, isRunning);
            }

            File.Delete(Path.Combine(_directory, volume));
            Interop.Sync(_directory);
        }
    }

    /// <summary>Creating a container leaves a directory or an empty file for each mount below the volume's.</summary>
    private bool HasOnlyMountPoints(string volume)
    {
        EnumerationOptions all = new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return new DirectoryInfo(store.PathOf(volume)).EnumerateFiles("*", all).All(static file => file.Length == 0);
    }

    private void Copy(string volume, Takeover takeover, Func<TaskId, bool> isRunning)
    {
        VolumeOrigin[] candidates = FindCandidates(takeover.Service, takeover.Slot, takeover.Target);
        VolumeOrigin? source =
            takeover.Source.Length == 0
                ? candidates.FirstOrDefault(anonymous.HasData)
                : anonymous.Origins.All.FirstOrDefault(origin => origin.Name == takeover.Source);
        string subject = $"volume {volume} cannot take over the data at {takeover.Target}";
        if (source is null || !store.Has(source.StoredName))
        {
            throw new RuntimeException(
                $"{subject}, because that was removed: 'cluster volume rm {volume}' starts without it",
                IsTemporary: false
            );
        }

        if (isRunning(source.TaskId))
        {
            throw new RuntimeException(
                $"{subject} while the old task writes to it: use the order stop-first for this update",
                IsTemporary: false
            );
        }

        Write(volume, takeover with { Source = source.Name });
        try
        {
            FileTrees.Copy(store.PathOf(source.StoredName), store.PathOf(volume));
            Interop.SyncFileSystem(store.PathOf(volume));
        }
        catch (IOException e)
        {
            throw new RuntimeException($"{subject}: {e.Message}", IsTemporary: false, e);
        }

        // Otherwise the old data would return after the user has removed the named volume.
        foreach (VolumeOrigin origin in candidates)
        {
            anonymous.Origins.Update(origin.Name, static stored => stored with { IsTaken = true });
        }
    }

    private VolumeOrigin[] FindCandidates(string service, int slot, string target) =>
        [.. anonymous.Origins.All.Where(origin => !origin.IsTaken && origin.IsOfMount(service, slot, target))];

    private string IdentityOf(string volume) => store.IdentityOf(volume).Identity.ToString();

    private Takeover? Read(string volume)
    {
        if (Files.Read(volume) is not { } lines)
        {
            return null;
        }

        int slot = int.TryParse(Text("slot"), CultureInfo.InvariantCulture, out int number) ? number : 0;
        return new Takeover(
            Text("service"),
            slot,
            Uri.UnescapeDataString(Text("target")),
            Text("identity"),
            Text("source")
        );

        string Text(string key) => lines.Find(line => line.Key == key).Value ?? "";
    }

    private void Write(string volume, Takeover takeover)
    {
        Directory.CreateDirectory(_directory);
        Line[] lines =
        [
            new("service", takeover.Service),
            new("slot", takeover.Slot.ToString(CultureInfo.InvariantCulture)),
            new("target", Uri.EscapeDataString(takeover.Target)),
            new("identity", takeover.Identity),
            new("source", takeover.Source),
        ];
        Files.Write(volume, _ => lines);
    }

    /// <param name="Identity">That of the named volume, which changes if it is replaced.</param>
    /// <param name="Source">The anonymous volume, once the copy has begun. Empty before.</param>
    private sealed record Takeover(string Service, int Slot, string Target, string Identity, string Source);
}

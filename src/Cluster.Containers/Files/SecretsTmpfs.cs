using System.Security.Cryptography;
using Cluster.Containers.Mounts;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Files;

/// <summary>
/// The secrets and configs of tasks as files, in one file system in memory per task that goes with it. Nothing of them is ever on a disk:
/// where the memory cannot be mounted, nothing is written.
/// </summary>
internal sealed class MemoryFiles(string directory)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Beside the container's files, where it does not see it.</summary>
    private const string UnsentSignals = "signals";

    private const UnixFileMode Searchable =
        OwnerOnly | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead
            | UnixFileMode.OtherExecute;

    public string PathOf(TaskId taskId) => Path.Combine(directory, taskId.ToString());

    /// <summary>Writes them anew, whatever an interrupted attempt has left.</summary>
    public void Write(TaskId taskId, FileLayout layout)
    {
        Interop.Unmount(PathOf(taskId));
        if (layout.Files.Count == 0) return;
        PrivateDirectory.Ensure(directory);
        Directory.CreateDirectory(PathOf(taskId));
        Interop.MountMemory(PathOf(taskId));
        foreach (PlacedFile placed in layout.Files) Write(PathOf(taskId), placed);
    }

    /// <summary>
    /// Exchanges those that may change under a container and are not as they should be: whoever opens one there gets the old or the new one, whole.
    /// </summary>
    /// <param name="taskId">Whose files.</param>
    /// <param name="layout">As they should be.</param>
    /// <param name="mounts">The container's mount namespace.</param>
    /// <returns>The signals that this calls for; again the same until <see cref="Signalled"/>.</returns>
    public async Task<IReadOnlyCollection<string>> ExchangeAsync(TaskId taskId, FileLayout layout, SafeFileHandle mounts)
    {
        string root = PathOf(taskId), note = Path.Combine(root, UnsentSignals);
        PlacedFile[] changed =
            [.. layout.Files.Where(placed => placed.File.Refresh is not null && IsOther(Path.Combine(root, placed.Path), placed.File))];
        bool isUnfinished = File.Exists(note);
        if (changed.Length == 0 && !isUnfinished) return [];
        SortedSet<string> signals = new(changed.Select(static placed => placed.File.Refresh!.Signal).Where(static signal => signal.Length > 0));
        if (isUnfinished) signals.UnionWith(File.ReadAllLines(note));
        File.WriteAllLines(note, signals);
        foreach (PlacedFile placed in changed) await ExchangeAsync(root, placed, mounts);
        return signals;
    }

    public void Signalled(TaskId taskId) => File.Delete(Path.Combine(PathOf(taskId), UnsentSignals));

    /// <summary>Nothing there is success. Containers that still see the files keep the memory until they end.</summary>
    public void Remove(TaskId taskId)
    {
        Interop.Unmount(PathOf(taskId));
        Interop.RemoveDirectory(PathOf(taskId));
    }

    private static void Write(string root, PlacedFile placed)
    {
        for (int slash = placed.Path.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = placed.Path.IndexOf('/', slash + 1))
        {
            string parent = Path.Combine(root, placed.Path[..slash]);
            Directory.CreateDirectory(parent);
            File.SetUnixFileMode(parent, Searchable); // whatever the process's umask takes away: a container's user must get through
        }

        Write(Path.Combine(root, placed.Path), placed.File);
    }

    /// <summary>One that is not there was never in memory, or is no more: nothing may be written in its place.</summary>
    private static bool IsOther(string path, ContainerFile file)
    {
        if (!File.Exists(path)) return false;
        byte[] present = File.ReadAllBytes(path);
        bool isOther = !present.AsSpan().SequenceEqual(file.Content.AsSpan());
        CryptographicOperations.ZeroMemory(present);
        return isOther;
    }

    private static async Task ExchangeAsync(string root, PlacedFile placed, SafeFileHandle mounts)
    {
        string next = Path.Combine(root, "next");
        File.Delete(next);
        Write(next, placed.File);
        if (placed.IsMountedAlone)
        {
            await OwnThread.RunAsync("mounted file", () =>
            {
                Interop.ReplaceMount(mounts, next, placed.Target);
                return placed;
            });
        }

        File.Move(next, Path.Combine(root, placed.Path), overwrite: true); // last: until then it is to be done again
    }

    private static void Write(string path, ContainerFile content)
    {
        using FileStream file = new(
            path,
            new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly, BufferSize = 0 });
        file.Write(content.Content.AsSpan());
        Interop.ChangeOwner(file.SafeFileHandle, content.Uid, content.Gid);
        File.SetUnixFileMode(file.SafeFileHandle, (UnixFileMode)content.Mode);
    }
}

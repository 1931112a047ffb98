using System.Security.Cryptography;
using Cluster.Agent.Hosting;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Files;

/// <summary>
/// Stores tasks' secrets and configs as files, in one in-memory file system per task that is removed with the task.
/// They never reach a disk: if the file system cannot be mounted, nothing is written.
/// </summary>
internal sealed class SecretsTmpfs(string directory)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>
    /// The file that lists pending signals. It is next to the container's files, but not visible to the container.
    /// </summary>
    private const string UnsentSignals = "signals";

    private const UnixFileMode Searchable =
        OwnerOnly | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead
            | UnixFileMode.OtherExecute;

    public string PathOf(TaskId taskId) => Path.Combine(directory, taskId.ToString());

    /// <summary>Writes all files from scratch, discarding anything that an interrupted attempt left.</summary>
    public void Write(TaskId taskId, SecretLayout layout)
    {
        Interop.Unmount(PathOf(taskId));
        if (layout.Secrets.Count == 0 && layout.Variables.Count == 0) return;
        PrivateDirectory.Ensure(directory);
        Directory.CreateDirectory(PathOf(taskId));
        Interop.MountMemory(PathOf(taskId));
        foreach (PlacedSecret placed in layout.Secrets) Write(PathOf(taskId), placed);
        if (layout.Variables.Count == 0) return;
        using FileStream variables = Create(Path.Combine(PathOf(taskId), SecretVariables.FileName));
        SecretVariables.WriteVariables(variables, layout.Variables);
    }

    /// <summary>
    /// Replaces the outdated hot-reloadable files atomically: a reader in the container gets either the old or the new
    /// content.
    /// </summary>
    /// <param name="taskId">The task.</param>
    /// <param name="layout">The desired files.</param>
    /// <param name="mounts">The container's mount namespace.</param>
    /// <returns>The signals to send. They are returned again until <see cref="Signalled"/> is called.</returns>
    public async Task<IReadOnlyCollection<string>> ExchangeAsync(TaskId taskId, SecretLayout layout, SafeFileHandle mounts)
    {
        string root = PathOf(taskId), note = Path.Combine(root, UnsentSignals);
        PlacedSecret[] changed =
            [.. layout.Secrets.Where(placed => placed.Secret.Refresh is not null && IsOther(Path.Combine(root, placed.Path), placed.Secret))];
        bool isUnfinished = File.Exists(note);
        if (changed.Length == 0 && !isUnfinished) return [];
        SortedSet<string> signals = new(changed.Select(static placed => placed.Secret.Refresh!.Signal).Where(static signal => signal.Length > 0));
        if (isUnfinished) signals.UnionWith(File.ReadAllLines(note));
        File.WriteAllLines(note, signals);
        foreach (PlacedSecret placed in changed) await ExchangeAsync(root, placed, mounts);
        return signals;
    }

    public void Signalled(TaskId taskId) => File.Delete(Path.Combine(PathOf(taskId), UnsentSignals));

    /// <summary>
    /// Succeeds if there is nothing to remove. Containers that still see the files keep the memory until they exit.
    /// </summary>
    public void Remove(TaskId taskId)
    {
        Interop.Unmount(PathOf(taskId));
        Interop.RemoveDirectory(PathOf(taskId));
    }

    private static void Write(string root, PlacedSecret placed)
    {
        for (int slash = placed.Path.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = placed.Path.IndexOf('/', slash + 1))
        {
            string parent = Path.Combine(root, placed.Path[..slash]);
            Directory.CreateDirectory(parent);
            File.SetUnixFileMode(parent, Searchable); // whatever the process's umask takes away: a container's user must get through
        }

        Write(Path.Combine(root, placed.Path), placed.Secret);
    }

    /// <summary>
    /// A missing file counts as unchanged: its in-memory file system may be gone, so nothing may be written there.
    /// </summary>
    private static bool IsOther(string path, ContainerSecret file)
    {
        if (!File.Exists(path)) return false;
        byte[] present = File.ReadAllBytes(path);
        bool isOther = !present.AsSpan().SequenceEqual(file.Content.AsSpan());
        CryptographicOperations.ZeroMemory(present);
        return isOther;
    }

    private static async Task ExchangeAsync(string root, PlacedSecret placed, SafeFileHandle mounts)
    {
        string next = Path.Combine(root, "next");
        File.Delete(next);
        Write(next, placed.Secret);
        if (placed.IsMountedAlone)
        {
            await IsolatedThread.RunAsync("mounted file", () =>
            {
                Interop.ReplaceMount(mounts, next, placed.Target);
                return placed;
            });
        }

        File.Move(next, Path.Combine(root, placed.Path), overwrite: true); // last: until then it is to be done again
    }

    private static FileStream Create(string path) =>
        new(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly, BufferSize = 0 });

    private static void Write(string path, ContainerSecret content)
    {
        using FileStream file = Create(path);
        file.Write(content.Content.AsSpan());
        Interop.ChangeOwner(file.SafeFileHandle, content.Uid, content.Gid);
        File.SetUnixFileMode(file.SafeFileHandle, (UnixFileMode)content.Mode);
    }
}

using Cluster.Agent.Hosting;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Namespaces;

/// <summary>Named network namespaces, kept alive by mounts in a directory.</summary>
internal sealed class NamespaceStore(string directory)
{
    private const string ThreadName = "network";

    public string PathOf(string name) => Path.Combine(directory, name);

    public IReadOnlyList<string> List() =>
        Directory.Exists(directory)
            ? [.. Directory.EnumerateFiles(directory).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)]
            : [];

    /// <summary>Creates the namespace if it does not exist, and returns a netlink socket in it.</summary>
    /// <param name="prepare">Called in a new namespace, before it becomes visible.</param>
    public async Task<RouteSocket> EnsureAsync(string name, Action prepare)
    {
        string path = PathOf(name);
        if (File.Exists(path) && await EnterAsync(path) is { } existing) return existing;
        Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await File.WriteAllBytesAsync(path, []);
        return await IsolatedThread.RunAsync(ThreadName, () =>
        {
            Interop.LeaveNetworkNamespace();
            prepare();
            Interop.BindMount("/proc/thread-self/ns/net", path);
            return new RouteSocket();
        });
    }

    /// <summary>Runs a function in the namespace. Sockets that it creates belong to the namespace.</summary>
    /// <param name="work">Must not use the thread pool: see <see cref="IsolatedThread"/>.</param>
    public Task<T> RunAsync<T>(string name, Func<T> work) => IsolatedThread.RunAsync(ThreadName, () =>
    {
        using SafeFileHandle file = Open(name);
        return Interop.EnterNetworkNamespace(file) ? work() : throw new IOException($"{PathOf(name)} is not a network namespace");
    });

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(string name, Action work) => RunAsync(name, () =>
    {
        work();
        return true;
    });

    public SafeFileHandle Open(string name) => Interop.Open(PathOf(name));

    /// <summary>
    /// Removes the namespace, and succeeds if there is none. Processes and sockets inside keep it alive until they end.
    /// </summary>
    public void Remove(string name)
    {
        string path = PathOf(name);
        if (!File.Exists(path)) return;
        Interop.Unmount(path);
        File.Delete(path);
    }

    /// <summary>
    /// Returns null if the file is not a namespace, as after a reboot or a crash between creating the file and mounting
    /// it.
    /// </summary>
    private static Task<RouteSocket?> EnterAsync(string path) => IsolatedThread.RunAsync(ThreadName, () =>
    {
        using SafeFileHandle file = Interop.Open(path);
        return Interop.EnterNetworkNamespace(file) ? new RouteSocket() : null;
    });
}

using System.Collections.Concurrent;
using Cluster.Agent.Runtime;

namespace Cluster.Testing.Agent;

/// <summary>Files of a simulated container: each directory has what was last unpacked there, and any directory is there.</summary>
internal sealed class InMemoryContainerFiles(ConcurrentDictionary<string, byte[]> archives, bool isRunning) : IContainerFiles
{
    private const uint DirectoryMode = 0x41ED;

    public bool IsRunning => isRunning;

    public ContainerFileInfo? Find(string path) =>
        archives.ContainsKey(path) || path.EndsWith("/.", StringComparison.Ordinal)
            ? new ContainerFileInfo(Path.GetFileName(path), 4096, DirectoryMode, DateTimeOffset.UnixEpoch, "")
            : null;

    public async Task ReadAsync(string path, Stream archive, CancellationToken ct) => await archive.WriteAsync(archives[path], ct);

    public async Task ExportAsync(IEnumerable<string> mounts, Stream archive, CancellationToken ct) =>
        await archive.WriteAsync(archives.GetValueOrDefault("/", []), ct);

    public async Task WriteAsync(string directory, Stream archive, CancellationToken ct)
    {
        using MemoryStream all = new();
        await archive.CopyToAsync(all, ct);
        archives[directory] = all.ToArray();
    }

    public void Dispose()
    {
        // Nothing is open.
    }
}

using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>User access to a container's files, which the container may be using at the same time.</summary>
internal sealed partial class ContainerController
{
    /// <summary>
    /// Held while the container is being started, and while the files of a stopped container are open: a container
    /// started meanwhile would not see those writes.
    /// </summary>
    private readonly SemaphoreSlim _files = new(1, 1);

    public async Task<T> WithFilesAsync<T>(Func<IContainerFiles, Task<T>> workAsync, CancellationToken ct)
    {
        await _files.WaitAsync(ct);
        bool isTaken = true;
        try
        {
            using IContainerFiles opened = await options.Runtime.OpenFilesAsync(Container.PlanIn(NoNetwork), ct);
            if (opened.IsRunning) LetStart();
            return await workAsync(opened);
        }
        finally
        {
            if (isTaken) LetStart();
        }

        void LetStart()
        {
            isTaken = false;
            _files.Release();
        }
    }

    public Task<IReadOnlyList<FileChange>> CompareFilesAsync(CancellationToken ct) =>
        options.Runtime.CompareFilesAsync(Container.PlanIn(NoNetwork), ct);

    /// <summary>A placeholder for operations that do not involve the network.</summary>
    private static NetworkSandbox NoNetwork => new(NetworkMode.None, null, [], []);
}

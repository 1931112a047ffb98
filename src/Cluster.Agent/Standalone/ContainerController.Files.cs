using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Local;

/// <summary>What people do with the files of a container, which it may have for itself meanwhile.</summary>
internal sealed partial class ContainerKeeper
{
    /// <summary>Taken by whoever starts it, and by who has its files while it does not run: it would not see what is written then.</summary>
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

    /// <summary>For what has nothing to do with it.</summary>
    private static NetworkSandbox NoNetwork => new(NetworkMode.None, null, [], []);
}

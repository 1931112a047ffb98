namespace Cluster.Volumes.Backups;

/// <summary>
/// Packs the image of backup jobs again when its programs have changed, and once after each start, because another
/// version of the daemon may have packed it. Thread-safe.
/// </summary>
internal sealed class ResticImageKeeper : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private string? _packed;

    public async Task EnsureAsync(Func<Task<bool>> existsAsync, Func<Stream, Task> loadAsync, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            // A node without restic can still use an image that somebody has loaded.
            string? fingerprint = ResticImage.Fingerprint();
            if (await existsAsync() && (fingerprint is null || fingerprint == _packed))
            {
                return;
            }

            await using Stream archive = await ResticImage.PackAsync(ct);
            await loadAsync(archive);
            _packed = fingerprint;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();
}

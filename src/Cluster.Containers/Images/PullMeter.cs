using Cluster.Agent.Runtime;

namespace Cluster.Containers.Images;

/// <summary>
/// Tracks the progress of a pull. Several downloads add to it, and waiting callers can observe it. Thread-safe.
/// </summary>
internal sealed class PullMeter
{
    private readonly Lock _lock = new();
    private PullProgress _progress;

    public event Action<PullProgress>? Changed;

    public void Add(long done = 0, long total = 0)
    {
        PullProgress progress;
        lock (_lock) progress = _progress = new PullProgress(_progress.DoneBytes + done, _progress.TotalBytes + total);
        Changed?.Invoke(progress);
    }
}

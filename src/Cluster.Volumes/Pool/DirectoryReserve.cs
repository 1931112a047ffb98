namespace Cluster.Volumes.Pool;

/// <summary>The reserve of a pool that needs no image, because its disk has reflinks: a ballast. Thread-safe.</summary>
/// <param name="root">The pool's directory.</param>
internal sealed class DirectoryReserve(string root) : IPoolReserve
{
    private readonly Ballast _ballast = new(Path.Combine(root, "ballast"));
    private readonly Lock _lock = new();
    private int _loans;

    /// <summary>Builds the reserve up while the disk has plenty of room.</summary>
    public void Fill() => Fill(leftFree: PoolBudget.DiskReserve / 2);

    public void Drop()
    {
        lock (_lock)
        {
            _ballast.Drop();
        }
    }

    public void Lend()
    {
        lock (_lock)
        {
            _loans++;
            _ballast.Drop();
        }
    }

    public void TakeBack()
    {
        lock (_lock)
        {
            _loans--;
        }

        // A move needs the reserve several times, and the volume that has filled the disk would take it meanwhile.
        Fill(leftFree: 16 * PoolBudget.MiB);
    }

    private void Fill(long leftFree)
    {
        lock (_lock)
        {
            if (_loans == 0 && Directory.Exists(root))
            {
                _ballast.Fill(leftFree);
            }
        }
    }
}
